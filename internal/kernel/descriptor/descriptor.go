// Package descriptor describes the open files and sockets of a process, for the packages that cannot
// import the kernel.
package descriptor

import (
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/simnet"
)

// A Table is the descriptor table of a process. Its methods are called in kernel context.
type Table interface {
	// WatchOpens has origin called in kernel context on each goroutine that opens a file or socket.
	WatchOpens(origin func() []hook.Goroutine)

	// Descriptors lists the open files and sockets.
	Descriptors() []Open
}

// An Open is an open file or socket.
type Open struct {
	Origin     []hook.Goroutine   // from the function of WatchOpens, or nil if it was opened earlier
	Path       string             // of a file
	Connection *simnet.Connection // or nil
	Client     bool               // the process has dialed Connection
	Broken     bool               // Connection can carry no more data from the peer
	Waiters    []uint32           // the goroutines that are blocked reading or writing it

	// Collected reports that the garbage collector has freed its os.File or net.Conn. That follows
	// from the seed only directly after a complete collection.
	Collected bool
}
