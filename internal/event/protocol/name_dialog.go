package protocol

import (
	"math"
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
)

const (
	maxLabels  = 8        // for one write
	maxWaiting = 1 << 14  // requests without a response, and prepared statements
	maxTurns   = 16       // after which a protocol is no longer expected to be recognized
	maxCarry   = 64 << 10 // bytes of an incomplete message that are kept for the next write
	maxPeek    = 64 << 10 // bytes of a write; later messages have no label
)

// A sender is one end of a connection.
type sender int

const (
	client sender = iota
	server
)

func senderOf(fromClient bool) sender {
	if fromClient {
		return client
	}
	return server
}

// role returns the role of a message that is not a response.
func (s sender) role() point.Role {
	if s == client {
		return point.Request
	}
	return point.Push
}

// An outgoing is a write.
type outgoing struct {
	size int
	data []byte // as many of its first bytes as are available
}

// after returns the available bytes from offset on.
func (w outgoing) after(offset int) []byte { return w.data[min(offset, len(w.data)):] }

// isFramed reports whether w starts with frames of a protocol. One header may be valid by chance, so
// a second one or the end of w must confirm it. An invalid header has no positive size.
func (w outgoing) isFramed(header int, frameSize func(header []byte) int) bool {
	if len(w.data) < header {
		return false
	}
	switch size := frameSize(w.data); {
	case size <= 0 || size >= w.size:
		return size == w.size
	case size+header > len(w.data):
		return len(w.data) < w.size // the second header is not available
	default:
		return frameSize(w.data[size:]) > 0
	}
}

// A dialect labels the messages of one protocol.
type dialect interface {
	// next labels the message, or the part of one, at the start of b, which is not empty. It
	// returns its size, which may exceed len(b), or one of the constants below.
	next(d *dialog, from sender, b []byte) int

	// resumes reports whether w starts with a message, after bytes that were not decoded. If so, it
	// forgets what those bytes may have changed.
	resumes(from sender, w outgoing) bool
}

// The results of dialect.next that are not sizes.
const (
	needMore    = 0 // nothing was consumed
	malformed   = -1
	restOfWrite = -2
	endless     = math.MaxInt / 2
)

// A side is the position of one sender among its messages.
type side struct {
	skip  int    // bytes that are left of the latest message
	carry []byte // the start of a message, too short to be named
	lost  bool   // the position is unknown
}

// A pending is a request whose response is not complete.
type pending struct {
	response Label
	last     bool // the next request has a response of its own
}

// A dialog is the state of a connection whose writes are being labeled.
type dialog struct {
	dialect dialect // nil if unknown
	opaque  bool    // the protocol stays unknown
	turns   int     // how often the sender has changed while it was unknown
	sides   [2]side
	latest  [2]Label // of each sender's latest message; zero if that has none

	waiting []pending // oldest first
	stale   bool      // responses can no longer be counted, so the next request replaces waiting

	plaintexts *Plaintexts
	offersTLS  bool // the client has asked to switch
	inTLS      bool
	records    [2]side // of TLS; sides is then about the plaintext

	size   int     // of the current write
	labels []Label // of the current write

	s3 string // see Namer.S3

	keepSQL  bool
	executed []Statement // by the current write
	atStart  bool        // the current write starts with a message, and the server has responded to all others

	scratch  [maxLabel]byte
	interned [16]string
	oldest   int // in interned
}

// write labels a write to the socket.
func (d *dialog) write(from sender, w outgoing) {
	d.labels, d.executed, d.size = d.labels[:0], d.executed[:0], w.size
	d.atStart = d.sides[from].skip == 0 && d.sides[from].carry == nil && (d.stale || len(d.waiting) == 0)
	if !d.inTLS && (d.offersTLS || !d.opaque && (d.dialect == nil || d.sides[from].lost)) {
		d.inTLS = tlsDialect{}.resumes(from, w)
	}
	switch {
	case d.inTLS:
		d.split(tlsDialect{}, &d.records[from], from, w)
	case d.dialect != nil && len(w.data) == 0: // a file, whose size is only an upper bound
		d.sides[from].lost = true
		d.more(from)
	default:
		d.content(from, w)
	}
}

// content labels unencrypted bytes.
func (d *dialog) content(from sender, w outgoing) {
	if d.dialect == nil && !d.opaque {
		d.dialect = detect(from, w)
	}
	if d.dialect != nil {
		d.split(d.dialect, &d.sides[from], from, w)
		return
	}
	d.sides[from].lost = true
	if !d.inTLS && sender(d.turns%2) == from { // in TLS, the start of the connection is often unknown
		d.turns++
		d.opaque = d.opaque || d.turns > maxTurns
	}
	if d.dns(from, w) {
		return
	}
	if text := appendFirstWord(d.scratch[:0], w.data); len(text) > 0 {
		d.add(from, Label{Text: d.intern(text), Role: from.role()})
	} else {
		d.own(from, sizeClass(w.size))
	}
}

