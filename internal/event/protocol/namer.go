package protocol

import "github.com/dstkit/dst/internal/fault/point"

// A Label names a message for a fault point, while the program sends it.
type Label struct {
	Text      string // such as "PUT /keys/k17" or "COMMIT"; never empty
	Role      point.Role
	Fixed     bool // Text is from the protocol's vocabulary or the program's schema, and has no variable parts
	Continued bool // the message began in an earlier write
}

// A Namer labels the writes of one TCP connection as they happen. The zero value is ready, and may
// start in the middle of the connection.
type Namer struct {
	Describe   func([]byte) string // see simnet.Network.Describe; may be nil
	Plaintexts *Plaintexts         // if nil, the content of TLS records is unknown
	S3         string              // the name of the server, if it is one of package sims3
	KeepSQL    bool                // statements have their text

	// These fields are what Keep leaves for the first call of Name.
	dialect dialect
	kept    []keptWrite
	backlog []byte // the data of kept
	gap     bool   // some writes were not kept

	live *dialog // set by the first call of Name
}

// A keptWrite is a write whose decoding is put off.
type keptWrite struct {
	from sender
	size int
	end  int // of its available bytes in the backlog
}

const (
	maxBacklog = 256 << 10
	keptReply  = 16 // bytes of a server's write, enough for the ID of a MySQL statement
)

// Keep is called instead of Name for the writes of a connection, from its first on, while no labels
// are needed. It stores what later labels depend on, and reports whether it needs more writes.
func (n *Namer) Keep(fromClient bool, size int, data point.Payload) (more bool) {
	if n.live != nil { // the backlog is no longer read
		n.Name(fromClient, size, data)
		return true
	}
	if n.gap || size == 0 {
		return !n.gap
	}
	from, w := senderOf(fromClient), outgoing{size, data.Peek(maxPeek)}
	if len(n.kept) == 0 {
		n.dialect = detect(from, w)
	}
	switch n.dialect.(type) {
	case *http2Dialect, *pgDialect, *myDialect:
	default:
		return n.stopKeeping()
	}
	switch {
	case from == client:
		if len(n.backlog)+len(w.data) > maxBacklog || startsTLS(w) {
			return n.stopKeeping()
		}
		n.backlog = append(n.backlog, w.data...)
	case len(n.kept) > 0 && n.kept[len(n.kept)-1].from == server:
		return true
	default:
		n.backlog = append(n.backlog, prefix(w.data, keptReply)...)
	}
	n.kept = append(n.kept, keptWrite{from, size, len(n.backlog)})
	return true
}

// stopKeeping discards the backlog, since the writes that follow may redefine what it holds.
func (n *Namer) stopKeeping() (more bool) {
	n.kept, n.backlog, n.gap = nil, nil, true
	return false
}

// catchUp decodes the backlog.
func (n *Namer) catchUp() {
	d := &dialog{dialect: n.dialect}
	d.sides[client].lost, d.sides[server].lost = n.gap, n.gap
	_, mysql := n.dialect.(*myDialect)
	start := 0
	for _, w := range n.kept {
		if w.from == client || mysql {
			d.write(w.from, outgoing{w.size, n.backlog[start:w.end]})
		} else {
			d.unreadable(server)
		}
		start = w.end
	}
	n.live, n.kept, n.backlog = d, nil, nil
}

// Name returns the labels of the messages in the next size bytes of one direction, in order. There
// may be none. The result is valid until the next call.
func (n *Namer) Name(fromClient bool, size int, data point.Payload) []Label {
	if size == 0 {
		return nil
	}
	if n.live == nil {
		n.catchUp()
	}
	d, from, b := n.live, senderOf(fromClient), data.Peek(maxPeek)
	d.plaintexts, d.keepSQL = n.Plaintexts, n.KeepSQL
	d.s3 = n.S3
	d.write(from, outgoing{size, b})
	if n.Describe != nil && len(b) > 0 {
		if text := appendDescription(d.scratch[:0], n.Describe(b)); len(text) > 0 {
			d.labels = append(d.labels[:0], Label{Text: d.intern(text), Role: from.role()})
		}
	}
	return d.labels
}

// Executed returns the SQL statements that the latest write executes. The result is valid until the
// next call of Name.
func (n *Namer) Executed() []Statement { return n.live.executed }
