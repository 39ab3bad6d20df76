package protocol

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/base/text"
)

const (
	maxText   = 160  // bytes of a name or an excerpt
	maxScan   = 4096 // bytes of a payload that an excerpt is taken from
	hidden    = "[redacted]"
	continued = " (continued)"
)

// Printable returns the readable parts of bytes in an unknown format, on one short line. It returns
// "" if they look compressed or encrypted, or hold no text.
func Printable(b []byte) string {
	b = prefix(b, maxScan)
	s := string(b)
	if !isText(s) {
		s = strings.Join(embeddedStrings(b), " ")
	}
	return oneLine(redact(cutAfter(secretWord, oneLine(squeeze(s)))))
}

// isText reports whether s is printable UTF-8. A long text may end in the middle of a character.
func isText(s string) bool {
	for i, r := range s {
		if r == utf8.RuneError {
			return i >= maxText && !utf8.FullRuneInString(s[i:])
		}
		// A protocol buffer with one string field starts with a newline and the length.
		if !unicode.IsGraphic(r) && r != '\t' && r != '\r' && (r != '\n' || i == 0 && len(s) > 1 && int(s[1]) == len(s)-2) {
			return false
		}
	}
	return true
}

// hasWord reports whether a run of ASCII has three consecutive letters.
func hasWord(run []byte) bool {
	const least = 3
	letters := 0
	for _, c := range run {
		letters++
		if !unicode.IsLetter(rune(c)) {
			letters = 0
		}
		if letters == least {
			return true
		}
	}
	return false
}

// embeddedStrings returns the runs of ASCII in binary data that are unlikely to be accidental.
func embeddedStrings(b []byte) []string {
	high := 0
	for _, c := range b {
		if c > unicode.MaxASCII {
			high++
		}
	}
	// Half of all random bytes have the high bit set, so a short run among those means nothing.
	noisy := 4*high > len(b)
	var found []string
	for start, end, size := 0, 0, 0; start < len(b) && size <= maxText; start = end + 1 {
		for end = start; end < len(b) && ' ' <= b[end] && b[end] <= '~'; {
			end++
		}
		if end == start {
			continue
		}
		run, least := b[start:end], 6
		n, counted := lengthBefore(b, start, len(run))
		switch {
		case len(run) > 0 && int(run[0]) == len(run)-1: // the length itself is printable
			run = run[1:]
		case counted && noisy:
			run, least = run[:n], min(5+len(b)/128, 12)
		case counted:
			run, least = run[:n], 1
		case noisy || !hasWord(run):
			least = 14
		case high == 0:
			least = 4
		}
		if len(run) >= least && wordLike(run) {
			found = append(found, string(run))
			size += len(squeeze(string(run)))
		}
	}
	return found
}

// lengthBefore returns the length prefix of a run of size printable bytes at start, if it has one.
// The run may include one more byte, such as the tag of the next field.
func lengthBefore(b []byte, start, size int) (n int, ok bool) {
	if start == 0 {
		return 0, false
	}
	n = int(b[start-1])
	if n&0xe0 == 0xa0 { // a MessagePack string
		n &= 0x1f
	}
	// Small numbers look like lengths. In a protocol buffer, the low bits of the tag before them
	// tell an integer from a string.
	const integerTag, stringTag = 0, 2
	var tag byte
	if start > 1 {
		tag = b[start-2]
	}
	if n == 1 && tag&7 != stringTag || n < 4 && tag != 0 && tag&7 == integerTag {
		return 0, false
	}
	return n, n > 0 && (n == size || n == size-1)
}

// wordLike reports whether a run of ASCII resembles words, numbers or identifiers. Random
// characters have more rare punctuation and change case more often.
func wordLike(run []byte) bool {
	const certain = 24 // no run of this length is accidental
	alphanumeric, odd := 0, 0
	previous := ' '
	for _, r := range string(run) {
		switch {
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			alphanumeric++
			if unicode.IsUpper(r) && (unicode.IsLower(previous) || unicode.IsDigit(previous)) {
				odd++
			}
		case !strings.ContainsRune(` -_./:=,"{}`, r):
			odd += 2
		}
		previous = r
	}
	return len(run) >= certain || 5*alphanumeric >= 2*len(run) && 5*odd <= len(run)
}

// squeeze abbreviates long repetitions of one ASCII character, such as padding.
func squeeze(s string) string {
	const many, few = 12, 3
	var out strings.Builder
	out.Grow(len(s))
	for s != "" {
		n := 1
		for n < len(s) && s[n] == s[0] {
			n++
		}
		// Digits are kept unless there are too many for a number.
		if n >= 2*many && s[0] > ' ' || n >= many && s[0] > '9' {
			out.WriteString(s[:few] + "…")
		} else {
			out.WriteString(s[:n])
		}
		s = s[n:]
	}
	return out.String()
}

// Each match of a label contains one of secretStems.
var (
	secretLabel = regexp.MustCompile(`(?i:(?:password|passwd|\bpass|secret|authorization|cookie|(?:auth|access)_token|api[_-]?key)"?\s*[:=]\s*|password\s+(?:e?'|\$\w*\$)|identified\s+(?:(?:with|via)\s+\S+\s+)?(?:by|as|using)\s+['"])`)
	// In an unknown format, a bare word may be a label too.
	secretWord  = regexp.MustCompile(`\b(?:(?i:auth|password|authorization)|PASS) `)
	urlPassword = regexp.MustCompile(`(://[^/:@\s]*:)[^/@\s]+@`)
)

// redact hides passwords in URLs, and cuts s after a label that announces a credential. Where a
// credential ends depends on the format, which is unknown.
func redact(s string) string {
	s = cutAfter(secretLabel, s)
	if !strings.Contains(s, "://") {
		return s
	}
	return urlPassword.ReplaceAllString(s, "${1}"+hidden+"@")
}

// RedactSQL returns a statement on one line, without the credentials that it may have.
func RedactSQL(sql string) string {
	if strings.Contains(sql, "'") || strings.Contains(sql, "$$") { // otherwise its values are parameters
		sql = redact(cutAfter(mySecretLabel, sql))
	}
	return text.OneLine(strings.Join(strings.Fields(sql), " "))
}

// secretStems spare most texts the search for a label, which would take longer than the run that has
// sent them. The last one is the long s, which a regular expression equates with an ordinary one.
var secretStems = []string{"pass", "secret", "auth", "cookie", "_token", "api", "identified", "\u017f"}

func cutAfter(label *regexp.Regexp, s string) string {
	lower := strings.ToLower(s)
	if !slices.ContainsFunc(secretStems, func(stem string) bool { return strings.Contains(lower, stem) }) {
		return s
	}
	if at := label.FindStringIndex(s); at != nil {
		return s[:at[1]] + hidden
	}
	return s
}

// oneLine collapses white space, escapes control characters and cuts s to about maxText bytes.
func oneLine(s string) string {
	s = text.OneLine(strings.Join(strings.Fields(s[:min(len(s), maxScan)]), " "))
	if len(s) <= maxText {
		return strings.Clone(s) // s may point into a large payload
	}
	return strings.ToValidUTF8(s[:maxText], "") + "…"
}

// quote formats one value in a list of arguments or columns.
func quote(b []byte) string {
	s := string(prefix(b, 2*maxText))
	if !isText(s) {
		return "(" + strconv.Itoa(len(b)) + "-byte value)"
	}
	if len(s) < len(b) {
		s = strings.TrimSuffix(squeeze(s), "…") + "…"
	}
	if s == "" || strings.ContainsFunc(s, unicode.IsSpace) {
		return strconv.Quote(redact(s))
	}
	return redact(s)
}
