// Package errlog collects the distinct errors of a run: those that operations return, and those that
// hosts log.
//
// It runs in kernel context, on goroutines of hosts. It therefore iterates over no map, and uses no
// package that keeps pools or caches in a process, such as regexp and encoding/json.
package errlog

import (
	"slices"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/base/text"
)

// A Kind says where an error appeared.
type Kind string

// The kinds.
const (
	Returned Kind = "returned" // by an operation
	Logged   Kind = "logged"   // by a host
	Other    Kind = "other"    // a line of a log that may or may not be an error
)

// An Error stands for the messages that differ only in their variable parts.
type Error struct {
	Kind    Kind     `json:"kind"`
	Pattern string   `json:"pattern"` // has a "*" in place of each variable part
	Example string   `json:"example"`
	Sources []string `json:"sources"`          // the first four operations or hosts, in sorted order
	Server  bool     `json:"server,omitempty"` // only installed servers have logged it
}

const (
	maxSources = 4
	maxText    = 400  // bytes of a pattern or an example
	maxLine    = 4096 // bytes that are read of a message
	maxErrors  = 2000 // of one kind
	maxSimilar = 64   // so that a message with a name that is not recognized leaves room for others
)

// AddSources adds operations or hosts. It does not modify the list in place, so errors may share it.
func (e *Error) AddSources(servers bool, sources ...string) {
	e.Server = servers && (e.Server || e.Sources == nil)
	if !slices.Equal(e.Sources, sources) {
		all := slices.Concat(e.Sources, sources)
		slices.Sort(all)
		all = slices.Compact(all)
		e.Sources = all[:min(len(all), maxSources)]
	}
}

// A Set holds the errors of one run. A nil Set ignores them.
type Set struct {
	List []Error

	index  map[identity]int // in List
	counts map[family]int
}

type identity struct {
	kind    Kind
	pattern string
}

// A family is all patterns of a kind, or those with one first word and number of words.
type family struct {
	kind  Kind
	first string
	words int
}

// NewSet returns an empty set.
func NewSet() *Set { return &Set{index: map[identity]int{}, counts: map[family]int{}} }

// Returned adds the error of an operation.
func (s *Set) Returned(op, message string) {
	if s != nil {
		s.add(Returned, op, false, message, message)
	}
}

// Exited adds the error with which a host's main has returned.
func (s *Set) Exited(host, message string) {
	if s != nil {
		s.add(Logged, host, false, message, message)
	}
}

// Logged adds a line of a host's log, unless it is clearly no error. A server is not the user's code.
func (s *Set) Logged(host string, server bool, line string) {
	if s == nil {
		return
	}
	line = text.WithoutColors(text.Shorten(text.FirstLine(line), maxLine))
	if kind, message := classify(line); kind != "" {
		s.add(kind, host, server, message, line)
	}
}

func (s *Set) add(kind Kind, source string, server bool, message, example string) {
	id := identity{kind, clean(patternOf(text.Shorten(message, maxLine)))}
	i, ok := s.index[id]
	if !ok {
		first, _, _ := strings.Cut(id.pattern, " ")
		all, similar := family{kind: kind}, family{kind, first, 1 + strings.Count(id.pattern, " ")}
		if s.counts[all] == maxErrors || s.counts[similar] == maxSimilar {
			return
		}
		s.counts[all]++
		s.counts[similar]++
		i, s.index[id] = len(s.List), len(s.List)
		s.List = append(s.List, Error{Kind: kind, Pattern: id.pattern, Example: clean(example)})
	}
	s.List[i].AddSources(server, clean(source))
}

// clean returns a short line of valid UTF-8, which JSON does not change.
func clean(s string) string { return text.OneLine(text.Shorten(strings.TrimSpace(s), maxText)) }

// patternOf replaces the variable parts of a message by "*": quoted strings, values after "=", single
// letters, and words with digits. Neighbors become one, as in an address, a time or a list.
func patternOf(message string) string {
	var pattern []byte
	wildcardEnd, previous := -1, "" // the end of the last "*" if no word follows it; the last word
	for rest := strings.Join(strings.Fields(message), " "); rest != ""; {
		end, variable := len(rest)-len(strings.TrimLeftFunc(rest, inWord)), false
		before := byte(' ')
		if len(pattern) > 0 {
			before = pattern[len(pattern)-1]
		}
		if end > 0 {
			// The single letters of "can't" and "i/o" are no names.
			prose := end == 1 && (before == '\'' || strings.EqualFold(previous+rest[:1], "io") || strings.EqualFold(rest[:min(3, len(rest))], "i/o"))
			variable = before == '=' || !prose && isValue(rest[:end], previous)
			previous = rest[:end]
		} else if end = quotedLen(rest); end > 0 && !inWord(rune(before)) {
			variable = true
		} else {
			pattern, rest = append(pattern, rest[0]), rest[1:]
			continue
		}
		switch {
		case !variable:
			pattern, wildcardEnd = append(pattern, rest[:end]...), -1
		case wildcardEnd >= 2 && string(pattern[wildcardEnd-2:]) == "[*]:": // an IPv6 address and its port
			pattern, wildcardEnd = append(pattern[:wildcardEnd-2], '*'), wildcardEnd-1
		case wildcardEnd >= 0:
			pattern = pattern[:wildcardEnd]
		default:
			pattern = append(pattern, '*')
			wildcardEnd = len(pattern)
		}
		rest = rest[end:]
	}
	return string(pattern)
}

func inWord(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) || c == '_' || c == '-' }

func hasDigit(s string) bool { return strings.ContainsAny(s, "0123456789") }

// isValue reports whether a word is likely to differ between two occurrences of an error.
func isValue(word, previous string) bool {
	if len(word) == 3 && hasWord("status code http", strings.ToLower(previous)) {
		return false // 404 and 503 are different errors
	}
	hex := len(word) >= 7 && strings.Trim(word, "abcdef") == ""
	base32 := len(word) >= 20 && strings.Trim(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
	return hasDigit(word) || hex || base32 || len(word) == 1 && unicode.IsLetter(rune(word[0]))
}

// quotedLen returns the length of the quoted string with which s starts, or 0.
func quotedLen(s string) int {
	if s == "" || s[0] != '"' && s[0] != '\'' && s[0] != '`' {
		return 0
	}
	for i := 1; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case s[0]:
			return i + 1
		}
	}
	return 0
}

// hasWord reports whether a list that is separated by spaces has a word.
func hasWord(list, word string) bool {
	for w := range strings.FieldsSeq(list) {
		if w == word {
			return true
		}
	}
	return false
}
