package protocol

import "encoding/binary"

type headerField struct{ name, value string }

// size returns the room that f takes in a dynamic table.
func (f headerField) size() int { return len(f.name) + len(f.value) + 32 }

// staticFields is the static table of RFC 7541, appendix A, which starts at index 1.
var staticFields = [...]headerField{
	{}, {":authority", ""}, {":method", "GET"}, {":method", "POST"}, {":path", "/"},
	{":path", "/index.html"}, {":scheme", "http"}, {":scheme", "https"}, {":status", "200"},
	{":status", "204"}, {":status", "206"}, {":status", "304"}, {":status", "400"},
	{":status", "404"}, {":status", "500"},
	// Of the other entries, only these appear in names.
	26: {"content-encoding", ""}, 31: {"content-type", ""}, 61: {},
}

// headers holds the fields of an HTTP/2 header block by name.
type headers map[string]string

// An hpackDecoder decodes the header blocks of one direction of a connection (RFC 7541).
//
// It ignores the negotiated table size. Indexes count from the newest entry, so keeping entries
// that the encoder has evicted does not change what a valid block means.
type hpackDecoder struct {
	dynamic []headerField // oldest first
	size    int           // of dynamic
	block   []byte        // the unread part
	failed  bool
	sparse  bool // only the values that labels need are decoded, and unknown entries read as empty
}

const maxDynamicTable = 1 << 20

func (d *hpackDecoder) decode(block []byte) (h headers, ok bool) {
	h = headers{}
	for d.block = block; len(d.block) > 0 && !d.failed; {
		f := d.field()
		h[f.name] = f.value
	}
	return h, !d.failed
}

// field reads the next field of the block, which must not be empty.
func (d *hpackDecoder) field() (f headerField) {
	switch kind := d.block[0]; {
	case kind&0x80 != 0:
		f = d.lookup(d.integer(7))
	case kind&0x40 != 0:
		f = d.literal(6)
		d.dynamic, d.size = append(d.dynamic, f), d.size+f.size()
		for d.size > maxDynamicTable {
			d.dynamic, d.size = d.dynamic[1:], d.size-d.dynamic[0].size()
		}
	case kind&0x20 != 0:
		d.integer(5) // a new table size
	default:
		f = d.literal(4)
	}
	return f
}

func (d *hpackDecoder) lookup(index int) headerField {
	switch age := index - len(staticFields); {
	case index == 0 || age >= len(d.dynamic):
		d.failed = d.failed || index == 0 || !d.sparse
		return headerField{}
	case age < 0:
		return staticFields[index]
	default:
		return d.dynamic[len(d.dynamic)-1-age]
	}
}

func (d *hpackDecoder) literal(bits int) (f headerField) {
	if index := d.integer(bits); index != 0 {
		f.name = d.lookup(index).name
	} else {
		f.name = d.text(true)
	}
	f.value = d.text(!d.sparse || f.name == ":method" || f.name == ":path" || f.name == "content-type")
	return f
}

// integer reads a number that starts in the low bits of the next byte, which must exist.
func (d *hpackDecoder) integer(bits int) int {
	mask := 1<<bits - 1
	n := int(d.block[0]) & mask
	if d.block = d.block[1:]; n < mask {
		return n
	}
	more, size := binary.Uvarint(d.block)
	if size <= 0 || more > 1<<30 {
		d.failed = true
		return 0
	}
	d.block = d.block[size:]
	return n + int(more)
}

// text reads a string, of which it returns as much as a name can show, if it is needed.
func (d *hpackDecoder) text(needed bool) string {
	if len(d.block) == 0 {
		d.failed = true
		return ""
	}
	huffman := d.block[0]&0x80 != 0
	n := d.integer(7)
	raw := prefix(d.block, n)
	s, ok := "", true
	if needed && huffman {
		s, ok = decodeHuffman(raw)
	} else if needed {
		s = string(raw)
	}
	d.block, d.failed = d.block[len(raw):], d.failed || !ok || len(raw) < n
	return s[:min(len(s), 4*maxText)]
}
