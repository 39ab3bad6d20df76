package protocol

import (
	"cmp"
	"encoding/binary"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/simnet"
)

const dnsHeader = 12

var dnsLabels = map[int]string{
	1: "DNS A", 2: "DNS NS", 5: "DNS CNAME", 6: "DNS SOA", 12: "DNS PTR", 15: "DNS MX", 16: "DNS TXT", 28: "DNS AAAA",
	33: "DNS SRV",
}

// hasOneQuestion reports whether b starts like the header of a DNS message.
func hasOneQuestion(b []byte) bool { return len(b) >= dnsHeader && hasPrefix(b[4:], "\x00\x01") }

// nameDNS labels b if it is a DNS message.
func nameDNS(b []byte) (l Label, ok bool) {
	const response = 0x80
	if !hasOneQuestion(b) || simnet.DescribeDNS(b) == "" {
		return l, false
	}
	question := pgFields(b[dnsHeader:])
	for n := question.number(1); n > 0; n = question.number(1) {
		question.bytes(n)
	}
	l = Label{Text: cmp.Or(dnsLabels[question.number(2)], "DNS query"), Role: point.Request, Fixed: true}
	if b[2]&response != 0 {
		l.Role = point.Response
	}
	return l, true
}

// dns labels a write of whole DNS messages, each after its size, and reports whether w is one.
func (d *dialog) dns(from sender, w outgoing) bool {
	if !w.isFramed(2+dnsHeader, func(b []byte) int {
		if !hasOneQuestion(b[2:]) {
			return malformed
		}
		return 2 + int(binary.BigEndian.Uint16(b))
	}) {
		return false
	}
	for b := pgFields(w.data); len(b) > 0; {
		l, ok := nameDNS(b.bytes(b.number(2)))
		if !ok {
			return false
		}
		d.add(from, l)
	}
	return true
}
