#include "textflag.h"
#include "go_asm.h"

// These functions never run in the simulator. They are copied into the stub's executable, so they
// must not refer to any symbol.

// MAKE makes the system call that R20 points to.
#define MAKE \
	MOVD Call_Number(R20), R8; \
	LDP  Call_Args+0(R20), (R0, R1); \
	LDP  Call_Args+16(R20), (R2, R3); \
	LDP  Call_Args+32(R20), (R4, R5); \
	SVC

// start is the root's entry point. It makes the calls at dataAddr, the last of which traps into
// handler. If one fails, it is written to the socket.
TEXT start<>(SB), NOSPLIT|NOFRAME, $0
	MOVD $(const_dataAddr-Call__size), R20

next:
	ADD  $Call__size, R20
	MAKE
	MOVD R0, Call_Result(R20)
	CMN  $4095, R0
	BCC  next
	MOVD $64, R8 // write
	MOVD $const_socketFD, R0
	MOVD R20, R1
	MOVD $Call__size, R2
	SVC
	MOVD $94, R8 // exit_group
	SVC

// sigreturn is the root's handler for SIGALRM, which only makes the root repeat its notification.
// It is also a function of the vDSO, where unwinders recognize these two instructions.
TEXT sigreturn<>(SB), NOSPLIT|NOFRAME, $0
	MOVD $139, R8 // rt_sigreturn
	SVC

// handler is the signal handler. It waits for the simulator and makes the calls in the mailbox,
// until one of them is resumeCall. It leaves the stack pointer at the frame, for rt_sigreturn.
TEXT handler<>(SB), NOSPLIT|NOFRAME, $0
	MOVD $const_slotAddr, R19
	MOVD R2, mailbox_context(R19)
	MOVD R1, mailbox_info(R19)
	MRS  TPIDR_EL0, R0
	MOVD R0, mailbox_threadPointer(R19)

stop:
	MOVD ZR, mailbox_running(R19)

wait:
	MOVD $const_waitCall, R8
	SVC
	CBNZ R0, exit // it fails if the simulator is gone
	MOVD mailbox_running(R19), R0
	CBZ  R0, wait
	ADD  $(mailbox_calls-Call__size), R19, R20

next:
	ADD  $Call__size, R20
	MOVD Call_Number(R20), R21
	CMP  $const_waitCall, R21
	BEQ  stop
	CMP  $const_resumeCall, R21
	BEQ  resume
	MOVD mailbox_childSlot(R19), R22
	MAKE
	CMP  $220, R21 // clone
	BNE  done
	CBZ  R0, child

done:
	MOVD R0, Call_Result(R20)
	CMN  $4095, R0
	BCC  next
	B    stop

resume:
	MOVD mailbox_threadPointer(R19), R0
	MSR  R0, TPIDR_EL0
	MOVD $139, R8 // rt_sigreturn
	SVC

	// The child must not touch its parent's slot.
child:
	MOVD $167, R8 // prctl(PR_SET_PDEATHSIG, SIGKILL)
	MOVD $1, R0
	MOVD $9, R1
	SVC
	MOVD $222, R8 // mmap, with PROT_READ|PROT_WRITE and MAP_SHARED|MAP_FIXED|MAP_POPULATE
	MOVD R19, R0
	MOVD $const_slotSize, R1
	MOVD $3, R2
	MOVD $0x8011, R3
	MOVD $const_slotsFD, R4
	MOVD R22, R5
	SVC
	CMP  R0, R19
	BEQ  stop

exit:
	MOVD $94, R8 // exit_group
	SVC

// The functions of the vDSO follow the C calling convention, so no instruction here may need the
// assembler's temporary register R27. Their system calls are outside the stub's page, so they trap.

// READ counts a read of the clock that R9 points to, and branches to slow if none is left.
#define READ \
	MOVD clock_reads(R9), R10; \
	SUBS $1, R10; \
	MOVD R10, clock_reads(R9); \
	BLT  slow

TEXT clockGettime<>(SB), NOSPLIT|NOFRAME, $0
	MOVD  $(const_slotAddr+mailbox_clock), R9
	MOVWU R0, R11
	CMP   $5, R11 // CLOCK_REALTIME_COARSE, with which C libraries implement time
	CSEL  EQ, ZR, R11, R11
	CMP   $1, R11 // CLOCK_REALTIME or CLOCK_MONOTONIC
	BHI   slow
	READ
	ADD   R11<<4, R9
	LDP   clock_times(R9), (R10, R11)
	STP   (R10, R11), (R1)
	MOVD  ZR, R0
	RET

slow:
	MOVD $113, R8
	SVC
	RET

TEXT gettimeofday<>(SB), NOSPLIT|NOFRAME, $0
	MOVD $(const_slotAddr+mailbox_clock), R9
	CBZ  R0, slow
	CBNZ R1, slow
	READ
	MOVD clock_times(R9), R10
	MOVD clock_micros(R9), R11
	STP  (R10, R11), (R0)
	MOVD ZR, R0
	RET

slow:
	MOVD $169, R8
	SVC
	RET

// func machineCode(c *functions)
TEXT ·machineCode(SB), NOSPLIT, $0-8
	MOVD c+0(FP), R1
	MOVD $start<>(SB), R0
	MOVD R0, functions_start(R1)
	MOVD $handler<>(SB), R0
	MOVD R0, functions_handler(R1)
	MOVD $clockGettime<>(SB), R0
	MOVD R0, (functions_vdso+0)(R1)
	MOVD $gettimeofday<>(SB), R0
	MOVD R0, (functions_vdso+8)(R1)
	MOVD $sigreturn<>(SB), R0
	MOVD R0, (functions_vdso+16)(R1)
	MOVD R0, functions_tick(R1)
	RET
