#include "textflag.h"

TEXT ·Mix(SB), NOSPLIT, $0-24
	MOVQ state+0(FP), AX
	MOVQ rounds+8(FP), CX

loop:
	IMULQ AX, AX
	INCQ  AX
	DECQ  CX
	JGT   loop
	MOVQ  AX, ret+16(FP)
	RET
