package confine

// System calls that package syscall lacks on some architecture.
const (
	Seccomp        = 277
	ProcessVMReadv = 270

	setns, kcmp, bpf, userfaultfd = 268, 272, 280, 282
)
