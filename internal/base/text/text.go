// Package text cleans up text that comes from outside: files that an editor or version control
// may have re-encoded, and program output that is about to reach a terminal.
package text

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Normalize is like [Decode], but also replaces CRLF by LF.
func Normalize(data []byte) ([]byte, error) {
	data, err := Decode(data)
	return bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")), err
}

// Decode returns the contents of a UTF-8 file without a byte order mark. In a file that has no LF, it
// replaces each CR by one; in other files, a lone CR is data. Only the commands read UTF-16, with
// package textfile.
func Decode(data []byte) ([]byte, error) {
	if bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff")) {
		return nil, errors.New("expected UTF-8, found UTF-16; save the file as UTF-8")
	}
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	if !bytes.Contains(data, []byte("\n")) {
		return bytes.ReplaceAll(data, []byte("\r"), []byte("\n")), nil
	}
	return data, nil
}

// Printable replaces the characters of s that a terminal would act on with Go escape sequences:
// control characters other than newline and tab, bidirectional overrides, and invalid UTF-8.
func Printable(s string) string {
	unusual := func(r rune) bool { return r < ' ' || r > '~' }
	if !strings.ContainsFunc(s, unusual) { // a recorded run has such a text for each packet
		return s
	}
	var b strings.Builder
	for len(s) > 0 {
		r, n := utf8.DecodeRuneInString(s)
		switch {
		case r == utf8.RuneError && n == 1:
			fmt.Fprintf(&b, `\x%02x`, s[0])
		case r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Bidi_Control):
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		default:
			b.WriteString(s[:n])
		}
		s = s[n:]
	}
	return b.String()
}

// WithoutColors removes the escape sequences with which loggers color their output. [Printable]
// would spell them out.
func WithoutColors(s string) string {
	var b strings.Builder
	for {
		before, after, found := strings.Cut(s, "\x1b[")
		if !found {
			return b.String() + s
		}
		b.WriteString(before)
		if s, found = strings.CutPrefix(strings.TrimLeft(after, "0123456789;:"), "m"); !found {
			b.WriteString("\x1b[")
			s = after
		}
	}
}

// OneLine is like [Printable], but it escapes newlines too.
func OneLine(s string) string { return strings.ReplaceAll(Printable(s), "\n", `\n`) }

// Words splits a text at everything but letters and digits.
func Words(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
