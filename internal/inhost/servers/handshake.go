package servers

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"strings"
)

// A login is what a client asks a server for. An empty name asks for nothing.
type login struct{ role, database string }

// asksForEncryption reports whether data is PostgreSQL's SSLRequest or GSSENCRequest.
func asksForEncryption(data []byte) bool {
	const ssl, gss = "\x00\x00\x00\x08\x04\xd2\x16\x2f", "\x00\x00\x00\x08\x04\xd2\x16\x30"
	return string(data) == ssl || string(data) == gss
}

// postgresLogin reads a StartupMessage of protocol 3.
func postgresLogin(data []byte) (l login, ok bool) {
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
			l.role = fields[1]
		case "database":
			l.database = fields[1]
		}
	}
	l.database = cmp.Or(l.database, l.role)
	return l, l.role != ""
}

// mysqlLogin reads a HandshakeResponse41. Forget rewrites data into the same response without a
// password. That keeps its length, since the server ignores what follows the last field.
func mysqlLogin(data []byte) (l login, forget func(), ok bool) {
	const (
		header, fixed = 4, 32
		longestProof  = 250 // that has a length of one byte in both of its encodings

		withDatabase, protocol41, secureConnection = 1 << 3, 1 << 9, 1 << 15
	)
	if len(data) <= header+fixed || int(binary.LittleEndian.Uint32(data)&0xffffff) != len(data)-header {
		return l, nil, false
	}
	flags := binary.LittleEndian.Uint32(data[header:])
	user, proof, _ := bytes.Cut(data[header+fixed:], []byte{0})
	if flags&protocol41 == 0 || flags&secureConnection == 0 || len(proof) == 0 || proof[0] > longestProof || int(proof[0]) >= len(proof) {
		return l, nil, false
	}
	rest := proof[1+proof[0]:]
	if l.role = string(user); flags&withDatabase != 0 {
		database, _, _ := bytes.Cut(rest, []byte{0})
		l.database = string(database)
	}
	return l, func() {
		proof[0] = 0
		clear(proof[1+copy(proof[1:], rest):])
	}, true
}
