package point

import (
	"iter"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/secret"
)

// AppendMask appends name with a "*" in place of each part that looks variable: numbers, hashes
// and other identifiers. The result is a pattern that matches name.
//
//	/data/000012.log    /data/*.log
//	PUT /v1/keys/k17    PUT /v1/keys/k*
func AppendMask[Text string | []byte](dst []byte, name Text) []byte {
	start := len(dst)
	for i := 0; i < len(name); {
		end, letters, digits, hex := i, 0, 0, true // letters counts the leading ones
		for ; end < len(name) && classes[name[end]] != 0; end++ {
			switch class := classes[name[end]]; {
			case class == digit:
				digits++
			case digits == 0:
				letters++
				fallthrough
			default:
				hex = hex && class == hexLetter
			}
		}
		const longHex = 8 // no word of this length has only the letters a to f
		switch size := end - i; {
		case size == 0:
			end++
			dst = append(dst, name[i])
		case digits == 0 && (!hex || size < longHex), size == 2 && name[i] == 'v':
			dst = append(dst, name[i:end]...)
		case !hex && letters+digits == size:
			dst = append(append(dst, name[i:i+letters]...), '*')
		case len(dst)-start >= 2 && dst[len(dst)-2] == '*' && strings.IndexByte("-_.:", dst[len(dst)-1]) >= 0:
			dst = dst[:len(dst)-1] // a further group of a UUID or a date
		default:
			dst = append(dst, '*')
		}
		i = end
	}
	return dst
}

// AppendKeyMask is like [AppendMask] for a request to an object store. It keeps the directories whose
// names are one digit, with any padding, since those tend to be levels or versions.
func AppendKeyMask(dst []byte, name string) []byte {
	for element := range strings.SplitAfterSeq(name, "/") {
		dir, isDir := strings.CutSuffix(element, "/")
		number, err := strconv.ParseUint(dir, 10, 0)
		if isDir && err == nil && number < 10 {
			dst = append(dst, element...)
		} else {
			dst = AppendMask(dst, element)
		}
	}
	return dst
}

// Mask is [AppendMask] for strings.
func Mask(name string) string { return string(AppendMask(nil, name)) }

// The classes of the bytes in a word.
const (
	letter = iota + 1
	hexLetter
	digit
)

var classes = func() (table [256]uint8) {
	for c := range table {
		switch lower := c | 0x20; {
		case '0' <= c && c <= '9':
			table[c] = digit
		case 'a' <= lower && lower <= 'f':
			table[c] = hexLetter
		case 'a' <= lower && lower <= 'z', c >= 0x80:
			table[c] = letter
		}
	}
	return table
}()

// MaxSiblings is the number of subjects with a common generalization that a run tells apart. The
// generalization names further ones.
const MaxSiblings = 8

// Generalizations yields subject with one of its path elements or later words replaced by "*", the
// last one first. Many subjects with a common generalization differ in a variable part.
func Generalizations(subject string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for end := len(strings.TrimSuffix(subject, Continued)); ; {
			separator := strings.LastIndexAny(subject[:end], "/ ")
			if separator < 0 {
				return
			}
			if part := subject[separator+1 : end]; part != "" && part != "*" && !yield(subject[:separator+1]+"*"+subject[end:]) {
				return
			}
			end = separator
		}
	}
}

// matchesPath reports whether a pattern matches a path or, unless it is absolute, its last elements.
func matchesPath(pattern, path string) bool {
	if !strings.HasPrefix(pattern, "/") {
		pattern = "{dir...}/" + pattern
	}
	return matchedPrefixes(pattern, path)[len(path)]
}

// matchesMessage reports whether a pattern matches the first words of a message's name. A pattern
// that starts with a slash may also skip the method of an HTTP request.
func matchesMessage(pattern, name string) bool {
	pattern, wantsRest := strings.CutSuffix(pattern, Continued)
	name, isRest := strings.CutSuffix(name, Continued)
	if wantsRest != isRest || pattern == "*" {
		return wantsRest == isRest
	}
	if _, path, found := strings.Cut(name, " /"); found && strings.HasPrefix(pattern, "/") {
		name = "/" + path
	}
	if !strings.Contains(name, "/") { // SQL and Redis ignore case
		pattern, name = strings.ToUpper(pattern), strings.ToUpper(name)
	}
	for i, matched := range matchedPrefixes(pattern, name) {
		if matched && (i == len(name) || name[i] == ' ') {
			return true
		}
	}
	return false
}

// matchedPrefixes reports for each i whether pattern matches s[:i]. The wildcards "*" and "{name}"
// match any text without a slash, and "{name...}" matches any text.
func matchedPrefixes(pattern, s string) []bool {
	matched := make([]bool, len(s)+1)
	for matched[0] = true; pattern != ""; {
		size, slashes := wildcard(pattern)
		if size > 0 {
			for i := range len(s) {
				matched[i+1] = matched[i+1] || matched[i] && (slashes || s[i] != '/')
			}
		} else {
			for i := len(s) - 1; i >= 0; i-- {
				matched[i+1] = matched[i] && s[i] == pattern[0]
			}
			matched[0] = false
		}
		pattern = pattern[max(size, 1):]
	}
	return matched
}

// wildcard returns the length of the wildcard at the start of pattern, or 0.
func wildcard(pattern string) (size int, slashes bool) {
	if pattern[0] == '*' {
		return 1, false
	}
	if size := secret.MarkerSize(pattern); size > 0 { // in a saved failure
		return size, true
	}
	end := strings.IndexByte(pattern, '}')
	if pattern[0] != '{' || end < 0 {
		return 0, false
	}
	name, slashes := strings.CutSuffix(pattern[1:end], "...")
	for _, c := range []byte(name) {
		if classes[c] == 0 && c != '_' {
			return 0, false
		}
	}
	return end + 1, slashes
}
