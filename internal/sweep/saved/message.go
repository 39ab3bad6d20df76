package saved

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/errlog"
)

// A file before version 15 names its failure only by a comment, in the words of the release that wrote it.

// itOrDisplaced reports whether match accepts a failure, or the one that an earlier release listed in its place.
func itOrDisplaced(f *event.Failure, match func(*event.Failure) bool) bool {
	return match(f) || f.Displaced != nil && match(f.Displaced)
}

// comments returns the file's comments. The user's own may precede the message.
func (s *Failure) comments() (list []string) {
	for line := range strings.Lines(s.body) {
		if line[0] == '#' {
			list = append(list, strings.TrimSpace(line[1:]))
		}
	}
	return list
}

// hasMessageOf reports whether the file has about the message of a failure, in the words of any release.
func (s *Failure) hasMessageOf(f *event.Failure) bool {
	hasMessage := func(message string) bool {
		return slices.ContainsFunc(s.comments(), func(comment string) bool {
			return summarizes(comment, message) || summarizes(requoted(comment), message)
		})
	}
	return f.Matches(hasMessage) || slices.ContainsFunc(formerMessages(f), hasMessage)
}

// hasTextOf reports whether the file has the program's own words of a failure, amid words that the
// failure has no record of.
func (s *Failure) hasTextOf(f *event.Failure) bool {
	if f.Text == "" {
		return false
	}
	return slices.ContainsFunc(s.comments(), func(comment string) bool {
		switch f.Kind {
		case event.FailedCheck: // its place may be in a function that calls t.Helper
			_, rest, hasPlace := strings.Cut(comment, ".go:")
			return hasPlace && summarizes(rest, f.Text)
		case event.Panic: // it may have all fields of a logger's record
			_, record, _ := strings.Cut(comment, " panicked: &{")
			return strings.Contains(record, text.FirstLine(f.Text))
		}
		return false
	})
}

const lastOutput = "; last output: "

var stillFalse = regexp.MustCompile(`(".*") still false after (\S+): `)

// formerMessages returns the messages that earlier releases gave a failure.
func formerMessages(f *event.Failure) []string {
	list := []string{
		stillFalse.ReplaceAllString(f.Message, "not within $2: $1: "),
		strings.TrimSuffix(f.Message, ": the stop function of Embed has not returned"),
	}
	if strings.Contains(f.Message, ", at the run's limit of ") {
		list = append(list, fmt.Sprintf("still running after %v of virtual time", f.Waited))
	}
	if f.IsSpin() {
		list = append(list, f.Brief)
	}
	head, _, quotesOutput := strings.Cut(f.Message, lastOutput)
	if quotesOutput && f.Detail != "" { // it ends with the output, unless that has only one line
		line := f.Detail[strings.LastIndexByte(f.Detail, '\n')+1:]
		list = append(list, fmt.Sprintf("%s%s%.200q", head, lastOutput, line))
	}
	return list
}

// requoted returns a comment whose line of output lacks the logger's header, as in a message.
func requoted(comment string) string {
	head, quoted, _ := strings.Cut(comment, lastOutput)
	line, err := strconv.Unquote(quoted)
	if err != nil {
		return comment
	}
	return fmt.Sprintf("%s%s%q", head, lastOutput, errlog.Quote(line))
}

// summarizes reports whether a comment may have been written for a message.
func summarizes(comment, message string) bool {
	forms := []string{gist(cause.Summary(message)), gist(text.FirstLine(message))} // the earliest releases wrote the second
	return slices.Contains(forms, gist(comment))
}

// tally matches a remark such as "(6 are missing in all)", which a smaller run may lack.
var tally = regexp.MustCompile(`(?m) \(\d+ [a-z ]+\)$`)

// gist returns the words by which the releases of those versions knew a message.
func gist(message string) string {
	const most = 16
	message = secret.Known().Text(text.OneLine(tally.ReplaceAllString(strings.TrimSpace(message), "")))
	var words []string
	for word := range strings.FieldsSeq(event.Shape(message)) {
		if len(word) > 2 && len(words) < most && !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}
