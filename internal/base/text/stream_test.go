package text

import (
	"bytes"
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestDecoded(t *testing.T) {
	want := strings.Repeat("\U0001F600\n", 400_000) // some surrogate pairs span two pieces
	files := [][]byte{[]byte(want), []byte("\ufeff" + want)}
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		file, err := binary.Append(nil, order, utf16.Encode([]rune("\ufeff"+want)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadAll(Decoded(bytes.NewReader(file[:len(file)-1]))); err == nil {
			t.Errorf("%v: got no error for half a character", order)
		}
		files = append(files, file)
	}
	for _, file := range files {
		if got, err := io.ReadAll(Decoded(bytes.NewReader(file))); err != nil || string(got) != want {
			t.Errorf("file that starts with %q: got other text, of %d bytes, and %v", file[:4], len(got), err)
		}
	}
}
