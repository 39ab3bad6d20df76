// Package dbwire reads and writes the logins and the framing of the protocols of PostgreSQL and
// MySQL. It serves dst's own clients, its stand-ins for servers, and the decoders of reports.
package dbwire

import (
	"cmp"
	"encoding/binary"
	"strings"
)

// A Login is what a client requests from a server. An empty name requests nothing.
type Login struct{ User, Database string }

// The messages with which a PostgreSQL client requests encryption, before its login.
const (
	SSLRequest = "\x00\x00\x00\x08\x04\xd2\x16\x2f"
	GSSRequest = "\x00\x00\x00\x08\x04\xd2\x16\x30"
)

// RequestsEncryption reports whether data is [SSLRequest] or [GSSRequest].
func RequestsEncryption(data []byte) bool {
	return string(data) == SSLRequest || string(data) == GSSRequest
}

// PostgresLogin reads the StartupMessage of protocol 3 at the start of data. As for the server, the
// user is required, and the default database has the user's name.
func PostgresLogin(data []byte) (l Login, ok bool) {
	const header, major = 8, 3
	if len(data) <= header || binary.BigEndian.Uint16(data[4:]) != major {
		return l, false
	}
	size := binary.BigEndian.Uint32(data)
	if size <= header || uint64(size) > uint64(len(data)) {
		return l, false
	}
	for fields := strings.Split(string(data[header:size]), "\x00"); len(fields) > 1; fields = fields[2:] {
		switch fields[0] {
		case "user":
			l.User = fields[1]
		case "database":
			l.Database = fields[1]
		}
	}
	l.Database = cmp.Or(l.Database, l.User)
	return l, l.User != ""
}
