#include "textflag.h"
#include "go_asm.h"

// These functions never run in the simulator. They are copied into the stub's executable, so they
// must not refer to any symbol.

// MAKE makes the system call that R13 points to.
#define MAKE \
	MOVQ Call_Number(R13), AX; \
	MOVQ Call_Args+0(R13), DI; \
	MOVQ Call_Args+8(R13), SI; \
	MOVQ Call_Args+16(R13), DX; \
	MOVQ Call_Args+24(R13), R10; \
	MOVQ Call_Args+32(R13), R8; \
	MOVQ Call_Args+40(R13), R9; \
	SYSCALL

// start is the root's entry point. It makes the calls at dataAddr, the last of which traps into
// handler. If one fails, it is written to the socket.
TEXT start<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ $(const_dataAddr-Call__size), R13

next:
	ADDQ $Call__size, R13
	MAKE
	MOVQ AX, Call_Result(R13)
	CMPQ AX, $-4095
	JCS  next
	MOVL $1, AX // write
	MOVL $const_socketFD, DI
	MOVQ R13, SI
	MOVL $Call__size, DX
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

// RESUME continues the program with the general registers of the Context at R11. IRET sets the
// instruction pointer, the stack pointer and the flags at once.
#define RESUME \
	LEAQ -40(R11), SP; \
	MOVQ (Context_Regs+Registers_IP)(R11), AX; \
	MOVQ AX, 0(SP); \
	MOVQ $const_userCode, 8(SP); \
	MOVQ (Context_Regs+Registers_Flags)(R11), AX; \
	MOVQ AX, 16(SP); \
	MOVQ (Context_Regs+Registers_SP)(R11), AX; \
	MOVQ AX, 24(SP); \
	MOVQ $const_userData, 32(SP); \
	REGISTERS(LOAD); \
	MOVQ (Context_Regs+Registers_CX)(R11), CX; \
	MOVQ (Context_Regs+Registers_R11)(R11), R11; \
	IRETQ

// PLAIN_FLAGS clears the flags that change what instructions do. SP must point to a free word.
#define PLAIN_FLAGS \
	MOVQ $0x202, (SP); \
	BYTE $0x9d // POPF

// In enter, R12 points to the Shortcuts, and R13 to the Answer.
#define OFFER(field) (Shortcuts_Offer+field)(R12)
#define ARG(i) (Call_Args+8*i)(R13)
#define COPY(size) MOVQ size, CX; REP; MOVSB

// enter takes the place of a SYSCALL instruction, with the return address in CX. It saves the general
// registers in the frame of the last signal, as SIGSYS would. Then it answers the call, if one of the
// Shortcuts applies, or continues in suspend.
//
// It also continues there after a fault on one of the program's pointers. So it changes the
// Shortcuts only after its last use of such a pointer.
TEXT enter<>(SB), NOSPLIT|NOFRAME, $0
	MOVQ $const_slotAddr, R11
	MOVQ mailbox_context(R11), R11
	MOVQ SP, (Context_Regs+Registers_SP)(R11)
	MOVQ R11, SP
	REGISTERS(SAVE)
	MOVQ CX, (Context_Regs+Registers_CX)(R11)
	MOVQ CX, (Context_Regs+Registers_IP)(R11)
	BYTE $0x9c // PUSHF
	MOVQ (SP), CX
	MOVQ CX, (Context_Regs+Registers_R11)(R11)
	MOVQ CX, (Context_Regs+Registers_Flags)(R11)
	PLAIN_FLAGS

	MOVQ  $const_slotAddr, BX
	LEAQ  mailbox_shortcuts(BX), R12
	MOVQ  mailbox_answered(BX), R13
	CMPQ  R13, $const_MaxAnswers
	JCC   suspend
	IMULQ $Answer__size, R13
	LEAQ  mailbox_answers(BX)(R13*1), R13
	MOVQ  AX, Call_Number(R13)
	MOVQ  DI, ARG(0)
	MOVQ  SI, ARG(1)
	MOVQ  DX, ARG(2)
	MOVQ  R10, ARG(3)
	MOVQ  R8, ARG(4)
	MOVQ  R9, ARG(5)
	MOVQ  $(1<<8|1<<18), R14 // SIGKILL and SIGSTOP, which no mask has
	NOTQ  R14

	CMPQ AX, $0
	JEQ  read
	CMPQ AX, $3
	JEQ  close
	CMPQ AX, $5
	JEQ  fstat
	CMPQ AX, $13
	JEQ  sigaction
	CMPQ AX, $14
	JEQ  sigprocmask
	CMPQ AX, $39
	JEQ  getpid
	CMPQ AX, $202
	JEQ  futex
	CMPQ AX, $262
	JEQ  fstatat
	MOVQ OFFER(Offer_Expects), R15
	LEAQ (Shortcuts_Expected-Call__size)(R12), R14

