package protocol

import (
	"encoding/binary"

	"github.com/dstkit/dst/internal/fault/point"
)

const tlsHandshake = "TLS handshake"

// A tlsDialect labels TLS records, and passes their plaintext on.
type tlsDialect struct{}

// declaredRecordSize returns the size of a record with its header, or malformed.
func declaredRecordSize(header []byte) int {
	const maxRecord = 1<<14 + 2048
	size := int(binary.BigEndian.Uint16(header[3:]))
	if header[0] < recordChangeCipher || header[0] > recordData || header[1] != 3 || header[2]-1 > 3 || size == 0 || size > maxRecord {
		return malformed
	}
	return recordHeader + size
}

// startsTLS reports whether w is a ClientHello.
func startsTLS(w outgoing) bool {
	b := w.data
	return len(b) > recordHeader && b[0] == recordHandshake && b[recordHeader] == clientHello && w.isFramed(recordHeader, declaredRecordSize)
}

func (tlsDialect) resumes(_ sender, w outgoing) bool {
	return w.isFramed(recordHeader, declaredRecordSize)
}

func (tlsDialect) next(d *dialog, from sender, b []byte) int {
	if len(b) < recordHeader {
		return needMore
	}
	size := declaredRecordSize(b)
	if size == malformed {
		return malformed
	}
	if size > len(b) {
		return needMore
	}
	if m, ok := d.dialect.(*myDialect); ok {
		m.observeRecord(from, b[recordHeader:size], d.plaintexts)
	}
	p, known := d.plaintexts.find(b[recordHeader:size])
	if !known {
		p.contentType = b[0]
	}
	switch {
	case p.contentType == recordAlert:
	case p.contentType != recordData:
		l, latest := Label{Text: tlsHandshake, Role: point.Request, Fixed: true}, d.latest[from]
		if from == server {
			l.Role = point.Response
		}
		d.add(from, l)
		d.latest[from] = latest // a key update may interrupt a message
	case known && len(p.data) > 0:
		d.content(from, outgoing{len(p.data), p.data})
	case !known && (len(d.labels) == 0 || d.labels[0].Text != tlsHandshake): // TLS 1.3 encrypts most of its handshake
		d.unreadable(from)
	}
	return size
}
