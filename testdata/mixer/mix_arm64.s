#include "textflag.h"

TEXT ·Mix(SB), NOSPLIT, $0-24
	MOVD state+0(FP), R0
	MOVD rounds+8(FP), R1

loop:
	MUL  R0, R0, R0
	ADD  $1, R0
	SUBS $1, R1
	BGT  loop
	MOVD R0, ret+16(FP)
	RET

TEXT ·Last(SB), NOSPLIT, $0-25
	MOVD  data_base+0(FP), R0
	MOVD  data_len+8(FP), R1
	ADD   R1, R0
	MOVBU -1(R0), R0
	MOVB  R0, ret+24(FP)
	RET
