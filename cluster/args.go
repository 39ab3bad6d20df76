package cluster

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	continuation = regexp.MustCompile(`^\\[ \t\r]*(\n|$)`)
	comment      = regexp.MustCompile(`^#+([ \t\r].*)?(\n|$)`)
	operator     = regexp.MustCompile(`^([|&;<]+(\s|$)|[12&]?>|~/)`)
	variable     = regexp.MustCompile(`^\$([A-Za-z_@*$]|\d\b)`)
	escapedJSON  = regexp.MustCompile(`^[^\s"]*\\"`)
	substitution = regexp.MustCompile("^(\\$[({]|`)")
)

// splitArgs splits text into arguments as a shell does, and refuses what only a shell could do.
//
// A value without white space needs no quotes, though. So JSON keeps its own, and a regular expression
// keeps its backslashes.
func splitArgs(text string) ([]string, error) {
	var args []string
	s := &splitter{rest: text}
	for {
		s.rest = strings.TrimLeftFunc(s.rest, unicode.IsSpace)
		if s.rest == "" {
			return args, nil
		}
		if s.skip(continuation) || s.skip(comment) {
			continue
		}
		if err := s.readWord(); err != nil {
			return nil, err
		}
		args = append(args, s.word)
	}
}

// A splitter reads one argument after another.
type splitter struct {
	rest string
	word string
}

func (s *splitter) skip(pattern *regexp.Regexp) bool {
	match := pattern.FindString(s.rest)
	s.rest = s.rest[len(match):]
	return match != ""
}

// take adds n bytes to the word.
func (s *splitter) take(n int) {
	s.word += s.rest[:n]
	s.rest = s.rest[n:]
}

// unescape takes the next character if it is one of chars, and has a backslash.
func (s *splitter) unescape(chars string) bool {
	if len(s.rest) < 2 || s.rest[0] != '\\' || !strings.Contains(chars, s.rest[1:2]) {
		return false
	}
	s.rest = s.rest[1:]
	s.take(1)
	return true
}

func (s *splitter) atEnd() bool {
	next, size := utf8.DecodeRuneInString(s.rest)
	return size == 0 || unicode.IsSpace(next)
}

// expands reports whether a shell would replace what follows. A dollar sign after a letter or a digit
// is more likely a part of a password or a hash.
func (s *splitter) expands() bool {
	last, _ := utf8.DecodeLastRuneInString(s.word)
	inName := unicode.IsLetter(last) || unicode.IsDigit(last)
	return substitution.MatchString(s.rest) || variable.MatchString(s.rest) && !inName
}

func (s *splitter) needsShell() error {
	return fmt.Errorf("expected an argument, found %s, which needs a shell; use a template such as {{.Name}}, "+
		"or single quotes to pass it as it is", strings.Fields(s.rest)[0])
}

func (s *splitter) readWord() error {
	s.word = ""
	if operator.MatchString(s.rest) {
		return s.needsShell()
	}
	for !s.atEnd() {
		var err error
		switch next := s.rest[:1]; {
		case s.skip(continuation), s.unescape(` "'$&;`):
		case strings.HasPrefix(s.rest, `\?`), strings.HasPrefix(s.rest, `\*`):
			err = fmt.Errorf("expected single quotes around %s, whose backslash may or may not be for a shell", s.word+strings.Fields(s.rest)[0])
		case s.expands():
			err = s.needsShell()
		case (next == "{" || next == "[") && !escapedJSON.MatchString(s.rest):
			err = s.readBrackets()
		case next == `"` || next == "'":
			err = s.readQuoted(next)
		default:
			s.take(1)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readBrackets takes a value such as JSON as it is.
func (s *splitter) readBrackets() error {
	for depth := 0; !s.atEnd(); {
		switch s.rest[0] {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		s.take(1)
		if depth == 0 {
			return nil
		}
	}
	if strings.Contains(s.word, `"`) {
		return fmt.Errorf("expected a closing bracket in %s; put a value with spaces in single quotes", s.word)
	}
	return nil
}

func (s *splitter) readQuoted(quote string) error {
	found := s.word + strings.Fields(s.rest)[0]
	last, _ := utf8.DecodeLastRuneInString(s.word)
	isApostrophe := quote == "'" && unicode.IsLetter(last) && strings.Count(s.rest, quote)%2 == 1
	if isApostrophe {
		s.take(1)
		return nil
	}
	s.rest = s.rest[1:]
	for !strings.HasPrefix(s.rest, quote) {
		switch {
		case s.rest == "":
			return fmt.Errorf("expected a closing quote for %s, found none", found)
		case quote == "'":
			s.take(1)
		case s.skip(continuation), s.unescape("\"\\$`"):
		case s.expands():
			return s.needsShell()
		default:
			s.take(1)
		}
	}
	s.rest = s.rest[1:]
	return nil
}
