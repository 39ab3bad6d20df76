// Package kernel is the operating system of simulated machines: it serves the
// system calls that Go programs make through package syscall, and answers them
// as Linux does.
//
// A [Machine] has a network stack, a disk, a clock, and a tree of processes; it
// boots and goes down. A [Process] has descriptors, signals and an identity, and
// [Process.Syscall] serves its system calls. Packages simnet and simfs do the work of
// the network and the disks. This package keeps the descriptors, decodes the
// arguments, and is the poller that package net waits on.
//
// In comments, "the real machine" and "the real kernel" are those that the test
// binary runs on. Rules that come from Linux name their manual page or RFC.
//
// # Where things are
//
//	calls.go, trap_linux_*.go    the table of system calls, one row each
//	table.go, syscall.go         its columns; dispatch
//	observe.go                   file system calls for failure reports
//	seam.go, rt*.go, call.go     how the patched standard library gets here
//	wait.go, poll.go             how a call waits; the runtime's network poller
//	process.go, child.go, exit.go, identity.go, signal.go, pidfd.go
//	                             processes, from fork to wait
//	rlimit.go, prctl.go          their limits and options
//	fdtable.go                   descriptors, dup, close, fcntl
//	open.go, file.go, stat.go, fileinfo.go, lock.go, inotify.go, mapping.go, memfd.go
//	                             files of the disk
//	socket.go, msg.go, stream.go, control.go, *opt*.go, netlink.go
//	                             IP sockets, their options, interfaces
//	unix*.go, pipe.go, eventfd.go, epoll.go
//	                             local IPC, and event loops
//	quirk.go, listing.go         where the seed chooses among the behaviors of Linux
//	system.go, proc.go, clock.go /etc, /proc, clocks
//
// # Kernel context
//
// Everything here runs between [sched.Enter] and [sched.Leave]: one goroutine at a
// time, which cannot be preempted by another of its world. So no state in this
// package has a lock, and nothing changes between two lines of a function. What
// does change things is waiting, and nothing here ever waits: a call that has to
// returns a [WaitPoint]. Its caller leaves kernel context, parks there, and makes the
// same call again once it is woken. By then everything may be different: the
// descriptor may be closed, the data taken by somebody else, the process dead. So a
// repeated call looks everything up anew, and keeps only what wait.go lists.
//
// The exceptions are package variables, which worlds that run in parallel share:
// the table of kernels is atomic, the list of free buffers has a mutex.
//
// # Memory
//
// A [Call] and what it points to may lie on the caller's stack, which moves when it
// grows. The garbage collector adjusts pointers that are on the stack themselves,
// but none in the heap. So a Call must never escape. The compiler assumes that a call
// through a function value or an interface keeps its arguments, so the dispatch hides the
// Call from it ([onStack]), and handlers pass it on by direct calls only.
// TestCallDoesNotEscape checks the compiler's analysis of every function that takes one.
//
// The program's memory is read and written with [sched.CopyIn] and [sched.CopyOut]
// only. The kernel has a race context of its own, so to the race detector an ordinary
// access would be a race with the program; it does not see these two. Structs are
// copied into a local variable of their own type, with their nested pointers.
//
// # The process
//
// A process begins as root (uid 0), on a kernel that calls itself Linux 6.1. It may
// become another user by setuid(2) and the like, and is told so when it asks, but
// permissions of files are not checked. Its limit of open files is that of a Go
// program on a kernel with default limits: 1024, which package os raises to the hard
// limit of 4096.
//
// Descriptors 0 to 2 are its standard files; a child may be given more. Others are
// numbered from [FirstFD] on, lowest free first, which is above all numbers that the
// real kernel gives out. Each process of a world has a range of its own. So a
// descriptor that the test kept of a process that died is a bad descriptor in the
// next one, not somebody else's file; and so is one of the real machine.
//
// A child (child.go) runs a function that the test has registered in place of a
// program. Once it has ended, it is a zombie until its parent waits for it. All
// processes end in the same way (exit.go), and all of a machine's with its first.
//
// A child, or a process of dst.Main, can replace its program (exec.go).
//
// A process may run a real executable instead of Go code: see guest.go.
//
// What /proc tells is in rootfs.go and procfs.go; missing.go reports what it lacks.
//
// # Sockets
//
// A UDP or TCP socket is one of package simnet, which keeps what concerns the
// network; this package keeps the options that are only read back. A call on a
// blocking socket that has moved some of its bytes remembers how many while it
// waits (MSG_WAITALL, a long write); SO_RCVTIMEO and SO_SNDTIMEO end the wait. A
// close with a linger time waits on a non-blocking socket too, as on Linux.
// When a process ends, its sockets are closed like its other descriptors: what
// a peer had sent and nobody read turns that into a reset (RFC 9293, 3.6.1).
//
// Readiness is what the runtime makes of epoll's events: EPOLLRDHUP wakes readers;
// EPOLLHUP and EPOLLERR wake both sides. splice(2) is refused, so that std copies.
//
// # Unix sockets, pipes, events
//
// Local IPC has the limits that Linux sets by default: what is sent is charged to
// the sender as Linux charges it, and a pipe has 16 pages. A name that a Unix socket
// was bound to stays on the disk when the process dies, and the next bind fails with
// EADDRINUSE, as unix(7) says. Whatever changes a file's readiness ends in
// [file.changed], which tells the poller, epoll sets and blocked calls.
//
// Not there: urgent data of Unix sockets (MSG_OOB), which TCP has; pipes of packets
// (O_DIRECT); signalfd in Go programs. splice answers as for files that cannot do it. Signal masks
// are ignored, and reported. Simulated descriptors are greater than any number that an fd_set of
// 1024 bits can hold, so select(2) is mostly of use for its timeout.
//
// # Files, locks and mappings
//
// Package simfs has the files of the disk; fileinfo.go, lock.go, inotify.go and
// mapping.go have what needs processes as well. A call on a slow disk waits before it
// is served ([Process.slow]). Locks are kept with the inode; those of fcntl(2) belong
// to a process and end with it. A mapping is real memory: behind that of a file is a
// memfd, which is compared with the page cache whenever somebody could notice a
// difference. The mappings of a process that died are replaced by zeroes, and
// unmapped when the world ends.
//
// # What is not modelled
//
// A call, option or protocol that the simulator does not know gets an errno
// that Linux might give (ENOSYS, EOPNOTSUPP, ENOPROTOOPT, …) and is reported
// through [Kernel.Unsupported], once for each host. Nothing reaches the real
// machine from here. Of IP that is: raw sockets, filters (SO_ATTACH_FILTER and
// the like), SO_TIMESTAMPING, SO_ZEROCOPY, SO_TXTIME, SO_PEEK_OFF, UDP_CORK,
// IP_OPTIONS and the extension headers of IPv6; Multipath TCP is refused
// without a report, since package net always asks for it. A test tries every option
// with many values, on Linux and here; notModelled there is the whole list. Options
// that have no effect on such a network (SO_PRIORITY, SO_MARK, SO_BUSY_POLL, …) are
// kept, and so is TCP_FASTOPEN: by default, a Linux server gives out no cookies, and
// without one a client connects as usual. Of TCP_INFO the fields are filled that
// concern states, round trips, windows and retransmissions.
//
// The package is for linux on amd64 and arm64; elsewhere it is empty.
package kernel
