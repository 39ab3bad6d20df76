package calibration

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/sweep/artifact"
)

// A calibration file is text:
//
//	dst calibration 1
//
//	method Put
//		succeeds
//		works Put(ctx, "k0", []byte("x"))
//		finding "host a panicked: assignment to entry in nil map"
//		in "kv.(*Store).Put store.go:41"
//		after client.Put(ctx, "", []byte(""))
//
//	method Shutdown
//		stops
//	end
//
// A # outside quotes starts a comment, except in the calls of a finding.
const (
	version = 1
	header  = "dst calibration"
	endLine = "end"
)

// A mark is a line of one word, with the field that it sets.
type mark struct {
	word  string
	isSet *bool
}

func marksOf(m *calls.Method) []mark {
	return []mark{
		{word: "skip", isSet: &m.Skip},
		{word: "blocks", isSet: &m.Blocks},
		{word: "stops", isSet: &m.Stops},
		{word: "succeeds", isSet: &m.Succeeds},
	}
}

// Write stores a profile.
func Write(path string, p *calls.Profile) error {
	var b strings.Builder
	fmt.Fprintln(&b, header, version)
	for _, comment := range p.Comments {
		fmt.Fprintln(&b, comment)
	}
	for _, m := range p.Methods {
		fmt.Fprintf(&b, "\nmethod %s\n", m.Name)
		for _, line := range linesOf(m) {
			fmt.Fprintf(&b, "\t%s\n", line)
		}
	}
	fmt.Fprintln(&b, endLine)
	return artifact.WriteString(path, 0o644, b.String())
}

func linesOf(m *calls.Method) []string {
	lines := slices.Clone(m.Comments)
	for _, mark := range marksOf(m) {
		if *mark.isSet {
			lines = append(lines, mark.word)
		}
	}
	if m.Error != "" {
		lines = append(lines, "error "+strconv.Quote(m.Error))
	}
	for _, c := range m.Works {
		lines = append(lines, "works "+c.Method+c.Arguments())
	}
	for _, f := range m.Findings {
		lines = append(lines, "finding "+strconv.Quote(f.Message))
		if f.Place != "" {
			lines = append(lines, "in "+strconv.Quote(f.Place))
		}
		for _, call := range f.Calls {
			lines = append(lines, "after "+call)
		}
	}
	return lines
}

// Read reads a profile.
func Read(path string) (*calls.Profile, error) {
	data, err := limit.Calibration.ReadFile(path)
	if err != nil {
		return nil, err
	}
	data, err = text.Normalize(data)
	if err != nil {
		return nil, err
	}
	r := new(reader)
	for i, line := range strings.Split(string(data), "\n") {
		if err := r.read(strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if !r.ended {
		return nil, fmt.Errorf("expected the last line %q: the file is truncated", endLine)
	}
	return &r.profile, nil
}

// A reader reads the lines of a file in turn.
type reader struct {
	profile  calls.Profile
	method   *calls.Method // the latest, or nil
	comments []string      // that have no place yet
	started  bool
	ended    bool
}

func (r *reader) read(line string) error {
	if !utf8.ValidString(line) {
		return errors.New("expected UTF-8, found another encoding; save the file as UTF-8")
	}
	if code := withoutComment(line); code != line && !strings.HasPrefix(line, "after") {
		r.comments = append(r.comments, line[len(code):])
		line = strings.TrimSpace(code)
		if line == "" { // it may be about the method on the next line
			return nil
		}
	}
	defer r.placeComments()
	word, rest := line, ""
	if i := strings.IndexAny(line, " \t"); i >= 0 {
		word, rest = line[:i], strings.TrimSpace(line[i:])
	}
	switch {
	case line == "":
	case !r.started:
		r.started = true
		return checkHeader(line)
	case r.ended:
		return fmt.Errorf("expected nothing after %q, found %q", endLine, text.Shorten(line, 80))
	case line == endLine:
		r.ended = true
	case word == "method" && r.profile.Method(rest) != nil:
		return fmt.Errorf("expected each method once, found %s again", rest)
	case word == "method" && rest != "":
		r.method = &calls.Method{Name: rest}
		r.profile.Methods = append(r.profile.Methods, r.method)
	case r.method == nil:
		return fmt.Errorf(`expected a line such as "method Put", found %q`, text.Shorten(line, 80))
	default:
		return readFact(r.method, word, rest)
	}
	return nil
}

func (r *reader) placeComments() {
	if r.method == nil {
		r.profile.Comments = append(r.profile.Comments, r.comments...)
	} else {
		r.method.Comments = append(r.method.Comments, r.comments...)
	}
	r.comments = nil
}

func checkHeader(line string) error {
	var found int
	_, err := fmt.Sscanf(line, header+" %d", &found)
	switch {
	case err != nil || found < 1:
		return fmt.Errorf(`expected "%s %d", found %q`, header, version, text.Shorten(line, 80))
	case found > version:
		return fmt.Errorf("expected format version %d or older, found version %d, which needs a newer dst", version, found)
	}
	return nil
}

// readFact reads a line about a method.
func readFact(m *calls.Method, word, rest string) (err error) {
	for _, mark := range marksOf(m) {
		if word == mark.word && rest == "" {
			*mark.isSet = true
			return nil
		}
	}
	last := len(m.Findings) - 1
	switch {
	case word == "works":
		var c calls.Call
		c, err = parseCall(rest)
		m.Works = append(m.Works, c)
	case word == "error":
		m.Error, err = unquote(rest)
	case word == "finding":
		m.Findings = append(m.Findings, calls.Finding{})
		m.Findings[last+1].Message, err = unquote(rest)
	case word == "in" && last >= 0:
		m.Findings[last].Place, err = unquote(rest)
	case word == "after" && last >= 0:
		m.Findings[last].Calls = append(m.Findings[last].Calls, rest)
	default:
		found := text.Shorten(strings.TrimSpace(word+" "+rest), 80)
		err = fmt.Errorf("expected skip, blocks, stops, succeeds, works, error, or finding with its in and after, found %q", found)
	}
	return err
}

func unquote(quoted string) (string, error) {
	s, err := strconv.Unquote(quoted)
	if err != nil {
		return "", errors.New("expected a text in double quotes, found " + text.Shorten(quoted, 80))
	}
	return s, nil
}
