package point

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/dstkit/dst/simnet"
)

// kinds lists the kinds that a saved step can have.
var kinds = []Kind{
	Crash, PowerLoss, Stop, Move, Pause, Unplug, ClockStep, Partition, Rule,
	Reset, Expire, BlackHole, Cutoff, Delay, EndSession, Fail, Reject, Drop, Duplicate, Late, FlipBit, CutFile,
	LoseDisk, Inject, Apply,
}

// String returns the line for a step in a saved failure: its place, and then words with a value each.
//
//	after kv sends response "PUT /*" to client nth 2 do power-loss on kv for 17ms as "power losses"
func (s Step) String() string {
	line := s.Place.String()
	add := func(word, value string, present bool) {
		if present {
			line += " " + word + " " + value
		}
	}
	span := func(word string, d time.Duration) { add(word, strings.Replace(d.String(), "µ", "u", 1), d != 0) }
	var links []string
	for _, l := range s.Links {
		links = append(links, l[0]+">"+l[1])
	}
	add("nth", strconv.Itoa(s.Nth), s.Nth > 1)
	span("later", s.Later)
	add("do", string(s.Kind), true)
	add("on", strings.Join(s.Hosts, ","), len(s.Hosts) > 0)
	add("with", strconv.Quote(s.Rule), s.Rule != "")
	add("links", strings.Join(links, ","), len(links) > 0)
	add("file", strconv.Quote(s.File), s.File != "")
	add("keep", strconv.Itoa(s.Keep), s.Kind == Cutoff || s.Kind == CutFile)
	add("byte", strconv.Itoa(s.Keep), s.Kind == FlipBit)
	span("stall", s.Stall)
	add("error", ErrorName(s.Err), s.Err != 0)
	add("error", string(s.SQL), s.SQL != "")
	span("by", s.By)
	span("for", s.For)
	add("as", strconv.Quote(s.Origin), true)
	return line
}

// IsStep reports whether a line of a saved failure is for [ParseStep].
func IsStep(line string) bool {
	return strings.HasPrefix(line, "before ") || strings.HasPrefix(line, "after ")
}

// words is the unread part of a line.
type words string

// next returns the next word without its quotes, or "".
func (w *words) next() string {
	rest := strings.TrimLeft(string(*w), " \t")
	word, err := strconv.QuotedPrefix(rest)
	if err != nil {
		word = rest[:strings.IndexAny(rest+" ", " \t")]
	}
	*w = words(rest[len(word):])
	if unquoted, err := strconv.Unquote(word); err == nil {
		return unquoted
	}
	return word
}

// CutComment splits a line of a saved failure at its comment, which starts with a # outside quotes.
// The words before it are returned with single spaces between them.
func CutComment(line string) (code, comment string) {
	var list []string
	for line = strings.TrimSpace(line); line != "" && line[0] != '#'; line = strings.TrimSpace(line) {
		word, err := strconv.QuotedPrefix(line)
		if err != nil {
			word = line
			if end := strings.IndexFunc(line, func(c rune) bool { return c == '#' || unicode.IsSpace(c) }); end >= 0 {
				word = line[:end]
			}
		}
		list, line = append(list, word), line[len(word):]
	}
	return strings.Join(list, " "), line
}

// ParseStep parses the result of [Step.String].
func ParseStep(line string) (s Step, err error) {
	w := words(line)
	s.After, s.Host = w.next() == "after", w.next()
	if err := s.Op.UnmarshalText([]byte(w.next())); err != nil {
		return s, err
	}
	if s.Op&Messages != 0 {
		role := Role(w.next())
		if s.Response = role == Response; role != Request && role != Response {
			return s, fmt.Errorf("expected %q or %q, found %q", Request, Response, role)
		}
	}
	s.Pattern = w.next()
	var seen []string
	for word := w.next(); word != ""; word = w.next() {
		if slices.Contains(seen, word) {
			return s, fmt.Errorf("expected %q once, found it twice", word)
		}
		seen = append(seen, word)
		if value := w.next(); value == "" {
			return s, fmt.Errorf("expected a value after %q, found none", word)
		} else if err := s.set(word, value); err != nil {
			return s, fmt.Errorf("after %q: %w", word, err)
		}
	}
	if s.Op == Ask {
		s.About = s.Origin
	}
	return s, errors.Join(s.complete(), s.Check())
}

