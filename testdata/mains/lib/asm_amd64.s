#include "textflag.h"

DATA unqualified(SB)/8, $1
GLOBL unqualified(SB), RODATA, $8

DATA ·Defined(SB)/8, $7
GLOBL ·Defined(SB), RODATA|NOPTR, $8

TEXT ·Computed(SB), NOSPLIT, $0-8
	MOVQ ·computed(SB), AX
	MOVQ AX, ret+0(FP)
	RET
