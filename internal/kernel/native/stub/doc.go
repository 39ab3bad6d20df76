// Package stub controls the real processes in which native programs run. It knows nothing of what
// their system calls mean. It works on linux/amd64 and linux/arm64.
//
// Each address space is a process with one thread. It starts out empty but for the stub, a page of
// code at a fixed address, and the simulator fills it by having the stub make memory system calls.
// So the simulator chooses every address, and ASLR and the stack limit have no effect.
//
// A seccomp filter turns every system call outside the stub into SIGSYS. The stub handles that
// signal and all faults on a stack that it shares with the simulator, which can therefore read and
// change the registers. It then waits in a seccomp notification: unlike a futex or a pipe, that can
// wake the other side on the same core, which is several times cheaper.
//
// A signal costs almost as much as that switch. So on amd64 a program can also jump to [Entry], where
// the stub saves the registers itself, and the stub always resumes the program without the kernel.
//
// All processes are children of a root process, and are killed when it exits. The root exits when
// the simulator's end of the notifications closes, however the simulator ends.
//
// None of this needs privileges, ptrace(2), personality(2) or pidfd_getfd(2).
package stub
