package protocol

import (
	"encoding/binary"

	"github.com/dstkit/dst/internal/base/dbwire"
)

// A myDialect labels the protocol of MySQL and MariaDB. A client waits for each response before it
// sends the next command, so the server's packets need no decoding.
type myDialect struct {
	statements map[uint32]Statement // the prepared ones, by ID
	preparing  Statement            // the one whose ID the server sends next, or zero
	encrypted  []byte               // the end of the TLS record with that ID, if it was unreadable
	loggingIn  bool                 // the client's next packet is its login
	inCommands bool                 // authentication is over
	wraps      bool                 // the client's next packet has sequence number 0, but is no command
	compressed bool
	attributes bool // a query may have to start with its attributes

	latest, previous byte // the client's last two commands
}

// myPacketSize returns the size of a packet with its header.
func myPacketSize(header dbwire.Fields) int { return dbwire.MySQLHeader + int(header.Number(3)) }

// isMyGreeting reports whether b starts like a handshake packet: with protocol 10 and a version.
func isMyGreeting(b []byte) bool {
	if len(b) < dbwire.MySQLHeader+4 || !hasPrefix(b[2:], "\x00\x00\x0a") {
		return false
	}
	n := span(b[dbwire.MySQLHeader+1:], isDigit)
	return n > 0 && hasPrefix(b[dbwire.MySQLHeader+1+n:], ".")
}

func startsMySQL(from sender, w outgoing) bool {
	b := w.data
	if len(b) <= dbwire.MySQLHeader || myPacketSize(b) != w.size || b[3] != 0 {
		return false
	}
	switch command, fields := b[dbwire.MySQLHeader], b[dbwire.MySQLHeader+1:]; {
	case from == server:
		return isMyGreeting(b)
	case command == comQuery, command == comPrepare:
		return isCommonStatement(mySQLText(fields))
	default:
		return command == comExecute && len(fields) >= 9 && hasPrefix(fields[5:], "\x01\x00\x00\x00") // iterations
	}
}

func (m *myDialect) resumes(from sender, w outgoing) bool {
	if from == server {
		return true
	}
	*m = myDialect{inCommands: true}
	return w.isFramed(dbwire.MySQLHeader+1, func(b []byte) int {
		if b[3] != 0 || myCommandNames[b[dbwire.MySQLHeader]] == "" {
			return 0
		}
		return myPacketSize(b)
	})
}

// mySQLText skips the attributes that may precede a query. They start with their number and a 1,
// which no statement does.
func mySQLText(f dbwire.Fields) []byte {
	if len(f) >= 2 && f[1] == 1 {
		if count, _ := myLength(&f), myLength(&f); count > 0 {
			myParameters(&f, new(myStatement), count, true)
		}
	}
	return f
}

func (m *myDialect) next(d *dialog, from sender, b []byte) int {
	if from == server {
		m.response(d, b)
		return restOfWrite
	}
	if len(b) < dbwire.MySQLHeader {
		return needMore
	}
	size, sequence := myPacketSize(b), b[3]
	if len(b) < min(size, dbwire.MySQLHeader+5) {
		return needMore
	}
	f := dbwire.Fields(prefix(b, size)[dbwire.MySQLHeader:])
	switch {
	case sequence != 0 && m.loggingIn:
		capabilities := f.Number(4)
		if d.offersTLS = size == dbwire.MySQLHeader+dbwire.MySQLLoginStart && capabilities&dbwire.SSL != 0; d.offersTLS {
			d.own(client, "SSLRequest")
			break
		}
		m.loggingIn, m.compressed, m.attributes = false, capabilities&(myZlib|myZstd) != 0, capabilities&myQueryAttributes != 0
		d.request("login", true, true)
	case sequence != 0 && !m.inCommands:
		d.request("credentials", true, true)
	case sequence != 0 || len(f) == 0 || m.wraps: // a local file, or the rest of a large packet
		m.wraps = sequence == 255 && len(f) > 0
		d.more(client)
	case m.compressed:
		d.dialect, d.opaque = nil, true
		d.own(client, sizeClass(d.size))
		return restOfWrite
	default:
		return m.command(d, b, size)
	}
	return size
}

// command labels the packet of size bytes that starts in b.
func (m *myDialect) command(d *dialog, b []byte, size int) int {
	command, f := b[dbwire.MySQLHeader], dbwire.Fields(b[dbwire.MySQLHeader+1:])
	text := myCommandNames[command]
	m.inCommands, m.latest, m.previous = command != comChangeUser, command, m.latest
	switch command {
	case comQuery, comPrepare:
		head, ok := statementHead(b, size)
		if !ok {
			return needMore
		}
		s := d.statement(mySQLText(head[min(len(head), dbwire.MySQLHeader+1):]))
		if command == comQuery {
			text = d.execute(s)
			break
		}
		m.remember(myLatestStatement, s)
		if d.stale || len(d.waiting) == 0 { // otherwise, another response comes first
			m.preparing = s
		}
		text = d.preparation(s.Label)
	case comExecute, comBulkExecute:
		text = d.execute(m.statements[uint32(f.Number(4))])
	case comCloseStatement:
		delete(m.statements, uint32(f.Number(4)))
		fallthrough
	case comQuit, comSendLongData, comSemisyncAck:
		d.own(client, text)
		return size
	}
	if text == "" {
		return malformed
	}
	d.request(text, true, true)
	return size
}

func (m *myDialect) remember(id uint32, s Statement) {
	if m.statements == nil || len(m.statements) >= maxWaiting {
		m.statements = map[uint32]Statement{}
	}
	m.statements[id] = s
}

// readID stores the statement that is being prepared, if any, given the start of the response.
func (m *myDialect) readID(b []byte) {
	if m.preparing.Label != "" && len(b) >= dbwire.MySQLHeader+5 && b[3] == 1 && b[dbwire.MySQLHeader] == myOK {
		m.remember(binary.LittleEndian.Uint32(b[dbwire.MySQLHeader+1:]), m.preparing)
	}
	m.preparing, m.encrypted = Statement{}, m.encrypted[:0]
}

// observeRecord finds a statement's ID in the TLS record of an installed server. Its plaintext is
// unknown when it is sent, but the client has decrypted it by the time of its next command.
func (m *myDialect) observeRecord(from sender, record []byte, plaintexts *Plaintexts) {
	switch {
	case m.preparing.Label == "":
	case from == server && len(m.encrypted) == 0:
		m.encrypted = append(m.encrypted, record[max(len(record)-len(recordID{}), 0):]...)
	case from == client && len(m.encrypted) > 0:
		p, _ := plaintexts.find(m.encrypted)
		m.readID(p.data)
	}
}

// response labels a server's write, which starts with b.
func (m *myDialect) response(d *dialog, b []byte) {
	switch m.readID(b); {
	case d.respondToAll():
	case isMyGreeting(b):
		m.loggingIn = true
		d.own(server, "handshake")
	default:
		d.own(server, "MySQL packet")
	}
}
