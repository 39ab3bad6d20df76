#include "textflag.h"
#include "go_asm.h"

// These functions never run in the simulator. They are copied into the stub's executable, so they
// must not refer to any symbol.

// MAKE makes the system call that R13 points to.
#define MAKE \
	MOVQ call_nr(R13), AX; \
	MOVQ call_args+0(R13), DI; \
	MOVQ call_args+8(R13), SI; \
	MOVQ call_args+16(R13), DX; \
	MOVQ call_args+24(R13), R10; \
	MOVQ call_args+32(R13), R8; \
	MOVQ call_args+40(R13), R9; \
	SYSCALL

// start is the root's entry point. It makes the calls at dataAddr, the last of which traps into
// handler. If one fails, it is written to the socket.
TEXT start<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ $(const_dataAddr-call__size), R13

next:
	ADDQ $call__size, R13
	MAKE
	MOVQ AX, call_result(R13)
	CMPQ AX, $-4095
	JCS  next
	MOVL $1, AX // write
	MOVL $const_socketFD, DI
	MOVQ R13, SI
	MOVL $call__size, DX
	SYSCALL
	MOVL $231, AX // exit_group
	SYSCALL

// REGISTERS applies an operation to the registers that SYSCALL preserves, and to their places in
// the Context.
#define REGISTERS(op) \
	op(AX, 13); op(BX, 11); op(DX, 12); op(SI, 9); op(DI, 8); op(BP, 10); \
	op(R8, 0); op(R9, 1); op(R10, 2); op(R12, 4); op(R13, 5); op(R14, 6); op(R15, 7)

#define SAVE(r, i) MOVQ r, (Context_Regs+8*i)(R11)
#define LOAD(r, i) MOVQ (Context_Regs+8*i)(R11), r

// FEATURES loads the address of the FP into SI, and its XSAVE mask into DX and AX. It sets ZF
// if the CPU has XSAVE.
#define FEATURES \
	MOVQ Context_FP(R11), SI; \
	MOVL (const_softwareBytes+8)(SI), AX; \
	MOVL (const_softwareBytes+12)(SI), DX; \
	CMPL const_softwareBytes(SI), $const_xsaveMagic

// enter takes the place of a SYSCALL instruction, with the return address in CX. It fills the frame
// of the last signal as SIGSYS would, and continues in handler.
TEXT enter<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ  $const_slotAddr, R11
	MOVQ  mailbox_context(R11), R11
	MOVQ  SP, (Context_Regs+Registers_SP)(R11)
	MOVQ  R11, SP
	REGISTERS(SAVE)
	MOVQ  CX, (Context_Regs+Registers_CX)(R11)
	MOVQ  CX, (Context_Regs+Registers_IP)(R11)
	BYTE  $0x9c // PUSHF
	MOVQ  (SP), AX
	MOVQ  AX, (Context_Regs+Registers_R11)(R11)
	MOVQ  AX, (Context_Regs+Registers_Flags)(R11)
	FEATURES
	JNE   legacy
	XSAVE64 (SI)
	JMP   saved

legacy:
	FXSAVE64 (SI)

saved:
	MOVQ R11, DX
	XORL SI, SI
	MOVQ $const_handlerAddr, AX
	JMP  AX

// tick is the root's handler for SIGALRM. It only makes the root repeat its notification.
TEXT tick<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ DX, SP
	MOVL $15, AX // rt_sigreturn
	SYSCALL

// handler is the signal handler. It waits for the simulator and makes the calls in the mailbox,
// until one of them is resumeCall. It blocks no signal, so it can return without the kernel.
TEXT handler<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ $const_slotAddr, BX
	MOVQ DX, mailbox_context(BX)
	MOVQ SI, mailbox_info(BX)
	LEAQ -8(DX), SP
	MOVQ $0x202, (SP)
	BYTE $0x9d // POPF, since the program's flags may change what instructions do

stop:
	MOVQ $0, mailbox_running(BX)

wait:
	MOVL $const_waitCall, AX
	SYSCALL
	CMPQ AX, $0 // it fails if the simulator is gone
	JNE  exit
	CMPQ mailbox_running(BX), $0
	JEQ  wait
	LEAQ (mailbox_calls-call__size)(BX), R13