// detect returns the dialect of a write that starts with a message, or nil.
func detect(from sender, w outgoing) dialect {
	switch {
	case startsHTTP1(from, w):
		return new(http1Dialect)
	case startsHTTP2(w):
		return new(http2Dialect)
	case from == client && startsRedis(w):
		return new(redisDialect)
	case from == client && startsPostgres(w):
		return new(pgDialect)
	case startsMySQL(from, w):
		return new(myDialect)
	}
	return nil
}

// split passes the messages in w to a dialect.
func (d *dialog) split(dialect dialect, s *side, from sender, w outgoing) {
	if s.lost {
		if !dialect.resumes(from, w) {
			d.unreadable(from)
			return
		}
		*s = side{}
	}
	if len(s.carry) > 0 {
		w = outgoing{len(s.carry) + w.size, append(s.carry, w.data...)}
		s.carry = nil
	}
	pos := s.skip
	if pos > 0 {
		d.more(from)
	}
	for pos < w.size {
		b, size := w.after(pos), needMore
		if len(b) > 0 {
			size = dialect.next(d, from, b)
		}
		switch {
		case size > 0:
			pos += size
		case size == restOfWrite:
			pos = w.size
		case size == needMore && pos+len(b) == w.size && len(b) < maxCarry:
			s.carry, pos = slices.Clone(b), w.size
		default:
			s.lost = true
			d.unreadable(from)
			return
		}
	}
	s.skip = pos - w.size
}

// unreadable labels bytes that cannot be decoded. They may be any part of a message, so their
// content is not shown.
func (d *dialog) unreadable(from sender) {
	d.sides[from].lost = true
	switch {
	case from == server && d.respondToAll():
	case len(d.labels) > 0:
		d.stale = true // the bytes may hold further requests
	default:
		d.waiting = d.waiting[:0]
		d.own(from, sizeClass(d.size))
	}
}

// add labels the current write, unless it has such a label already.
func (d *dialog) add(from sender, l Label) {
	d.latest[from] = l
	for i := range d.labels {
		if old := &d.labels[i]; old.Text == l.Text && old.Role == l.Role {
			old.Continued = old.Continued && l.Continued
			return
		}
	}
	if len(d.labels) < maxLabels {
		d.labels = append(d.labels, l)
	}
}

// own labels a message that neither has nor is a response.
func (d *dialog) own(from sender, text string) {
	d.add(from, Label{Text: text, Role: from.role(), Fixed: true})
}

// more labels a further part of the sender's latest message.
func (d *dialog) more(from sender) {
	if l := d.latest[from]; l.Text != "" {
		l.Continued = true
		d.add(from, l)
	}
}

// request labels a request of a protocol whose responses come in order. Unless last is set, it
// shares its response with the next request.
func (d *dialog) request(text string, fixed, last bool) {
	d.add(client, Label{Text: text, Role: point.Request, Fixed: fixed})
	if d.stale || len(d.waiting) >= maxWaiting {
		d.waiting, d.stale = d.waiting[:0], false
	}
	d.waiting = append(d.waiting, pending{Label{Text: text, Role: point.Response, Fixed: fixed}, last})
}

// respond labels a part of the oldest response, which ends there if final is set. If no request
// waits, it labels a message named otherwise.
func (d *dialog) respond(final bool, otherwise string) {
	n := 0
	for last := false; !last && n < len(d.waiting); n++ {
		p := &d.waiting[n]
		d.add(server, p.response)
		p.response.Continued, last = true, p.last
	}
	switch {
	case n == 0:
		d.own(server, otherwise)
	case final && n == len(d.waiting):
		d.waiting = d.waiting[:0] // keeps the memory
	case final:
		d.waiting = d.waiting[n:]
	}
}

// respondToAll labels a write as the response to all waiting requests, and reports whether there
// are any. Later writes continue it, until the next request.
func (d *dialog) respondToAll() bool {
	for i := range d.waiting {
		d.add(server, d.waiting[i].response)
		d.waiting[i].response.Continued = true
	}
	d.stale = true
	return len(d.waiting) > 0
}

// intern converts text to a string. It does not allocate if the text was used recently.
func (d *dialog) intern(text []byte) string {
	for i := range d.interned {
		if d.interned[i] == string(text) {
			return d.interned[i]
		}
	}
	s := string(text)
	d.interned[d.oldest], d.oldest = s, (d.oldest+1)%len(d.interned)
	return s
}
