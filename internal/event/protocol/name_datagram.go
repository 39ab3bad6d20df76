package protocol

import (
	"unsafe"

	"github.com/dstkit/dst/internal/fault/point"
)

// A DatagramNamer labels UDP datagrams. It remembers the latest ones, since each is named at both
// ends, and many are repeated or sent to several peers. The zero value is ready.
type DatagramNamer struct {
	latest [8]namedDatagram
	newest uint // in latest
}

type namedDatagram struct {
	data     []byte
	describe unsafe.Pointer // identifies the function, which is not comparable
	label    Label
}

// maxRemembered is the size of the largest datagram that a DatagramNamer copies.
const maxRemembered = 2 << 10

// Name returns the label of a datagram, which is valid until the next call. Describe may be nil.
func (n *DatagramNamer) Name(size int, data point.Payload, describe func([]byte) string) *Label {
	b, id := data.Peek(maxPeek), *(*unsafe.Pointer)(unsafe.Pointer(&describe))
	whole := 0 < size && size == len(b) && size <= maxRemembered
	for age := uint(0); whole && age < uint(len(n.latest)); age++ {
		if d := &n.latest[(n.newest-age)%uint(len(n.latest))]; d.describe == id && string(d.data) == string(b) {
			return &d.label
		}
	}
	n.newest = (n.newest + 1) % uint(len(n.latest))
	d := &n.latest[n.newest]
	d.data, d.describe, d.label = d.data[:0], id, nameDatagram(size, b, describe)
	if whole {
		d.data = append(d.data, b...)
	}
	return &d.label
}

// nameDatagram labels a datagram whose available bytes are b.
func nameDatagram(size int, b []byte, describe func([]byte) string) Label {
	var buffer [2*maxWord + 1]byte
	text := buffer[:0]
	label, isDNS := nameDNS(b)
	if !isDNS {
		label, text = Label{Text: sizeClass(size), Role: point.Request, Fixed: true}, appendFirstWord(text, b)
	}
	if describe != nil && len(b) > 0 {
		if described := appendDescription(buffer[:0], describe(b)); len(described) > 0 {
			text = described
		}
	}
	if len(text) > 0 {
		label.Text, label.Fixed = string(text), false
	}
	return label
}
