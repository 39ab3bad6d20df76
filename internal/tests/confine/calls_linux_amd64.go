package confine

// System calls that package syscall lacks on some architecture.
const (
	Seccomp        = 317
	ProcessVMReadv = 310

	setns, kcmp, bpf, userfaultfd = 308, 312, 321, 323
)
