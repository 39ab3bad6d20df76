// Package descriptor describes the open files and sockets of a process, for the packages that cannot
// import the kernel.
package descriptor

import (
	"net/netip"
	"syscall"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A Table is the descriptor table of a process. Its methods are called in kernel context.
type Table interface {
	// WatchOpens has origin called in kernel context on each goroutine that opens a file or socket.
	WatchOpens(origin func() []sched.Inspected)

	// Descriptors lists the open files and sockets.
	Descriptors() []Open
}

// An Open is an open file or socket.
type Open struct {
	Origin     []sched.Inspected  // from the function of WatchOpens, or nil if it was opened earlier
	Path       string             // of a file
	Connection *simnet.Connection // or nil
	Client     bool               // the process has dialed Connection
	Broken     bool               // Connection can carry no more data from the peer
	Waiters    []uint32           // the goroutines that are blocked reading or writing it

	// Collected reports that the garbage collector has freed its os.File or net.Conn. That follows
	// from the seed only directly after a complete collection.
	Collected bool
}

// A Session is a connection that a server has accepted.
type Session struct {
	Port       uint16         // of the server
	Client     netip.AddrPort // as the server sees it
	ClientHost string         // the host or NAT with that address

	// Signal signals the process that serves the connection. It is nil if that is the host's first.
	Signal func(syscall.Signal)
}
