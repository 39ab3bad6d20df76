package point

import (
	"net/netip"
	"syscall"
	"time"

	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A Call is a system call that uses a disk or the network. The kernel reports it before it has any
// effect, and again after it has succeeded. A Read has only the first report, and a Receive or
// Connect only the second. The value is valid until the hook returns.
type Call struct {
	Op    Op
	After bool
	Err   syscall.Errno // EIO or ENOSPC if the disk has failed the call, which is then no point

	// Reported is set after a call if the hook's previous report was about the same one.
	Reported bool

	File *simfs.Inode // of a descriptor, or nil
	Path string       // absolute; set if File is not

	// Fits is set before a call on a file that needs no new block, so a full disk cannot fail it.
	Fits bool

	// Straddles is set before a write that needs a new block after its first byte, so that a full disk
	// can store a part of it.
	Straddles bool

	// FillsPage is set before an fsync of a write that has filled the rest of a page.
	FillsPage bool

	Connection *simnet.Connection // nil for a datagram
	Client     bool               // the caller dialed the connection
	Position   int64              // the sequence number of the first byte that is sent or received

	Local, Remote netip.AddrPort // of a datagram

	Size    int     // of a message, or of the part that was received
	Payload Payload // before a Send, and after the Receive of a datagram
}

// Excludes reports whether Linux cannot fail the call with err.
func (c *Call) Excludes(err syscall.Errno) bool { return err == syscall.ENOSPC && c.Fits }

// A Payload is the data of a call, which may be in the program's memory.
type Payload interface {
	// Peek returns a copy of at most the first limit bytes, which is valid until the next call. It
	// returns fewer if they are not available, as with sendfile.
	Peek(limit int) []byte
}

// A Verdict is what becomes of a call. With the zero Verdict, it proceeds.
type Verdict struct {
	Hold *Hold // the caller blocks until this is released: see [Verdict.Suspend]

	// These fields apply before a call.
	Err   syscall.Errno       // a call on a file fails with this error
	Drop  bool                // a datagram is not sent, although the call succeeds
	Send  []byte              // a stream sends these few bytes in place of the call's, which succeeds
	Takes func(time.Duration) // is passed the time for which the disk delays the call

	Partial bool // with ENOSPC: a write stores what precedes its first new block; see [Call.Straddles]

	Applies bool // the answer at a point of [Ask]

	Detour *simnet.Detour // the call's first datagram arrives late, twice or never, also within a host
}

// A Hold suspends a call at a point, so that a fault happens exactly there.
type Hold struct {
	Wake  func() // set by the kernel when the hook has returned
	users int
}

// Suspend holds the call until release is called, once, in kernel context and after the hook has
// returned.
func (v *Verdict) Suspend() (release func()) {
	if v.Hold == nil {
		v.Hold = new(Hold)
	}
	h := v.Hold
	h.users++
	return func() {
		if h.users--; h.users == 0 {
			h.Wake()
		}
	}
}

// Decided reports whether a fault is already aimed at the call.
func (v *Verdict) Decided() bool {
	return v.Hold != nil || v.Err != 0 || v.Drop || v.Send != nil || v.Detour != nil || v.Applies
}
