package simnet

import (
	"cmp"
	"fmt"
	"strings"
)

var rcodeNames = [...]string{"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"}

// DescribeDNS returns the name that reports use for a DNS message, such as "DNS query A
// db.internal". It returns "" unless payload is a well-formed standard query or response with one
// question.
func DescribeDNS(payload []byte) string {
	m, err := unpackMessage(payload)
	if err != nil || m.flags&dnsOpcode != 0 || len(m.questions) != 1 {
		return ""
	}
	const unicastResponse = 1 << 15 // multicast DNS keeps this flag in the class
	q := m.questions[0]
	if class := q.class &^ unicastResponse; q.typ == 0 || class != classIN && class != classANY {
		return ""
	}
	question := q.typ.String() + " " + cmp.Or(strings.TrimSuffix(q.name.String(), "."), ".")
	if m.flags&dnsResponse == 0 {
		return "DNS query " + question
	}
	return "DNS response " + m.result() + " for " + question
}

// result summarizes a response: its error code, its first address or its number of records.
func (m *dnsMessage) result() string {
	code := int(m.flags & 0xf)
	for _, r := range m.additional {
		if r.typ == typeOPT {
			code |= int(r.ttl>>24) << 4 // RFC 6891, section 6.1.3
		}
	}
	switch {
	case code >= len(rcodeNames):
		return fmt.Sprintf("RCODE%d", code)
	case code != rcodeOK:
		return rcodeNames[code]
	case m.flags&dnsTruncatedFlag != 0:
		return "truncated"
	case len(m.answers) == 0:
		return "with no records"
	}
	r := m.answers[0]
	address := r.typ == typeA && len(r.data) == 4 || r.typ == typeAAAA && len(r.data) == 16
	switch {
	case address && len(m.answers) == 1:
		return r.text()
	case address:
		return fmt.Sprintf("%s and %d more", r.text(), len(m.answers)-1)
	case len(m.answers) == 1:
		return "with 1 record"
	}
	return fmt.Sprintf("with %d records", len(m.answers))
}