expected:
	ADDQ $Call__size, R14
	DECQ R15
	JLT  suspend
	MOVL $6, CX
	CMPQ AX, $9 // mmap
	JEQ  number
	MOVL $3, CX

number:
	CMPQ AX, Call_Number(R14)
	JNE  expected

argument:
	MOVQ (Call_Args-8)(R13)(CX*8), DX
	CMPQ DX, (Call_Args-8)(R14)(CX*8)
	JNE  expected
	DECL CX
	JNE  argument
	MOVQ Call_Result(R14), AX
	JMP  answer

getpid:
	MOVQ OFFER(Offer_PID), AX
	JMP  answer

futex:
	CMPB  OFFER(Offer_NoWaiters), $0
	JEQ   suspend
	TESTL $3, DI
	JNE   suspend
	CMPL  SI, $0x81 // FUTEX_WAKE_PRIVATE
	JNE   suspend
	JMP   succeed

close:
	CMPQ DI, $64
	JCC  suspend
	BTRQ DI, OFFER(Offer_Closable)
	JCC  suspend
	MOVB $0, OFFER(Offer_HasStat)
	MOVQ $-1, OFFER(Offer_File)
	MOVQ $0, OFFER(Offer_Expects)
	JMP  succeed

fstatat:
	CMPL R10, $0x1000 // AT_EMPTY_PATH
	JNE  suspend
	CMPB (SI), $0
	JNE  suspend
	MOVB $0, Answer_Input(R13)
	MOVQ DX, SI

fstat:
	CMPB OFFER(Offer_HasStat), $0
	JEQ  suspend
	CMPL DI, OFFER(Offer_File)
	JNE  suspend
	MOVQ SI, DI
	LEAQ Shortcuts_Stat(R12), SI
	COPY($const_statSize)
	MOVQ $0, (mailbox_clock+clock_reads)(BX) // the call may take time
	JMP  succeed

read:
	CMPQ DI, OFFER(Offer_File)
	JNE  suspend
	MOVQ SI, DI
	MOVQ OFFER(Offer_Start), SI
	MOVQ OFFER(Offer_End), AX
	SUBQ SI, AX
	CMPQ DI, $0 // the kernel checks these two even at the end of a file
	JEQ  suspend
	CMPQ DX, $0
	JLE  suspend
	CMPQ DX, AX
	JLE  enough
	CMPB OFFER(Offer_AtEOF), $0
	JEQ  suspend
	MOVQ AX, DX

enough:
	LEAQ Shortcuts_Data(R12)(SI*1), SI
	COPY(DX)
	ADDQ DX, OFFER(Offer_Start)
	MOVQ $0, (mailbox_clock+clock_reads)(BX)
	MOVB OFFER(Offer_ReadKeepsStat), AX
	ANDB AX, OFFER(Offer_HasStat)
	MOVQ DX, AX
	JMP  answer

sigprocmask:
	CMPB OFFER(Offer_HasMask), $0
	JEQ  suspend
	CMPQ R10, $8
	JNE  suspend
	MOVQ OFFER(Offer_Mask), R8 // the old mask
	MOVQ R8, R9                // the new one
	CMPQ SI, $0
	JEQ  masked
	MOVQ (SI), AX
	MOVQ AX, Answer_Input(R13)
	ORQ  AX, R9
	CMPL DI, $1
	JCS  masked // SIG_BLOCK
	JHI  setmask
	XORQ AX, R9 // SIG_UNBLOCK
	JMP  masked