next:
	ADDQ $call__size, R13
	MOVQ call_nr(R13), R14
	CMPQ R14, $const_waitCall
	JEQ  stop
	CMPQ R14, $const_resumeCall
	JEQ  resume
	MOVQ mailbox_childSlot(BX), R12
	MAKE
	CMPQ R14, $56 // clone
	JNE  done
	CMPQ AX, $0
	JEQ  child

done:
	MOVQ AX, call_result(R13)
	CMPQ AX, $-4095
	JCS  next
	JMP  stop

resume:
	MOVQ mailbox_context(BX), R11
	FEATURES
	JNE  legacy
	XRSTOR64 (SI)
	JMP  restored

legacy:
	FXRSTOR64 (SI)

	// IRET sets the instruction pointer, the stack pointer and the flags at once.
restored:
	LEAQ -40(R11), SP
	MOVQ (Context_Regs+Registers_IP)(R11), AX
	MOVQ AX, 0(SP)
	MOVQ $const_userCode, 8(SP)
	MOVQ (Context_Regs+Registers_Flags)(R11), AX
	MOVQ AX, 16(SP)
	MOVQ (Context_Regs+Registers_SP)(R11), AX
	MOVQ AX, 24(SP)
	MOVQ $const_userData, 32(SP)
	REGISTERS(LOAD)
	MOVQ (Context_Regs+Registers_CX)(R11), CX
	MOVQ (Context_Regs+Registers_R11)(R11), R11
	IRETQ

	// The child must not touch its parent's slot.
child:
	MOVL $157, AX // prctl(PR_SET_PDEATHSIG, SIGKILL)
	MOVL $1, DI
	MOVL $9, SI
	SYSCALL
	MOVL $9, AX   // mmap, with PROT_READ|PROT_WRITE and MAP_SHARED|MAP_FIXED
	MOVQ BX, DI
	MOVL $const_slotSize, SI
	MOVL $3, DX
	MOVL $0x11, R10
	MOVL $const_slotsFD, R8
	MOVQ R12, R9
	SYSCALL
	CMPQ AX, BX
	JEQ  stop

exit:
	MOVL $231, AX // exit_group
	SYSCALL

// The functions of the vDSO follow the C calling convention. Their system calls are outside the
// stub's page, so they trap.

TEXT clockGettime<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ $(const_slotAddr+mailbox_clock), CX
	MOVL DI, DX
	CMPL DX, $1 // CLOCK_REALTIME or CLOCK_MONOTONIC
	JHI  slow
	DECQ clock_reads(CX)
	JLT  slow
	SHLL $4, DX
	MOVQ clock_times+0(CX)(DX*1), AX
	MOVQ AX, 0(SI)
	MOVQ clock_times+8(CX)(DX*1), AX
	MOVQ AX, 8(SI)
	XORL AX, AX
	RET

slow:
	MOVL $228, AX
	SYSCALL
	RET

TEXT gettimeofday<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ $(const_slotAddr+mailbox_clock), CX
	CMPQ DI, $0
	JEQ  slow
	CMPQ SI, $0
	JNE  slow
	DECQ clock_reads(CX)
	JLT  slow
	MOVQ clock_times(CX), AX
	MOVQ AX, 0(DI)
	MOVQ clock_micros(CX), AX
	MOVQ AX, 8(DI)
	XORL AX, AX
	RET

slow:
	MOVL $96, AX
	SYSCALL
	RET

TEXT time<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ $(const_slotAddr+mailbox_clock), CX
	DECQ clock_reads(CX)
	JLT  slow
	MOVQ clock_times(CX), AX
	CMPQ DI, $0
	JEQ  done
	MOVQ AX, (DI)

done:
	RET

slow:
	MOVL $201, AX
	SYSCALL
	RET

// func machineCode(c *functions)
TEXT ·machineCode(SB), NOSPLIT, $0-8
	MOVQ c+0(FP), BX
	LEAQ start<>(SB), AX
	MOVQ AX, functions_start(BX)
	LEAQ handler<>(SB), AX
	MOVQ AX, functions_handler(BX)
	LEAQ enter<>(SB), AX
	MOVQ AX, functions_enter(BX)
	LEAQ tick<>(SB), AX
	MOVQ AX, functions_tick(BX)
	LEAQ clockGettime<>(SB), AX
	MOVQ AX, functions_clockGettime(BX)
	LEAQ gettimeofday<>(SB), AX
	MOVQ AX, functions_gettimeofday(BX)
	LEAQ time<>(SB), AX
	MOVQ AX, functions_time(BX)
	RET
