package protocol

import (
	"slices"
	"sort"
	"time"

	"github.com/dstkit/dst/internal/event"
)

// pause is the gap between two writes beyond which the later bytes are a message of their own.
// Otherwise a slow producer, such as an event stream, would look like a slow network.
const pause = int64(time.Millisecond)

// A stream is one direction of a connection, and the state of its decoding.
type stream struct {
	data   []byte // the prefix that fit in the memory limits
	writes []write

	pos   int     // the first byte not yet decoded; may be beyond data
	units []*unit // decoded so far
	room  *int    // how many more units all streams together may decode
}

// A write is a piece of a stream that the kernel accepted at once.
type write struct {
	end   int
	time  int64
	order int  // among the writes of all streams
	more  bool // the program's write continues in the next piece
}

// An extent is a half-open range of offsets in a stream.
type extent struct{ start, end int }

// A unit is a message as a decoder sees it: a name for some bytes of a stream.
type unit struct {
	protocol   Name
	text, body string
	request    *unit    // in the opposite stream, or nil
	parts      []extent // at least one, ascending
	size       int
	plaintext  []byte // of the parts, if they are in a tunnel
	role       event.Role
	query      *event.Query
	session    *event.Session
	awaits     bool // a response is due, and would be paired with this unit
	incomplete bool // the sender never wrote the end
}

func (u *unit) start() int { return u.parts[0].start }
func (u *unit) end() int   { return u.parts[len(u.parts)-1].end }

// size returns the number of bytes written.
func (s *stream) size() int {
	if len(s.writes) == 0 {
		return 0
	}
	return s.writes[len(s.writes)-1].end
}

// content returns the bytes of a unit that are among the data.
func (s *stream) content(u *unit) []byte {
	if u.plaintext != nil {
		return u.plaintext
	}
	var b []byte
	for _, part := range u.parts {
		b = append(b, s.data[min(part.start, len(s.data)):min(part.end, len(s.data))]...)
	}
	return b
}

// rest returns the bytes that are left to decode.
func (s *stream) rest() []byte {
	if s.pos >= len(s.data) || *s.room <= 0 {
		return nil
	}
	return s.data[s.pos:]
}

// writesFrom returns the write that holds the byte at offset, and all later ones.
func (s *stream) writesFrom(offset int) []write {
	return s.writes[sort.Search(len(s.writes), func(i int) bool { return s.writes[i].end > offset }):]
}

func (s *stream) writeAt(offset int) write { return s.writesFrom(offset)[0] }

// follows reports whether u exists and the next byte was written without a pause after it.
func (s *stream) follows(u *unit) bool {
	if u == nil {
		return false
	}
	last := s.writeAt(u.end() - 1)
	return last.more && u.end() == s.pos || s.writeAt(s.pos).time-last.time <= pause
}

// take consumes n bytes, at least one of which was written, as a new unit.
func (s *stream) take(n int, protocol Name, text string, request *unit) *unit {
	u := &unit{protocol: protocol, text: text, request: request, parts: []extent{{s.pos, s.pos}}}
	s.units = append(s.units, u)
	*s.room--
	s.extend(u, n)
	return u
}

// extend consumes n bytes as a further part of u.
func (s *stream) extend(u *unit, n int) {
	if left := s.size() - s.pos; n > left {
		n, u.incomplete = left, true
	}
	if u.end() != s.pos {
		u.parts = append(u.parts, extent{start: s.pos})
	}
	s.pos += n
	u.size += n
	u.parts[len(u.parts)-1].end = s.pos
}

// join consumes n bytes as a part of u if they follow it, and otherwise as a new unit.
func (s *stream) join(u *unit, n int, protocol Name, text string, request *unit) *unit {
	if !s.follows(u) {
		return s.take(n, protocol, text, request)
	}
	s.extend(u, n)
	return u
}

// takeWrites consumes the rest of the stream as one unit for each write. If show is set, the units
// are named by their readable bytes.
func (s *stream) takeWrites(show bool) {
	for _, w := range s.writesFrom(s.pos) {
		if w.more && w.end < s.size() {
			continue
		}
		text := ""
		if show {
			text = Printable(prefix(s.rest(), w.end-s.pos))
		}
		s.take(w.end-s.pos, TCP, text, nil)
	}
}

// prefix returns at most the first n bytes of b.
func prefix(b []byte, n int) []byte { return b[:min(n, len(b))] }

// A conversation is the two directions of a connection.
type conversation struct {
	client, server *stream
	plaintexts     map[recordID]plaintext
	s3             string // see Namer.S3
}

// decode consumes the rest of both streams. Each decoder reports whether it recognized its
// protocol, and consumes nothing otherwise.
func (c conversation) decode() {
	known := c.mysql() || c.tls() || c.http2() || c.postgres() || c.redis() || c.http1() || c.dns()
	// What a decoder left over may be any part of a message, including a password.
	c.takeRest(!known)
}

// takeRest consumes what no decoder has accounted for: see takeWrites.
func (c conversation) takeRest(show bool) {
	c.client.takeWrites(show)
	c.server.takeWrites(show)
	if slices.ContainsFunc(c.server.units, func(u *unit) bool { return u.protocol == TCP }) {
		c.client.awaitNothing()
	}
}

// awaitNothing notes that responses to s may be among bytes that were not decoded.
func (s *stream) awaitNothing() {
	for _, u := range s.units {
		u.awaits = false
	}
}
