package protocol

import (
	"maps"
	"slices"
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

// recordObservers are what wants the TLS records of one world. Either may be nil.
type recordObservers struct {
	tap    *Tap
	recent *Plaintexts
}

// observers holds the observers of each world that has any. It is copied on write, because a lock
// would order the program's goroutines for the race detector.
var observers atomic.Pointer[map[*sched.World]recordObservers]

// changeObservers registers or removes an observer of a world.
func changeObservers(w *sched.World, change func(*recordObservers)) {
	for {
		old, updated := observers.Load(), map[*sched.World]recordObservers{}
		if old != nil {
			maps.Copy(updated, *old)
		}
		o := updated[w]
		change(&o)
		if updated[w] = o; o == (recordObservers{}) {
			delete(updated, w)
		}
		if observers.CompareAndSwap(old, &updated) {
			return
		}
	}
}

// setTap registers the Tap of a world, or removes it if t is nil.
func setTap(w *sched.World, t *Tap) { changeObservers(w, func(o *recordObservers) { o.tap = t }) }

// observeRecord runs on a goroutine of the program. Entering kernel context is not a scheduling
// point.
//
//go:norace
func observeRecord(id recordID, contentType uint8, data []byte, more bool) {
	if all := observers.Load(); all == nil || len(*all) == 0 {
		return
	}
	sched.EnterCall()
	o := (*observers.Load())[sched.Current()]
	if o.tap != nil {
		o.tap.keepPlaintext(id, plaintext{contentType, data, more})
	}
	if o.recent != nil {
		o.recent.keep(id, plaintext{contentType, data, more})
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

// recentRecords is how many records Plaintexts holds. Other goroutines may encrypt theirs between
// the encryption of a record and its write to the socket.
const recentRecords = 64

// Plaintexts holds the content of the latest TLS records of a world's Go programs, for its Namers.
type Plaintexts struct {
	world   *sched.World
	ids     [recentRecords]recordID
	records [recentRecords]plaintext
	count   int // of all records so far
}

// NewPlaintexts starts to keep the TLS records of w. The caller must call [Plaintexts.Close].
func NewPlaintexts(w *sched.World) *Plaintexts {
	p := &Plaintexts{world: w}
	changeObservers(w, func(o *recordObservers) { o.recent = p })
	return p
}

// Close stops keeping records.
func (p *Plaintexts) Close() {
	changeObservers(p.world, func(o *recordObservers) {
		if o.recent == p {
			o.recent = nil
		}
	})
}

// keep copies a record, whose data is the program's memory, over the oldest one.
func (p *Plaintexts) keep(id recordID, record plaintext) {
	if _, known := p.find(id[:]); known { // its receiver has decrypted it
		return
	}
	i, size := p.count%recentRecords, len(record.data)
	data := slices.Grow(p.records[i].data[:0], size)[:size]
	sched.CopyIn(data, unsafe.Pointer(unsafe.SliceData(record.data)))
	p.ids[i], p.records[i] = id, plaintext{record.contentType, data, record.more}
	p.count++
}

// find returns the content of an encrypted record, which is valid until the next one is kept.
func (p *Plaintexts) find(encrypted []byte) (record plaintext, known bool) {
	if p == nil || len(encrypted) < len(recordID{}) {
		return record, false
	}
	id := recordID(encrypted[len(encrypted)-len(recordID{}):])
	for n := p.count - 1; n >= max(p.count-recentRecords, 0); n-- {
		if p.ids[n%recentRecords] == id {
			return p.records[n%recentRecords], true
		}
	}
	return record, false
}
