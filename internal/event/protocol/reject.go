package protocol

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/fault/point"
)

// A Rejection makes an SQL server appear to fail a request. The server gets another request, which
// leaves its session as the error would. The client gets the error in place of the response.
type Rejection struct {
	Request  []byte
	message  []byte // the error
	postgres bool
	delayed  bool // some statements succeed first
}

const pgDeadlock = "40P01"

// rejections describes the errors as the servers word them.
var rejections = map[point.SQLError]struct {
	pgState, pgText string
	myCode          uint16
	myState, myText string
}{
	point.Timeout:  {"57014", "canceling statement due to statement timeout", 1205, "HY000", "Lock wait timeout exceeded; try restarting transaction"},
	point.Deadlock: {pgDeadlock, "deadlock detected", 1213, "40001", "Deadlock found when trying to get lock; try restarting transaction"},
}

// Obstacle returns why the latest write, which executes SQL, cannot be rejected. The result is a
// predicate for the fault, or "".
func (n *Namer) Obstacle() string {
	d := n.live
	s, end := d.sides[client], slices.IndexFunc(d.waiting, func(p pending) bool { return p.last })
	switch m, _ := d.dialect.(*myDialect); {
	case d.inTLS:
		return "needs a connection without TLS; connect with sslmode=disable or tls=false"
	case slices.Contains([]string{"ROLLBACK", "ROLLBACK TO", "ABORT"}, d.executed[0].Label):
		return "cannot fail a rollback, which succeeds while its connection works; use Reset"
	case !d.atStart || s.lost || s.skip > 0 || s.carry != nil || end != len(d.waiting)-1:
		return "needs a request that is sent in one write of up to 64 KiB, and is not pipelined"
	case m != nil && m.attributes:
		return "needs a client that does not use MySQL's query attributes"
	case m != nil && m.previous == comSendLongData: // the server would keep it for the next execution
		return "needs a statement that is sent with its parameters; raise the driver's maxAllowedPacket"
	}
	return ""
}

// Reject returns the rejection of the latest write, which must have no [Namer.Obstacle]. Its first
// statement fails, so the server would skip the others.
func (n *Namer) Reject(e point.SQLError) *Rejection {
	d, words := n.live, rejections[e]
	first := d.executed[0].Label
	comment, commits := fmt.Sprintf(" -- dst injects a %s in place of %q", e, first), first == "COMMIT" || first == "END"
	if _, ok := d.dialect.(*myDialect); ok {
		sql := "DO 0"
		if commits || e == point.Deadlock {
			sql = "ROLLBACK"
		}
		message := append(binary.LittleEndian.AppendUint16([]byte{myError}, words.myCode), "#"+words.myState+words.myText...)
		return &Rejection{Request: dbwire.MySQLPacket(0, append([]byte{comQuery}, sql+comment...)), message: dbwire.MySQLPacket(1, message)}
	}
	sql := "FAIL" // any error aborts the transaction
	if commits {
		sql = "ROLLBACK"
	}
	message := pgMessage('E', "SERROR\x00VERROR\x00C"+words.pgState+"\x00M"+words.pgText+"\x00")
	return &Rejection{Request: pgMessage('Q', sql+comment), message: message, postgres: true}
}

// Delay lets the first n statements of the rejected write run, so that the next one fails. Only
// PostgreSQL has such batches.
func (r *Rejection) Delay(write []byte, n int) {
	const most = 8 << 10 // bytes, for which a socket has room
	for at := 0; r.postgres && n > 0; {
		kind, _, size := parsePG(client, write[at:])
		if at += size; size == 0 || at > most {
			return
		} else if kind != 'E' {
			continue
		}
		if n--; n == 0 {
			r.Request, r.delayed = slices.Concat(write[:at], pgMessage('P', "\x00FAIL\x00\x00"), []byte(pgSyncMessage)), true
		}
	}
}

// pgMessage returns a message whose content ends with a zero byte.
func pgMessage(kind byte, content string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(content)+1)), content+"\x00"...) //nolint:gosec // it is short
}

// Response returns what the client gets in place of a write of the server, or nil if that write is not
// yet the response.
func (r *Rejection) Response(write []byte) []byte {
	if !r.postgres {
		return r.message
	}
	var response []byte
	for kind, _, size := parsePG(server, write); size > 0; kind, _, size = parsePG(server, write) {
		if kind == 'E' || kind == 'C' && !r.delayed {
			return slices.Concat(response, r.message, write[size:])
		}
		response, write = append(response, write[:size]...), write[size:] // such as a notification
	}
	return nil
}
