package protocol

import (
	"bytes"
	"math/bits"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
)

const (
	maxLabel   = 128 // bytes
	maxWord    = 32
	textSample = 96 // bytes that decide whether a write is text
	minText    = 4  // fewer random bytes often spell a word
)

func isLetter(c byte) bool { return (c|0x20)-'a' < 26 }
func isDigit(c byte) bool  { return c-'0' < 10 }
func isWord(c byte) bool   { return isLetter(c) || isDigit(c) || c == '_' }

// span returns the number of leading bytes of s that are in a class.
func span[Text string | []byte](s Text, in func(byte) bool) int {
	n := 0
	for n < len(s) && in(s[n]) {
		n++
	}
	return n
}

func hasPrefix(b []byte, s string) bool { return len(b) >= len(s) && string(b[:len(s)]) == s }

func appendUpper(dst, word []byte) []byte {
	for _, c := range word {
		if isLetter(c) {
			c &^= 0x20
		}
		dst = append(dst, c)
	}
	return dst
}

var sizeClasses = [...]string{
	"up to 8 bytes", "up to 16 bytes", "up to 32 bytes", "up to 64 bytes", "up to 128 bytes", "up to 256 bytes",
	"up to 512 bytes", "up to 1024 bytes", "up to 2048 bytes", "up to 4096 bytes", "up to 8192 bytes", "over 8192 bytes",
}

func sizeClass(size int) string {
	return sizeClasses[min(bits.Len(uint(max(size-1, 0))/8), len(sizeClasses)-1)]
}

// IsSizeClass reports whether the name of a point's message says no more than its size.
func IsSizeClass(subject string) bool {
	return slices.Contains(sizeClasses[:], strings.TrimSuffix(subject, point.Continued))
}

// IsOpaque reports whether a message starts neither with a word nor like one of DNS.
func IsOpaque(b []byte) bool {
	_, isDNS := nameDNS(prefix(b, maxPeek))
	return !isDNS && len(appendFirstWord(nil, b)) == 0
}

// appendDescription appends the first two words of a result of Network.Describe. It leaves out a
// second word that is a value, or the name of one.
func appendDescription(dst []byte, s string) []byte {
	inWord := func(c byte) bool { return isWord(c) || c == '/' }
	s = s[span(s, func(c byte) bool { return !inWord(c) }):]
	n := span(s, inWord)
	dst, s = append(dst, s[:min(n, maxWord)]...), s[n:]
	s, spaced := strings.CutPrefix(s, " ")
	if n = span(s, inWord); !spaced || n == 0 || isDigit(s[0]) || n < len(s) && (s[n] == '=' || s[n] == ':') {
		return dst
	}
	return append(append(dst, ' '), s[:min(n, maxWord)]...)
}

// appendFirstWord appends the first word of a message in an unknown protocol, if that is text.
func appendFirstWord(dst, b []byte) []byte {
	b = prefix(b, textSample)
	if rest, ok := cutJSON(b, '{'); ok {
		return appendFirstMember(dst, rest)
	}
	if !startsWithText(b) {
		return dst
	}
	if b[0] == '+' || b[0] == '-' { // as in +OK
		b = b[1:]
	}
	n, letters := span(b, isWord), span(b, isLetter)
	switch {
	case letters == 0, letters == 1 && n < minText, n > maxWord:
	case n < len(b) && strings.IndexByte(" \t\r\n:=,;|-./(", b[n]) < 0:
	case len(b) >= 2*minText || isLetterCased(b[:n]):
		return append(dst, b[:n]...)
	}
	return dst
}

// startsWithText reports whether b starts with more ASCII than random bytes are likely to.
func startsWithText(b []byte) bool {
	const firstLead = 0xc2 // of a character in UTF-8
	switch n := span(b, func(c byte) bool { return ' ' <= c && c <= '~' || c == '\t' }); {
	case n == len(b):
		return n >= minText
	case b[n] == '\n' || hasPrefix(b[n:], crlf): // binary data may follow the first line
		return n >= minText || len(b) <= n+len(crlf)
	default:
		return n >= 3*minText && b[n] >= firstLead
	}
}

// isLetterCased reports whether a word has no upper-case letter after a lower-case one.
func isLetterCased(word []byte) bool {
	word = word[span(word, func(c byte) bool { return c < 'a' }):]
	return !slices.ContainsFunc(word, func(c byte) bool { return 'A' <= c && c <= 'Z' })
}

// appendFirstMember appends the first key of a JSON object, and its value if that is a plain word.
func appendFirstMember(dst, b []byte) []byte {
	b, quoted := cutJSON(b, '"')
	key := b[:span(b, isWord)]
	if b = b[len(key):]; !quoted || len(key) == 0 || len(key) > maxWord || !hasPrefix(b, `"`) {
		return dst
	}
	b, ok := cutJSON(b[1:], ':')
	if !ok {
		return dst
	}
	b, quoted = cutJSON(b, '"')
	value := b[:span(b, func(c byte) bool { return isLetter(c) || c == '_' || c == '.' })]
	if dst = append(dst, key...); !quoted || len(value) == 0 || len(value) > maxWord || !hasPrefix(b[len(value):], `"`) {
		return dst
	}
	var buffer [maxWord]byte
	key = appendUpper(buffer[:0], key)
	for _, secret := range [...]string{"PASS", "PW", "SECRET", "TOKEN", "AUTH", "KEY", "CRED", "COOKIE", "SESSION"} {
		if bytes.Contains(key, []byte(secret)) {
			return dst
		}
	}
	return append(append(dst, ' '), value...)
}

// cutJSON removes white space and then a punctuation mark from the start of b.
func cutJSON(b []byte, mark byte) (rest []byte, found bool) {
	if b = b[span(b, isSpace):]; len(b) == 0 || b[0] != mark {
		return b, false
	}
	return b[1:], true
}

func isSpace(c byte) bool { return c == ' ' || c-'\t' < 5 }
