package protocol

import (
	"bytes"
	"strconv"
	"strings"
)

const (
	maxRESPDepth = 32
	maxRESPItems = 16 // elements kept of an aggregate
)

// A respValue is a value in the Redis serialization protocol, version 2 or 3.
type respValue struct {
	kind  byte // the type marker; '_' for every form of null
	data  []byte
	items []respValue // the first elements of an aggregate
	count int         // all its elements
}

// parseRESP parses the value at the start of b. The size is 0 if it is invalid or incomplete.
func parseRESP(b []byte, depth int) (v respValue, size int) {
	line, _, ok := bytes.Cut(b, []byte(crlf))
	if !ok || len(line) == 0 || depth > maxRESPDepth {
		return v, 0
	}
	v.kind, size = line[0], len(line)+len(crlf)
	if v.is("+-:,(#_") {
		v.data = line[1:]
		return v, size
	}
	n, err := strconv.Atoi(string(line[1:]))
	switch {
	case n == -1 && v.is("$*"):
		return respValue{kind: '_'}, size
	case err != nil || n < 0 || n > len(b)-size:
		return v, 0
	case v.is("$!=") && bytes.HasPrefix(b[size+n:], []byte(crlf)):
		v.data = b[size : size+n]
		return v, size + n + len(crlf)
	case v.is("*~>"):
		v.count = n
	case v.is("%"):
		v.count = 2 * n
	case v.is("|"):
		v.count = 2*n + 1 // attributes, then the value that they describe
	default:
		return v, 0
	}
	var item respValue
	for i := range v.count {
		if item, n = parseRESP(b[size:], depth+1); n == 0 {
			return v, 0
		}
		if i < maxRESPItems>>(depth/2) {
			v.items = append(v.items, item)
		}
		size += n
	}
	if v.is("|") {
		return item, size
	}
	return v, size
}

func (v respValue) is(kinds string) bool { return strings.IndexByte(kinds, v.kind) >= 0 }

// word returns element i in upper case, or "".
func (v respValue) word(i int) string {
	if i >= len(v.items) {
		return ""
	}
	return strings.ToUpper(string(prefix(v.items[i].data, maxText)))
}

func (v respValue) String() string {
	switch {
	case v.is("_"):
		return "(nil)"
	case v.is("#"):
		return strconv.FormatBool(string(v.data) == "t")
	case v.is("$="):
		return quote(v.data)
	case v.is("*~>"):
		return "[" + v.elements(0) + "]"
	case v.is("%"):
		return "{" + v.elements(0) + "}"
	}
	return string(prefix(v.data, maxScan))
}

// elements lists the elements from index first on, up to one that announces a credential.
func (v respValue) elements(first int) string {
	var words []string
	for i, size := first, 0; i < v.count; i++ {
		if i == len(v.items) || size > maxText {
			return strings.Join(append(words, "…"), " ")
		}
		if i > 0 && redisSecret.MatchString(v.word(i-1)) {
			return strings.Join(append(words, hidden), " ")
		}
		word := v.items[i].String()
		words, size = append(words, word), size+len(word)
	}
	return strings.Join(words, " ")
}
