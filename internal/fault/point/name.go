package point

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// An Op is an operation on a file or a message. Each has its own bit, so an Op can also be a set.
type Op uint16

// The operations.
const (
	Read     Op = 1 << iota
	Create      // a file, a directory or a link
	Truncate    // also an open with O_TRUNC
	Write
	Sync
	Rename // the point is named after the new path
	Remove
	Send
	Receive
	Connect // the point is named after the host that is dialed
	Run     // a line of a Go program: see [LineName]
	Ask     // a stand-in asks whether a fault of the test applies to a request

	Changes  = Create | Truncate | Write | Sync | Rename | Remove
	Messages = Send | Receive
	Network  = Messages | Connect
	All      = Read | Changes | Network // the system calls
)

// verbs lists the operations in the order of their bits.
var verbs = [...]string{"reads", "creates", "truncates", "writes", "syncs", "renames", "removes", "sends", "receives", "connects", "runs", "handles"}

// String returns a verb such as "syncs".
func (op Op) String() string {
	for i, verb := range verbs {
		if op == 1<<i {
			return verb
		}
	}
	return "sends or receives"
}

// MarshalText returns the verb.
func (op Op) MarshalText() ([]byte, error) { return []byte(op.String()), nil }

// UnmarshalText parses the verb of a single operation.
func (op *Op) UnmarshalText(text []byte) error {
	i := slices.Index(verbs[:], string(text))
	if i < 0 {
		return fmt.Errorf(`expected an operation such as "syncs" or "sends", found %q`, text)
	}
	*op = 1 << i
	return nil
}

// A Role is the part that a message plays in its protocol.
type Role string

// The roles. An operation on a file has none.
const (
	Request  Role = "request"  // sent by the host that dialed; also most datagrams
	Response Role = "response" // named after its request
	Push     Role = "push"     // sent by the host that was dialed, and named after its own content
)

// Continued follows the name of a message for its parts after the first.
const Continued = " (continued)"

// A Name identifies a point. Its Peer and Subject have a "*" in place of each variable part.
type Name struct {
	Host    string `json:"host"`
	Op      Op     `json:"op"`
	Role    Role   `json:"role,omitempty"`
	Subject string `json:"subject"`        // a path, the name of a message, or a host
	Peer    string `json:"peer,omitempty"` // the other end of a message, if known
}

// String returns a text such as "api sends COMMIT to db".
func (n Name) String() string { return n.Host + " " + n.Predicate() }

// Predicate is [Name.String] without the host.
func (n Name) Predicate() string {
	s := n.Op.String() + " "
	switch {
	case n.Op == Rename:
		s += "a file to "
	case n.Op == Connect:
		s += "to "
	case n.Role == Response:
		s += "the response to "
	}
	switch s += n.Subject; {
	case n.Peer == "":
		return s
	case n.Op == Receive:
		return s + " from " + n.Peer
	}
	return s + " to " + n.Peer
}

// Compare orders names by host, then files before messages before lines, then by subject.
func (n Name) Compare(other Name) int {
	return cmp.Or(
		cmp.Compare(n.Host, other.Host), cmp.Compare(n.Op&Run, other.Op&Run),
		cmp.Compare(min(n.Op&Network, 1), min(other.Op&Network, 1)), cmp.Compare(n.Subject, other.Subject),
		cmp.Compare(n.Peer, other.Peer), cmp.Compare(n.Role, other.Role), cmp.Compare(n.Op, other.Op),
	)
}

// A Tally counts what happened at one point in one run.
type Tally struct {
	Name
	Fixed  bool            // Subject is from a protocol's own vocabulary, so it has no variable parts
	Visits uint64          // how often the host got there
	Lines  []string        // in the source of a Go program, as in "tx.go:605 via bank.go:97"
	Hits   map[Kind]uint64 // the faults that happened just before or after

	// Functions are those that send or read the message, if Subject is only its size.
	Functions []string
}

// Within returns a text such as " in raft.sendVote or raft.sendPing" to follow the name of a point,
// or "" if there are no functions.
func Within(functions []string) string {
	if len(functions) == 0 {
		return ""
	}
	return " in " + strings.Join(functions, " or ")
}
