// Package textfile decodes the text files that the commands read. Editors and shells on Windows may
// have written them as UTF-16, or with a byte order mark.
package textfile

import (
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/dstkit/dst/internal/base/text"
)

const encodingFormat = "expected UTF-8, or UTF-16 with a byte order mark, found %s; save the file as UTF-8"

// NewReader returns a reader of the text in r, as UTF-8 without a byte order mark. It passes invalid
// UTF-8 on, since logs may contain any bytes.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode returns the text of a file as UTF-8 without a byte order mark. It refuses other encodings.
func Decode(data []byte) ([]byte, error) {
	decoded, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if err != nil {
		return nil, err
	}
	// RuneError matches invalid UTF-8, and also the character that has replaced invalid UTF-16.
	if i := bytes.IndexRune(decoded, utf8.RuneError); i >= 0 && !utf8.Valid(data) {
		line := bytes.Count(decoded[:i], []byte("\n")) + 1
		return nil, fmt.Errorf(encodingFormat, fmt.Sprintf("other bytes in line %d", line))
	}
	if bytes.Contains(decoded, []byte{0}) {
		return nil, fmt.Errorf(encodingFormat, "a NUL byte")
	}
	return decoded, nil
}

// Normalize is like [Decode], but also ends each line with LF.
func Normalize(data []byte) ([]byte, error) {
	data, err := Decode(data)
	if err != nil {
		return nil, err
	}
	return text.Normalize(data)
}