// set sets the field that a word stands for.
func (s *Step) set(word, value string) (err error) {
	switch word {
	case "to", "from":
		s.Peer = value
	case "nth":
		if s.Nth, err = strconv.Atoi(value); err != nil || s.Nth < 1 {
			return fmt.Errorf("expected a positive number, found %q", value)
		}
	case "file":
		s.File = value
	case "keep", "byte":
		if s.Keep, err = strconv.Atoi(value); err != nil {
			return fmt.Errorf("expected a number of bytes, found %q", value)
		}
	case "later", "for", "by", "stall":
		const longest = 365 * 24 * time.Hour // so that no sum overflows
		d, err := time.ParseDuration(value)
		if *map[string]*time.Duration{"later": &s.Later, "for": &s.For, "by": &s.By, "stall": &s.Stall}[word] = d; err != nil || d.Abs() > longest {
			return fmt.Errorf("expected a duration such as 12ms, found %q", value)
		}
	case "do":
		if s.Kind = Kind(value); !slices.Contains(kinds, s.Kind) {
			return fmt.Errorf("expected one of %s, found %q", kinds, value)
		}
	case "on":
		s.Hosts = strings.Split(value, ",")
	case "links":
		for link := range strings.SplitSeq(value, ",") {
			from, to, found := strings.Cut(link, ">")
			if s.Links = append(s.Links, [2]string{from, to}); !found || from == to {
				return fmt.Errorf("expected a link such as a>b, found %q", link)
			}
		}
	case "with":
		if s.Rule = value; len(strings.Fields(value)) > 3 || strings.Contains(value, "from") || strings.Contains(value, " to") {
			return fmt.Errorf(`expected a rule without hosts, such as "drop 25%%", found %q`, value)
		}
		_, err = simnet.ParseRule(value)
	case "error":
		if SQLError(value).Check() == nil {
			s.SQL = SQLError(value)
		}
		for errno, name := range errorNames { //dst:ignore mapiter one name matches
			if name == value {
				s.Err = errno
			}
		}
	case "as":
		s.Origin = value
	default:
		return errors.New(`expected "nth", "later", "do", "on", "for" or the like before it`)
	}
	return err
}

// complete returns an error if a saved step lacks a part that its kind needs.
func (s *Step) complete() error {
	k := s.Kind
	onHosts := !k.OnCall() && !k.OnConnection() && k != Partition && k != Rule
	for _, part := range []struct {
		missing bool
		example string
	}{
		{s.Pattern == "", `a pattern such as "*"`},
		{k == "", `a fault such as "do crash"`},
		{onHosts && len(s.Hosts) == 0, `hosts such as "on a,b"`},
		{k == Partition && len(s.Links) == 0, `links such as "links a>b,b>a"`},
		{(k == FlipBit || k == CutFile) && s.File == "", `a path such as 'file "/data/log"'`},
		{k == Rule && s.Rule == "", `a rule such as 'with "drop 25%"'`},
		{k == Fail && s.Err == 0, `"error EIO" or "error ENOSPC"`},
		{k == Reject && s.SQL == "", `"error timeout" or "error deadlock"`},
		{!k.OnCall() && !k.OnConnection() && s.For == 0, `a duration such as "for 12ms"`},
		{s.Origin == "", `the kind of Chaos that injects it, such as 'as "crashes"'`},
	} {
		if part.missing {
			return fmt.Errorf("expected %s, found none", part.example)
		}
	}
	return nil
}
