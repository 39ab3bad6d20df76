// System calls of amd64 and arm64, and a plain function.
TEXT ·rawCall(SB), 4, $0-8
	MOVQ $39, AX
	SYSCALL
	MOVQ AX, ret+0(FP)
	RET

TEXT ·armCall(SB), 4, $0-8
	MOVD $172, R8
	SVC
	MOVD R0, ret+0(FP)
	RET

TEXT ·plainCall(SB), 4, $0-8
	RET
