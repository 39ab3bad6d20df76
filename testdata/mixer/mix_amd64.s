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

TEXT ·Last(SB), NOSPLIT, $0-25
	MOVQ data_base+0(FP), AX
	MOVQ data_len+8(FP), CX
	MOVB -1(AX)(CX*1), AX
	MOVB AX, ret+24(FP)
	RET
