package text

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"slices"
)

// Decoded returns the text of a file as UTF-8 without a byte order mark, and does not load it into memory.
func Decoded(f io.Reader) io.Reader {
	r := bufio.NewReader(f)
	start, _ := r.Peek(3) // the next read reports an error
	if bytes.HasPrefix(start, []byte("\xff\xfe")) || bytes.HasPrefix(start, []byte("\xfe\xff")) {
		mark := slices.Clone(start[:2])
		_, _ = r.Discard(len(mark)) // it is buffered
		return &utf16Reader{from: bufio.NewReaderSize(r, 1<<20), mark: mark}
	}
	if string(start) == "\ufeff" {
		_, _ = r.Discard(len(start)) // likewise
	}
	return r
}

// A utf16Reader applies [Decode] to one piece of a file at a time.
type utf16Reader struct {
	from    *bufio.Reader
	mark    []byte
	decoded []byte
}

func (r *utf16Reader) Read(p []byte) (int, error) {
	if len(r.decoded) == 0 {
		piece, readErr := r.from.Peek(r.from.Size())
		highByte := bytes.IndexByte(r.mark, 0xfe)
		if readErr == nil && piece[len(piece)-2+highByte]&0xfc == 0xd8 { // the first half of a surrogate pair
			piece = piece[:len(piece)-2]
		}
		var err error
		r.decoded, err = Decode(slices.Concat(r.mark, piece))
		if err != nil || len(piece) == 0 {
			return 0, cmp.Or(err, readErr)
		}
		_, _ = r.from.Discard(len(piece)) // it is buffered
	}
	n := copy(p, r.decoded)
	r.decoded = r.decoded[n:]
	return n, nil
}
