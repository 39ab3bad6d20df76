package protocol

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// The status flags of a MySQL server.
const (
	myInTransaction = 0x01
	myAutocommit    = 0x02
	myMoreResults   = 0x08
	myCursorExists  = 0x40
)

// The error codes that the decoder acts on.
const (
	myRecordChanged = 1020 // under MariaDB's innodb_snapshot_isolation
	mySyntaxError   = 1064
	myLockTableFull = 1206
	myDeadlock      = 1213
	myProgress      = 0xffff // MariaDB's report on a slow statement, which is not an error
)

// response returns the server's next packet, or none if it cannot be paired with a request.
func (m *myConn) response() myPacket {
	p := nextMyPacket(m.server)
	for !m.deaf && p.whole && p.is(myError) && myErrorCode(p.Fields) == myProgress {
		m.server.take(p.size, MySQL, "progress", nil)
		p = nextMyPacket(m.server)
	}
	if m.deaf = m.deaf || !p.whole || len(p.Fields) == 0; m.deaf {
		return myPacket{}
	}
	return p
}

func (m *myConn) session() *event.Session {
	s := &event.Session{Transaction: event.Idle, Autocommit: m.status&myAutocommit != 0}
	if m.status&myInTransaction != 0 {
		s.Transaction = event.InTransaction
	}
	return s
}

// takeResults consumes a unit for each result of a request. A query with several statements, or a
// call of a procedure, has several.
func (m *myConn) takeResults(r myRequest) {
	var rows uint64
	for p := m.response(); p.whole; p = m.response() {
		var u *unit
		var n uint64
		switch {
		case p.is(myError):
			m.takeError(nil, r)
			return
		case p.is(myLocalFile):
			m.server.take(p.size, MySQL, "request for the file "+string(prefix(p.Fields[1:], maxScan)), r.unit)
			m.takeLocalFile()
			continue
		case p.is(myOK), p.is(myEOF):
			u = m.server.take(p.size, MySQL, "", r.unit)
			u.text, n = m.readOK(p.Fields)
		default:
			if u, n = m.takeResultSet(p, r); m.deaf || u.role == event.Rejection {
				return
			}
		}
		rows += n
		u.session = m.session()
		if u.session.NoRows = rows == 0; m.status&myMoreResults == 0 {
			return
		}
	}
}

// readOK reads an OK or EOF packet. It returns its name, and how many rows the statement found.
func (m *myConn) readOK(f dbwire.Fields) (name string, rows uint64) {
	if f.Number(1) == myEOF && !m.has(myDeprecateEOF) {
		_, m.status = f.Number(2), f.Number(2) // the first is the number of warnings
		return "OK", 0
	}
	affected, id := f.Variable(), f.Variable()
	m.status, _ = f.Number(2), f.Number(2)
	// An UPDATE that stores the values that a row already has does not count it as affected.
	var matched uint64
	_, err := fmt.Sscanf(string(f.Counted()), "Rows matched: %d", &matched)
	switch name = "OK"; {
	case err == nil && matched != affected:
		name += fmt.Sprintf(", %s matched, %d changed", countRows(matched), affected)
	case err == nil || affected > 0:
		name += ", " + countRows(affected) + " affected"
	}
	if id != 0 {
		name += fmt.Sprint(", insert ID ", id)
	}
	return name, max(affected, matched)
}

func countRows(n uint64) string { return text.Count(int(n), "row") }

func myErrorCode(f dbwire.Fields) uint64 {
	f.Bytes(1)
	return f.Number(2)
}

// takeError consumes an ERR packet, as the end of u if that is not nil.
func (m *myConn) takeError(u *unit, r myRequest) *unit {
	p := nextMyPacket(m.server)
	code := myErrorCode(p.Bytes(3))
	name := fmt.Sprint("ERROR ", code)
	if p.is('#') {
		name += " (" + string(p.Bytes(6)[1:]) + ")"
	}
	message := p.text()
	switch code {
	case mySyntaxError: // it quotes the statement from any point
		if r.myStatement == nil || !r.public {
			message, _, _ = strings.Cut(message, "'")
		}
	case myDeadlock, myLockTableFull, myRecordChanged: // other errors undo only their statement
		m.status &^= myInTransaction
	}
	u = m.server.join(u, p.size, MySQL, "", r.unit)
	// This server's "(using password: YES)" is not followed by a password.
	if u.text = name + ": " + message; !strings.Contains(message, "(using password: ") {
		u.text = redact(u.text)
	}
	u.role, u.session = event.Rejection, m.session()
	return u
}

// takeNotices consumes the errors that a server sends unasked before it closes the connection.
func (m *myConn) takeNotices() {
	for m.response().is(myError) {
		m.takeError(nil, myRequest{})
	}
}

