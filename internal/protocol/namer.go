package protocol

import "github.com/dstkit/dst/internal/point"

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
	Describe func([]byte) string // see simnet.Network.Describe; may be nil
}

// Keep is called instead of Name for the writes of a connection, from its first on, while no labels
// are needed. It stores what later labels depend on, and reports whether it needs more writes.
func (n *Namer) Keep(fromClient bool, size int, data point.Payload) (more bool) { return false }

// Name returns the labels of the messages in the next size bytes of one direction, in order. There
// may be none. The result is valid until the next call.
func (n *Namer) Name(fromClient bool, size int, data point.Payload) []Label {
	if fromClient {
		return []Label{{Text: "data", Role: point.Request}}
	}
	return []Label{{Text: "data", Role: point.Push}}
}

// NameDatagram labels a UDP datagram. Describe may be nil.
func NameDatagram(size int, data point.Payload, describe func([]byte) string) Label {
	return Label{Text: "data", Role: point.Request}
}