setmask:
	CMPL DI, $2
	JNE  suspend
	MOVQ AX, R9

masked:
	CMPQ DX, $0
	JEQ  commit
	MOVQ R8, (DX)

commit:
	ANDQ R14, R9
	MOVQ R9, OFFER(Offer_Mask)
	JMP  succeed

sigaction:
	CMPB  OFFER(Offer_HasActions), $0
	JEQ   suspend
	CMPQ  R10, $8
	JNE   suspend
	LEAL  -1(DI), AX
	CMPL  AX, $64
	JCC   suspend
	BTQ   AX, R14
	JCC   suspend
	IMULL $Action__size, DI
	LEAQ  Shortcuts_Actions(R12)(DI*1), R8
	CMPQ  SI, $0
	JEQ   old
	LEAQ  Answer_Input(R13), DI
	COPY($Action__size)

old:
	CMPQ DX, $0
	JEQ  new
	MOVQ R8, SI
	MOVQ DX, DI
	COPY($Action__size)

new:
	CMPQ ARG(1), $0
	JEQ  succeed
	LEAQ Answer_Input(R13), SI
	MOVQ R8, DI
	COPY($Action__size)
	ANDQ R14, Action_Mask(R8)

succeed:
	XORL AX, AX

answer:
	MOVQ AX, Call_Result(R13)
	MOVQ AX, (Context_Regs+Registers_AX)(R11)
	INCQ mailbox_answered(BX)
	RESUME

suspend:
	MOVQ $const_suspendAddr, AX
	JMP  AX

// suspend saves the FP in the frame that enter has filled, and continues in handler.
TEXT suspend<>(SB), NOSPLIT|NOFRAME, $0
	FEATURES
	JNE     legacy
	XSAVE64 (SI)
	JMP     saved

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
	// A fault in enter, once that has switched stacks, continues in suspend.
	MOVQ $const_slotAddr, BX
	CMPQ SI, $0
	JEQ  stopped
	CMPL siginfo_code(SI), $0
	JLE  stopped
	MOVQ mailbox_context(BX), AX
	CMPQ AX, (Context_Regs+Registers_SP)(DX)
	JNE  stopped
	MOVQ $const_suspendAddr, AX
	MOVQ AX, (Context_Regs+Registers_IP)(DX)
	MOVQ DX, SP
	MOVL $15, AX // rt_sigreturn
	SYSCALL

stopped:
	MOVQ DX, mailbox_context(BX)
	MOVQ SI, mailbox_info(BX)
	LEAQ -8(DX), SP
	PLAIN_FLAGS

stop:
	MOVQ $0, mailbox_running(BX)

wait:
	MOVL $const_waitCall, AX
	SYSCALL
	CMPQ AX, $0 // it fails if the simulator is gone
	JNE  exit
	CMPQ mailbox_running(BX), $0
	JEQ  wait
	LEAQ (mailbox_calls-Call__size)(BX), R13

next:
	ADDQ $Call__size, R13
	MOVQ Call_Number(R13), R14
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
	MOVQ AX, Call_Result(R13)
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

restored:
	RESUME

	// The child must not touch its parent's slot.
child:
	MOVL $157, AX // prctl(PR_SET_PDEATHSIG, SIGKILL)
	MOVL $1, DI
	MOVL $9, SI
	SYSCALL
	MOVL $9, AX   // mmap, with PROT_READ|PROT_WRITE and MAP_SHARED|MAP_FIXED|MAP_POPULATE
	MOVQ BX, DI
	MOVL $const_slotSize, SI
	MOVL $3, DX
	MOVL $0x8011, R10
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
	LEAQ suspend<>(SB), AX
	MOVQ AX, functions_suspend(BX)
	LEAQ tick<>(SB), AX
	MOVQ AX, functions_tick(BX)
	LEAQ clockGettime<>(SB), AX
	MOVQ AX, (functions_vdso+0)(BX)
	LEAQ gettimeofday<>(SB), AX
	MOVQ AX, (functions_vdso+8)(BX)
	LEAQ time<>(SB), AX
	MOVQ AX, (functions_vdso+16)(BX)
	RET
