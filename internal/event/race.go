package event

import (
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Hold is a fault's delay of one goroutine, while the others of its process run.
type Hold struct {
	Event *Event // of kind Stall; it lasts until the goroutine wakes or is killed
	Kind  point.Kind
	Stall time.Duration // the last part of the event, in which the others run
}

// A Window selects the accesses that a run records.
type Window struct {
	Host     string
	From, To time.Duration
}

// A SharedAccess is a goroutine's use of a lock, a channel or an atomic variable, or its read from a socket.
type SharedAccess struct {
	At     time.Duration
	Go     uint32
	Parent uint32 // the goroutine that started it, if that is alive
	Stack  []Frame

	Kind   sched.Access // 0 for a read
	Object uintptr
	Word   uint32 // see [sched.AccessObserver]

	Read *SocketRead // or nil
}

// A SocketRead is a successful read from a socket.
type SocketRead struct {
	Src      string        // the sender's address; "" for a datagram
	Port     uint16        // of the reader
	Nth      int           // among the reads of the host from that sender and port, from 0
	Previous time.Duration // the time of the one before
}
