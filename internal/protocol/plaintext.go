package protocol

import (
	"maps"
	"sync/atomic"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// A recordID is the last bytes of an encrypted TLS record, usually its authentication tag. It
// finds the record on the wire however the net.Conn was wrapped, and on each leg of a proxy.
type recordID = [16]byte

// A plaintext is the content of a TLS record.
type plaintext struct {
	contentType uint8
	data        []byte
	more        bool // the same write continues in the next record
}

// tlsHook is called by the crypto/tls of simulation builds for each record that it encrypts or
// decrypts. See internal/seam/files/crypto/tls.
//
//go:linkname tlsHook
var tlsHook func(id recordID, contentType uint8, data []byte, more bool) //nolint:unused // read by crypto/tls

func init() { tlsHook = observeRecord }

// taps holds the Tap of each recorded world. It is copied on write, because a lock would order the
// program's goroutines for the race detector.
var taps atomic.Pointer[map[*sched.World]*Tap]

// setTap registers the Tap of a world, or removes it if t is nil.
func setTap(w *sched.World, t *Tap) {
	for {
		old, updated := taps.Load(), map[*sched.World]*Tap{}
		if old != nil {
			maps.Copy(updated, *old)
		}
		if updated[w] = t; t == nil {
			delete(updated, w)
		}
		if taps.CompareAndSwap(old, &updated) {
			return
		}
	}
}

// observeRecord runs on a goroutine of the program. Entering kernel context is not a scheduling
// point.
//
//go:norace
func observeRecord(id recordID, contentType uint8, data []byte, more bool) {
	if all := taps.Load(); all == nil || len(*all) == 0 {
		return
	}
	sched.EnterCall()
	if t := (*taps.Load())[sched.Current()]; t != nil {
		t.keepPlaintext(id, plaintext{contentType, data, more})
	}
	sched.LeaveCall()
}

// keepPlaintext copies p, whose data is the program's memory.
func (t *Tap) keepPlaintext(id recordID, p plaintext) {
	if _, known := t.plaintexts[id]; known || t.bytes+len(p.data) > maxBytes || t.events >= maxEvents {
		return
	}
	data := make([]byte, len(p.data))
	sched.CopyIn(data, unsafe.Pointer(unsafe.SliceData(p.data)))
	t.plaintexts[id] = plaintext{p.contentType, data, p.more}
	t.bytes += len(data)
	t.events++
}
