package protocol

import (
	"bytes"
	"compress/flate"
	"io"
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/base/dbwire"
)

// The capabilities that change the format of MySQL packets, beyond those in package dbwire.
// MariaDB's own are above bit 31.
const (
	myNotMariaDB       = 1 << 0
	myZlib             = 1 << 5
	myLongCredentials  = 1 << 21
	myDeprecateEOF     = 1 << 24
	myOptionalMetadata = 1 << 25
	myZstd             = 1 << 26
	myQueryAttributes  = 1 << 27
	myCacheMetadata    = 1 << 36
)

// The first bytes of a server's packets.
const (
	myOK        = 0x00
	myLocalFile = 0xfb
	myEOF       = 0xfe
	myError     = 0xff
)

// A myPacket is a packet of the MySQL protocol. The zero value is no packet.
type myPacket struct {
	dbwire.Fields      // may be only the start of the payload
	size          int  // with the header
	sequence      byte // 0 at the start of a command
	whole         bool
}

// nextMyPacket returns the next packet of s without consuming it. A payload that is split over
// several packets is larger than maxStreamBytes, so only the start of its first packet is ever seen.
func nextMyPacket(s *stream) myPacket { return parseMyPacket(s.rest()) }

// parseMyPacket returns the packet at the start of b.
func parseMyPacket(b dbwire.Fields) myPacket {
	if len(b) < dbwire.MySQLHeader {
		return myPacket{}
	}
	size, sequence := b.Header()
	whole := size <= len(b)
	return myPacket{b.Bytes(size), dbwire.MySQLHeader + size, sequence, whole}
}

// is reports whether the payload starts with a byte.
func (p myPacket) is(first byte) bool { return len(p.Fields) > 0 && p.Fields[0] == first }

// text reads a string that ends with a zero byte.
func (p *myPacket) text() string { return string(prefix(p.Text(), maxScan)) }

// A myConn decodes a connection to MySQL or MariaDB. The meaning of a packet depends on what the
// other side has sent, so it takes each command together with its response.
type myConn struct {
	conversation
	capabilities uint64 // of the server, and after the login those of both sides
	statements   map[uint32]*myStatement
	status       uint64 // the server's latest flags
	deaf         bool   // a response is missing or unreadable, so later ones cannot be paired
}

var myVersion = regexp.MustCompile(`^\d+\.\d[ -~]*$`)

// mysql decodes the protocol of MySQL 4.1 and later, in which the server speaks first.
func (c conversation) mysql() bool {
	const protocolVersion = 10
	p := nextMyPacket(c.server)
	if !p.whole || p.sequence != 0 {
		return false
	}
	m := &myConn{conversation: c, statements: map[uint32]*myStatement{}}
	if p.is(myError) { // such as "Too many connections"
		if len(p.Fields) < 8 || p.size != c.server.size() || !isText(string(p.Fields[3:])) {
			return false
		}
		m.takeError(nil, myRequest{})
		return true
	}
	if p.Number(1) != protocolVersion {
		return false
	}
	version := p.text()
	if p.Bytes(4 + 8 + 1); !myVersion.MatchString(version) || len(p.Fields) < 18 { // ID, salt, filler
		return false
	}
	m.capabilities = p.Number(2)
	p.Bytes(1 + 2) // character set, status
	m.capabilities |= p.Number(2) << 16
	if p.Bytes(1 + 6); !m.has(myNotMariaDB) { // size of the salt, filler
		m.capabilities |= p.Number(4) << 32
	}
	// Before version 11, MariaDB adds a prefix for old replicas.
	c.server.take(p.size, MySQL, "handshake "+strings.TrimPrefix(version, "5.5.5-"), nil)

	if p := nextMyPacket(c.client); p.whole && len(p.Fields) == dbwire.MySQLLoginStart && p.Number(4)&dbwire.SSL != 0 {
		c.client.take(p.size, MySQL, "SSLRequest", nil)
		c.tlsAround(func(inner conversation) {
			m.conversation = inner
			m.login()
			inner.takeRest(false)
		})
	} else {
		m.login()
	}
	return true
}

