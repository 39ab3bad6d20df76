package point

import (
	"net/netip"
	"syscall"
	"time"

	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A Call is a system call that uses a disk or the network. The kernel reports it before it has any
// effect, and again after it has succeeded. A Read has only the first report, and a Receive only
// the second. The value is valid until the hook returns.
type Call struct {
	Op    Op
	After bool

	File *simfs.Inode // of a descriptor, or nil
	Path string       // absolute; set if File is not

	Connection *simnet.Connection // nil for a datagram
	Client     bool               // the caller dialed the connection
	Position   int64              // the sequence number of the first byte that is sent or received

	Local, Remote netip.AddrPort // of a datagram

	Size    int     // of a message; after a call, how many bytes it transferred
	Payload Payload // before a Send, and after the Receive of a datagram
}

// A Payload is the data of a call, which may be in the program's memory.
type Payload interface {
	// Peek returns a copy of at most the first limit bytes, which is valid until the next call. It
	// returns fewer if they are not available, as with sendfile.
	Peek(limit int) []byte
}

// A Verdict is what becomes of a call. With the zero Verdict, it proceeds.
type Verdict struct {
	Hold *Hold // the caller blocks until this is released

	// These fields apply before a call.
	Err   syscall.Errno       // a call on a file fails with this error
	Drop  bool                // a datagram is not sent, although the call succeeds
	Takes func(time.Duration) // is passed the time for which the disk delays the call
}

// A Hold suspends a call at a point, so that a fault happens exactly there.
type Hold struct {
	Wake func() // set by the kernel while the call is suspended
}

// Release lets the call continue, unless its process has ended. It is called in kernel context,
// after the hook has returned.
func (h *Hold) Release() {
	if h.Wake != nil {
		h.Wake()
	}
}
