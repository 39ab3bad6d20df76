package protocol

import (
	"encoding/hex"

	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/event"
)

// The codes that start a PostgreSQL connection in place of a protocol version.
const (
	pgCancelRequest = 1234<<16 | 5678
	pgSSLRequest    = 1234<<16 | 5679
	pgGSSRequest    = 1234<<16 | 5680

	maxPGStartup = 10000
)

// postgres decodes version 3 of the PostgreSQL protocol.
func (c conversation) postgres() bool {
	for known := false; ; known = true {
		b := c.client.rest()
		fields := pgFields(b)
		size, code := fields.number(4), fields.number(4)
		switch {
		case size < 8 || size > min(len(b), maxPGStartup):
			return known
		case code == pgCancelRequest:
			c.client.take(size, Postgres, "CancelRequest", nil).role = event.Cancellation
			return true
		case code == pgSSLRequest && size == 8:
			if c.negotiate("SSL", 'S') {
				c.tls()
				return true
			}
		case code == pgGSSRequest && size == 8:
			if c.negotiate("GSSENC", 'G') {
				return true
			}
		default:
			text, ok := pgStartup(fields[:size-8])
			if !ok || code>>16 != 3 {
				return known
			}
			startup := c.client.take(size, Postgres, text, nil)
			takePGResponses(c.server, takePGRequests(c.client, startup))
			return true
		}
	}
}

// negotiate consumes a request for encryption and its response, and reports whether the server
// accepted.
func (c conversation) negotiate(kind string, yes byte) bool {
	request := c.client.take(8, Postgres, kind+"Request", nil)
	request.awaits = true
	switch b := c.server.rest(); {
	case len(b) == 0:
	case b[0] == yes:
		c.server.take(1, Postgres, kind+" accepted", request)
		return true
	case b[0] == 'N':
		c.server.take(1, Postgres, kind+" not supported", request)
	}
	return false
}

// pgStartup names a startup message, which is valid only if it has a user.
func pgStartup(fields pgFields) (text string, ok bool) {
	parameters := map[string]string{}
	for name := fields.text(); name != ""; name = fields.text() {
		parameters[name] = fields.text()
	}
	user, ok := parameters["user"]
	text = "startup user=" + user
	if database := parameters["database"]; database != "" {
		text += " database=" + database
	}
	return text, ok
}

// parsePG parses the message at the start of b. The size is 0 if it is incomplete or malformed.
func parsePG(from sender, b []byte) (kind byte, fields pgFields, size int) {
	if len(b) < pgHeader {
		return 0, nil, 0
	}
	if size = pgSize(from, b); size == malformed || size > len(b) {
		return 0, nil, 0
	}
	return b[0], b[pgHeader:size], size
}

// pgFields is the unread content of a message. Fields beyond its end read as empty.
type pgFields []byte

func (f *pgFields) bytes(n int) []byte { return (*dbwire.Fields)(f).Bytes(n) }

// number reads an integer of size bytes. One of four bytes is signed.
func (f *pgFields) number(size int) int {
	var n int32
	for _, c := range f.bytes(size) {
		n = n<<8 | int32(c)
	}
	return int(n)
}

func (f *pgFields) text() string { return string(prefix((*dbwire.Fields)(f).Text(), maxScan)) }

// formats reads a list of format codes.
func (f *pgFields) formats() pgFormats { return f.bytes(2 * f.number(2)) }

// pgFormats holds 16-bit format codes: none if all values are text, one for all values, or one for
// each.
type pgFormats []byte

func (f pgFormats) binary(i int) bool { return len(f) > 0 && f[min(2*i+1, len(f)-1)] != 0 }

// values reads a list of parameters or columns, and formats it. Binary values are shown in
// hexadecimal, because their types are not tracked.
func (f *pgFields) values(formats pgFormats) (shown string, values []event.Value) {
	const maxHex = 16
	var texts []string
	for i, count := 0, f.number(2); i < count && len(*f) > 0; i++ {
		size := f.number(4)
		b := f.bytes(max(size, 0))
		v := event.Value{Format: event.Textual, Text: string(prefix(b, maxText))}
		if size < 0 {
			v.Format = event.Null
		} else if formats.binary(i) {
			v = event.Value{Format: event.Binary, Text: hex.EncodeToString(prefix(b, maxText))}
		}
		switch values = append(values, v); {
		case i > maxValues:
		case v.Format == event.Null:
			texts = append(texts, "NULL")
		case v.Format == event.Binary && size <= maxHex:
			texts = append(texts, "0x"+v.Text)
		default:
			texts = append(texts, quote(b))
		}
	}
	return joinValues(texts), values
}