func (m *myConn) has(capability uint64) bool { return m.capabilities&capability != 0 }

// login consumes all that follows the handshake.
func (m *myConn) login() {
	p := nextMyPacket(m.client)
	start := dbwire.Fields(p.Bytes(dbwire.MySQLLoginStart))
	capabilities := start.Number(4)
	if !p.whole || len(p.Fields) == 0 || capabilities&dbwire.Protocol41 == 0 {
		m.takeNotices()
		return
	}
	start.Bytes(4 + 1 + 19) // maximum packet size, character set, filler
	m.capabilities &= capabilities | start.Number(4)<<32
	text := "login user=" + p.text()
	if capabilities&myLongCredentials != 0 {
		p.Counted()
	} else {
		p.Bytes(int(p.Number(1)))
	}
	if database := p.text(); m.has(dbwire.WithDatabase) && database != "" {
		text += " database=" + database
	}
	m.authenticate(m.client.take(p.size, MySQL, text, nil), p.sequence)
	if !m.has(myZlib | myZstd) {
		m.takeCommands()
		return
	}
	client, server := inflateMy(m.client), inflateMy(m.server)
	m.client, m.server = &client.stream, &server.stream
	m.takeCommands()
	m.takeRest(false)
	if server.partial {
		client.awaitNothing()
	}
	for _, t := range [...]*tunnel{client, server} {
		t.export()
		for _, u := range t.units {
			u.size = min(u.size, u.end()-u.start())
		}
	}
}

// authenticate consumes the exchange that a login or a change of user starts. Authentication
// plugins have their own formats, so packets are paired by their sequence numbers.
func (m *myConn) authenticate(request *unit, sequence byte) {
	const fastAuthSuccess = "\x01\x03" // of caching_sha2_password; an OK packet follows
	request.awaits = true
	var u *unit
	for !m.deaf {
		p := nextMyPacket(m.server)
		if q := nextMyPacket(m.client); q.whole && q.sequence == sequence+1 && q.sequence != 0 {
			request, u, sequence = m.client.take(q.size, MySQL, "credentials "+hidden, nil), nil, q.sequence
			request.awaits = true
			continue
		}
		switch sequence++; {
		case !p.whole:
			m.deaf = true
		case p.is(myError):
			m.takeError(nil, myRequest{unit: request})
			return
		case p.is(myOK):
			m.readOK(p.Fields)
			u = m.server.join(u, p.size, MySQL, "authenticated", request)
			u.session = m.session()
			return
		case string(p.Fields) == fastAuthSuccess:
			u = m.server.take(p.size, MySQL, "authenticated", request)
		case p.is(myEOF):
			p.Bytes(1)
			m.server.take(p.size, MySQL, "authentication switch to "+p.text(), request)
		default:
			m.server.take(p.size, MySQL, "authentication request", request)
		}
	}
}

// inflateMy consumes the frames of the compressed protocol, up to the first that it cannot read,
// such as one in the zstd format.
func inflateMy(s *stream) *tunnel {
	const frameHeader, zlibHeader, deflate = 7, 2, 8
	t := &tunnel{stream: stream{room: s.room}, outer: s}
	for b := dbwire.Fields(s.rest()); len(b) > frameHeader; b = s.rest() {
		size, _, plainSize := int(b.Number(3)), b.Number(1), int(b.Number(3))
		data := b.Bytes(size)
		if size == 0 || len(data) < size || len(t.data)+plainSize > maxStreamBytes {
			break
		}
		if plainSize > 0 { // small frames are not compressed
			if size < zlibHeader || data[0]&0x0f != deflate {
				break
			}
			plain, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(data[zlibHeader:])), int64(plainSize)))
			if data = plain; err != nil || len(plain) != plainSize {
				break
			}
		}
		t.add(data, frameHeader+size, false)
	}
	t.partial = s.pos < s.size()
	return t
}
