package protocol

import (
	"fmt"

	"github.com/dstkit/dst/internal/base/dbwire"
)

// A Result is what one write of an SQL server says about a request.
type Result struct {
	Error    string // or ""
	Deadlock bool

	// SecondRow is the offset of the second row. It is 0 if there is none, or if the response goes on
	// in another write.
	SecondRow int
}

// PostgresResult reads a write of PostgreSQL.
func PostgresResult(write []byte) (r Result) {
	var rows []int
	var last byte
	for at := 0; ; {
		kind, fields, size := parsePG(server, write[at:])
		if size == 0 {
			break
		} else if kind == 'D' {
			rows = append(rows, at)
		} else if kind == 'E' {
			r.Error, r.Deadlock = pgError(fields), pgErrorFields(fields)['C'] == pgDeadlock
		}
		at, last = at+size, kind
	}
	if len(rows) > 1 && last == 'Z' {
		r.SecondRow = rows[1]
	}
	return r
}

// MySQLResult reads a write of MySQL or MariaDB.
func MySQLResult(write []byte) (r Result) {
	const column = "\x03def" // starts the definition of one
	var rows []int
	ended := false
	for at := 0; at+dbwire.MySQLHeader < len(write); {
		p := parseMyPacket(write[at:])
		if !p.whole || len(p.Fields) == 0 {
			return r
		}
		switch ended = p.is(myEOF); {
		case p.is(myError):
			code := myErrorCode(p.Bytes(len("\xff12#HY000")))
			return Result{Error: redact(fmt.Sprintf("ERROR %d: %s", code, []byte(p.Fields))), Deadlock: code == myDeadlock}
		case at > 0 && !ended && !hasPrefix(p.Fields, column): // the first packet counts the columns
			rows = append(rows, at)
		}
		at += p.size
	}
	if len(rows) > 1 && ended {
		r.SecondRow = rows[1]
	}
	return r
}
