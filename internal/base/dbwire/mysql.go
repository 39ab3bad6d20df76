package dbwire

import "bytes"

// The sizes of MySQL's packets.
const (
	MySQLHeader     = 4         // the size of the payload, and a sequence number
	MySQLMaxPayload = 1<<24 - 1 // a payload of this size continues in the next packet
	MySQLLoginStart = 32        // the fixed part of a login, and all of a request for TLS
)

// The capabilities of MySQL's clients and servers that concern a login.
const (
	LongPassword     = 1 << 0
	WithDatabase     = 1 << 3
	Protocol41       = 1 << 9
	SSL              = 1 << 11
	SecureConnection = 1 << 15
	PluginAuth       = 1 << 19
)

// MySQLPacket returns a packet with a payload of at most [MySQLMaxPayload] bytes.
func MySQLPacket(sequence byte, payload []byte) []byte {
	n := len(payload)
	return append([]byte{byte(n), byte(n >> 8), byte(n >> 16), sequence}, payload...)
}

// Fields is the unread part of a packet. Fields beyond its end read as empty. Numbers have the byte
// order of MySQL.
type Fields []byte

// Header reads the header of a packet.
func (f *Fields) Header() (size int, sequence byte) { return int(f.Number(3)), byte(f.Number(1)) }

// Bytes reads n bytes.
func (f *Fields) Bytes(n int) []byte {
	b := (*f)[:min(n, len(*f))]
	*f = (*f)[len(b):]
	return b
}

// Number reads an integer of size bytes.
func (f *Fields) Number(size int) (n uint64) {
	for i, c := range f.Bytes(size) {
		n |= uint64(c) << (8 * i)
	}
	return n
}

// Variable reads a length-encoded integer. The NULL of a text row reads as 0.
func (f *Fields) Variable() uint64 {
	switch n := f.Number(1); n {
	case 0xfb:
		return 0
	case 0xfc:
		return f.Number(2)
	case 0xfd:
		return f.Number(3)
	case 0xfe:
		return f.Number(8)
	default:
		return n
	}
}

// Counted reads a length-encoded string.
func (f *Fields) Counted() []byte {
	size := f.Variable()
	return f.Bytes(int(min(size, uint64(len(*f)))))
}

// Text reads a string that ends with a zero byte, or with the packet.
func (f *Fields) Text() (s []byte) {
	s, *f, _ = bytes.Cut(*f, []byte{0})
	return s
}

// MySQLLogin reads a packet that is a HandshakeResponse41. Forget rewrites it into the same login
// without a password. That keeps its length, since the server ignores what follows the last field.
func MySQLLogin(packet []byte) (l Login, forget func(), ok bool) {
	const longestProof = 250 // that has a length of one byte in both of its encodings
	f := Fields(packet)
	if size, _ := f.Header(); size != len(f) {
		return l, nil, false
	}
	start := Fields(f.Bytes(MySQLLoginStart))
	flags, user, proof := start.Number(4), f.Text(), f
	if flags&Protocol41 == 0 || flags&SecureConnection == 0 || len(proof) == 0 || proof[0] > longestProof || int(proof[0]) >= len(proof) {
		return l, nil, false
	}
	f.Counted()
	rest := f
	if l.User = string(user); flags&WithDatabase != 0 {
		l.Database = string(f.Text())
	}
	return l, func() {
		proof[0] = 0
		clear(proof[1+copy(proof[1:], rest):])
	}, true
}
