package protocol

import (
	"encoding/binary"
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
}

// rejections describes the errors as the servers word them.
var rejections = map[point.SQLError]struct {
	pgState, pgText string
	myCode          uint16
	myState, myText string
}{
	point.Timeout:  {"57014", "canceling statement due to statement timeout", 1205, "HY000", "Lock wait timeout exceeded; try restarting transaction"},
	point.Deadlock: {"40P01", "deadlock detected", 1213, "40001", "Deadlock found when trying to get lock; try restarting transaction"},
}

// Rejectable reports whether the latest write is one whole request that executes SQL without
// encryption. A ROLLBACK does not fail while its connection works.
func (n *Namer) Rejectable() bool {
	d := n.live
	if len(d.executed) == 0 || d.inTLS || !d.atStart || d.executes("ROLLBACK") || d.executes("ROLLBACK TO") {
		return false
	}
	s, end := d.sides[client], slices.IndexFunc(d.waiting, func(p pending) bool { return p.last })
	m, _ := d.dialect.(*myDialect)
	return !s.lost && s.skip == 0 && s.carry == nil && end == len(d.waiting)-1 && (m == nil || !m.attributes)
}

func (d *dialog) executes(label string) bool {
	return slices.ContainsFunc(d.executed, func(s Statement) bool { return s.Label == label })
}

// Reject returns the rejection of the latest write, which must be [Namer.Rejectable].
func (n *Namer) Reject(e point.SQLError) *Rejection {
	d, words := n.live, rejections[e]
	const comment = " /* dst: in place of a statement that fails */"
	commits := d.executes("COMMIT") || d.executes("END")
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
	return &Rejection{pgMessage('Q', sql+comment), pgMessage('E', "SERROR\x00VERROR\x00C"+words.pgState+"\x00M"+words.pgText+"\x00"), true}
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
		if kind == 'E' || kind == 'C' {
			return slices.Concat(response, r.message, write[size:])
		}
		response, write = append(response, write[:size]...), write[size:] // such as a notification
	}
	return nil
}
