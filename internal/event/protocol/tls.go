package protocol

import (
	"cmp"
	"encoding/binary"
	"strconv"
)

// The record layer of TLS (RFC 8446, section 5).
const (
	recordHeader = 5

	recordChangeCipher = 20
	recordAlert        = 21
	recordHandshake    = 22
	recordData         = 23

	clientHello   = 1
	serverHello   = 2
	sessionTicket = 4
)

var alertNames = map[byte]string{
	0: "close_notify", 10: "unexpected_message", 20: "bad_record_mac", 40: "handshake_failure",
	42: "bad_certificate", 45: "certificate_expired", 48: "unknown_ca", 70: "protocol_version",
	80: "internal_error", 112: "unrecognized_name", 116: "certificate_required",
	120: "no_application_protocol",
}

// A tunnel is the application data in one direction of a TLS or compressed connection.
type tunnel struct {
	stream
	outer   *stream
	records []extent // in outer, one for each write of stream
	partial bool     // later application data is unknown
}

// tls decodes TLS records, and then the conversation inside them.
func (c conversation) tls() bool { return c.tlsAround(conversation.decode) }

// tlsAround is like tls, for a protocol that has started outside the tunnel.
func (c conversation) tlsAround(decode func(conversation)) bool {
	b := c.client.rest()
	if recordSize(b) <= recordHeader || b[0] != recordHandshake || b[recordHeader] != clientHello {
		return false
	}
	client, server := c.takeRecords(c.client), c.takeRecords(c.server)
	decode(conversation{&client.stream, &server.stream, c.plaintexts, c.s3})
	if server.partial {
		client.awaitNothing()
	}
	client.export()
	server.export()
	return true
}

// recordSize returns the size of the complete record at the start of b, or 0.
func recordSize(b []byte) int {
	if len(b) < recordHeader || b[0] < recordChangeCipher || b[0] > recordData || b[1] != 3 || b[2] > 4 {
		return 0
	}
	if size := recordHeader + int(binary.BigEndian.Uint16(b[3:])); size <= len(b) {
		return size
	}
	return 0
}

// takeRecords consumes the records of s. Those that are not known application data become units,
// one for each write.
func (c conversation) takeRecords(s *stream) *tunnel {
	t := &tunnel{stream: stream{room: s.room}, outer: s}
	var last *unit
	for size := recordSize(s.rest()); size > 0; size = recordSize(s.rest()) {
		record, w := s.rest()[:size], s.writeAt(s.pos)
		p, known := plaintext{}, false
		if size >= recordHeader+len(recordID{}) {
			p, known = c.plaintexts[recordID(record[size-len(recordID{}):])]
		}
		if !known {
			p = plaintext{contentType: record[0], data: record[recordHeader:]}
			t.partial = t.partial || p.contentType == recordData
		}
		switch {
		case p.contentType == recordData && !t.partial:
			t.add(p.data, size, p.more)
		case last != nil && p.contentType != recordAlert && s.writeAt(last.end()-1) == w:
			s.extend(last, size)
		default:
			last = s.take(size, TLS, "TLS "+p.name(known || last == nil), nil)
		}
	}
	t.partial = t.partial || s.pos < s.size()
	return t
}

// add consumes a record of size bytes from the outer stream, whose content is data.
func (t *tunnel) add(data []byte, size int, more bool) {
	s := t.outer
	if w := s.writeAt(s.pos); len(data) > 0 {
		t.data = append(t.data, data...)
		t.writes = append(t.writes, write{len(t.data), w.time, w.order, more})
		t.records = append(t.records, extent{s.pos, s.pos + size})
	}
	s.pos += size
}

// name describes a record. Unless readable is set, its data may be encrypted.
func (p plaintext) name(readable bool) string {
	switch {
	case p.contentType == recordData:
		return "encrypted data"
	case p.contentType == recordAlert && len(p.data) == 2:
		return "alert " + cmp.Or(alertNames[p.data[1]], strconv.Itoa(int(p.data[1])))
	case p.contentType == recordAlert:
		return "alert"
	case p.contentType != recordHandshake || !readable || len(p.data) == 0:
	case p.data[0] == clientHello:
		return "ClientHello"
	case p.data[0] == serverHello:
		return "ServerHello"
	case p.data[0] == sessionTicket:
		return "session ticket"
	}
	return "handshake"
}

// export moves the units to the outer stream. Each grows to whole records, since a receiver
// cannot read a part of one.
func (t *tunnel) export() {
	recordAt := func(offset int) extent { return t.records[len(t.writes)-len(t.writesFrom(offset))] }
	for _, u := range t.units {
		u.plaintext = t.content(u)
		for i, part := range u.parts {
			u.parts[i] = extent{recordAt(part.start).start, recordAt(part.end - 1).end}
		}
		u.incomplete = u.incomplete && !t.partial
	}
	t.outer.units = append(t.outer.units, t.units...)
}
