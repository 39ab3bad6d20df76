// Package native runs real Linux executables as processes of the simulated kernel. It supports
// linux/amd64 and linux/arm64.
//
// The work is divided three ways. Package stub has the real processes, which only compute. Package
// kernel has everything that Go programs need as well: descriptors, sockets, files, clocks and the
// process tree. This package has the rest: the loader, the address space, threads, futexes, signal
// handlers, timers and shared memory. It serves those system calls itself, and copies the arguments
// of all others to and from package kernel.
//
// Each thread is a goroutine of the world. It runs the program until the next system call or fault,
// passes a scheduling point, and serves the call. Threads therefore switch only at those points, and
// the threads of an address space can take turns on its one real thread. A few calls, such as getpid
// and the next read of a file, are answered ahead of time and are no such points: see shortcut.go.
//
// Everything here runs in kernel context, except for scheduling points and waits.
package native
