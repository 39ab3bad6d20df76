package protocol

import (
	"encoding/binary"

	"github.com/dstkit/dst/simnet"
)

// Datagram names the payload of a UDP packet: by the port's Describe function, as a DNS message,
// or by its readable parts.
func Datagram(p simnet.PacketEvent) string {
	if p.Text != "" {
		return p.Text
	}
	if text := simnet.DescribeDNS(p.Payload); text != "" {
		return text
	}
	return Printable(p.Payload)
}

// dns decodes DNS over TCP (RFC 7766), where responses may come in any order.
func (c conversation) dns() bool {
	queries := map[uint16][]*unit{} // unanswered, by ID
	for u, id := takeDNS(c.client); u != nil; u, id = takeDNS(c.client) {
		u.awaits = true
		queries[id] = append(queries[id], u)
	}
	if len(queries) == 0 {
		return false
	}
	for u, id := takeDNS(c.server); u != nil; u, id = takeDNS(c.server) {
		if waiting := queries[id]; len(waiting) > 0 {
			u.request, queries[id] = waiting[0], waiting[1:]
		}
	}
	return true
}

// takeDNS consumes a DNS message, if one is next.
func takeDNS(s *stream) (u *unit, id uint16) {
	b := s.rest()
	if len(b) < 2 {
		return nil, 0
	}
	size := 2 + int(binary.BigEndian.Uint16(b))
	if size > len(b) {
		return nil, 0
	}
	text := simnet.DescribeDNS(b[2:size])
	if text == "" {
		return nil, 0
	}
	return s.take(size, DNS, text, nil), binary.BigEndian.Uint16(b[2:])
}
