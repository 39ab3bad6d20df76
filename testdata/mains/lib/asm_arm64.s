#include "textflag.h"

DATA ·Defined(SB)/8, $7
GLOBL ·Defined(SB), RODATA|NOPTR, $8

TEXT ·Computed(SB), NOSPLIT, $0-8
	MOVD ·computed(SB), R0
	MOVD R0, ret+0(FP)
	RET