// takeLocalFile consumes the data of LOAD DATA LOCAL, which ends with an empty packet.
func (m *myConn) takeLocalFile() {
	var u *unit
	for p := nextMyPacket(m.client); p.whole; p = nextMyPacket(m.client) {
		if u = m.client.join(u, p.size, MySQL, "file data", nil); len(p.Fields) == 0 {
			return
		}
	}
}

// takeResultSet consumes a result set that starts with p, and returns its last unit.
func (m *myConn) takeResultSet(p myPacket, r myRequest) (u *unit, rows uint64) {
	u = m.server.take(p.size, MySQL, "rows", r.unit)
	count := myLength(&p.Fields)
	if !m.has(myCacheMetadata|myOptionalMetadata) || p.Number(1) != 0 {
		u, r.columns = m.takeDefinitions(u, count)
	}
	if u = m.takeSeparator(u); !m.has(myDeprecateEOF) && m.status&myCursorExists != 0 {
		u.text = "cursor opened"
		return u, 0
	}
	return m.takeRows(u, r)
}

// takeDefinitions consumes the definitions of columns or parameters, as a part of u.
func (m *myConn) takeDefinitions(u *unit, count int) (*unit, []myType) {
	var types []myType
	for range count {
		p := m.response()
		if !p.whole || p.is(myError) {
			break
		}
		u = m.server.join(u, p.size, MySQL, u.text, u.request)
		types = append(types, myColumnType(p.Fields))
	}
	return u, types
}

// takeSeparator consumes the EOF packet after definitions, if the connection has such packets.
func (m *myConn) takeSeparator(u *unit) *unit {
	if m.has(myDeprecateEOF) {
		return u
	}
	p := m.response()
	if !p.is(myEOF) {
		return u
	}
	m.readOK(p.Fields)
	return m.server.join(u, p.size, MySQL, u.text, u.request)
}

// takeRows consumes rows and the packet that ends them, as a part of u if that is not nil.
func (m *myConn) takeRows(u *unit, r myRequest) (_ *unit, rows uint64) {
	for p := m.response(); p.whole; p = m.response() {
		if p.is(myError) {
			return m.takeError(u, r), rows
		}
		u = m.server.join(u, p.size, MySQL, "rows", r.unit)
		if p.is(myEOF) {
			m.readOK(p.Fields)
			u.text = countRows(rows)
			break
		}
		if rows++; rows == 1 && r.public {
			u.body = myRow(p.Fields, r.columns, r.binary)
		}
	}
	return u, rows
}

// takePrepared consumes the response to a request to prepare a statement.
func (m *myConn) takePrepared(r myRequest) {
	m.statements[myLatestStatement] = r.myStatement
	p := m.response()
	if p.is(myError) {
		m.takeError(nil, r)
		return
	}
	if m.deaf = !p.is(myOK); m.deaf {
		return
	}
	u := m.server.take(p.size, MySQL, "prepared", r.unit)
	_, id, columns, parameters := p.Number(1), uint32(p.Number(4)), int(p.Number(2)), int(p.Number(2))
	m.statements[id], r.parameters = r.myStatement, parameters
	p.Bytes(1 + 2) // filler, warnings
	if m.has(myOptionalMetadata) && p.Number(1) == 0 {
		return
	}
	for _, count := range [...]int{parameters, columns} {
		if r.columns = nil; count > 0 {
			u, r.columns = m.takeDefinitions(u, count)
			u = m.takeSeparator(u)
		}
	}
}

// takeBinlog consumes the events that a replica has requested. A unit ends with a commit.
func (m *myConn) takeBinlog(request *unit) {
	const commit, heartbeat, heartbeatV2 = 16, 27, 41
	var u *unit
	for p := m.response(); p.whole; p, request = m.response(), nil {
		if !p.is(myOK) {
			m.takeResults(myRequest{unit: request, myStatement: new(myStatement)})
			return
		}
		switch myBinlogEventType(p.Fields[1:]) {
		case heartbeat, heartbeatV2:
			m.server.take(p.size, MySQL, "binlog heartbeat", request)
			u = nil
		case commit:
			m.server.join(u, p.size, MySQL, "", request).text = "binlog transaction"
			u = nil
		default:
			u = m.server.join(u, p.size, MySQL, "binlog events", request)
		}
	}
}

// myBinlogEventType returns the type of an event. Semisynchronous replication puts two bytes before
// the header, which shows in the size that the header states.
func myBinlogEventType(f dbwire.Fields) uint64 {
	for range 2 {
		header := f
		_, kind, _, size := header.Number(4), header.Number(1), header.Number(4), header.Number(4)
		if size == uint64(len(f)) {
			return kind
		}
		f.Bytes(2)
	}
	return 0
}
