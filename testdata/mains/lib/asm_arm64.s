#include "textflag.h"

TEXT ·Computed(SB), NOSPLIT, $0-8
	MOVD ·computed(SB), R0
	MOVD R0, ret+0(FP)
	RET
