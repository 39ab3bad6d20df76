package hunt

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/page"
)

// writePages writes the page of the hunt and those of its findings into a new directory, unless the
// summary says it all. Pages that test binaries have written must still exist.
func (r *Result) writePages() error {
	listings := r.listings()
	if len(r.tests) == 0 && r.requests == nil && len(r.Incomplete) < 2 || len(listings)+len(r.Incomplete)+len(r.warnings) == 0 {
		return nil
	}
	dir, err := cache.NewReportDir("hunt")
	if err != nil {
		return err
	}
	for i, l := range listings {
		for n, o := range l.tests() {
			path := filepath.Join(dir, fmt.Sprintf("%d-%d.html", i+1, n+1))
			switch {
			case o.Fault != "": // its page is in its place already
			case o.Trial != nil: // the index shows all of it
			case o.Page != "" && gocmd.Exists(o.Page): // a crash may have lost its events
				err = errors.Join(err, r.settings.writePage(path, func(w io.Writer) error { return copyFile(w, o.Page) }))
				o.Page = path
			case n == 0 || o.Page != "":
				err = errors.Join(err, r.settings.writePage(path, func(w io.Writer) error { return page.Write(w, &o.Report) }))
				o.Page = path
			}
		}
	}
	r.Page = filepath.Join(dir, "index.html")
	return errors.Join(err, r.settings.writePage(r.Page, func(w io.Writer) error { return page.WriteIndex(w, r.index(listings)) }))
}

func (s *Settings) writePage(path string, write func(io.Writer) error) error {
	var b bytes.Buffer
	return cmp.Or(write(&b), os.WriteFile(path, []byte(secret.Known().Markup(b.String())), 0o600))
}

func copyFile(w io.Writer, path string) error {
	data, err := os.ReadFile(path)
	if err == nil {
		_, err = w.Write(data)
	}
	return err
}

// index returns the content of the hunt's page.
func (r *Result) index(listings []*listing) page.Index {
	index := page.Index{Command: r.settings.whole(), Summary: r.summary(), Purpose: r.purpose, Next: r.Next}
	for _, group := range byHeading(listings) {
		s := page.Section{Heading: group[0].heading.String()}
		for _, l := range group {
			item := page.Item{Text: l.title()}
			for _, o := range l.tests() {
				item.Tests = append(item.Tests, r.indexTest(o, l))
			}
			s.Items = append(s.Items, item)
		}
		index.Sections = append(index.Sections, s)
	}
	remarks := func(heading string, lines []string, folded bool) {
		s := page.Section{Heading: heading, Folded: folded}
		for _, line := range lines {
			s.Items = append(s.Items, page.Item{Text: line})
		}
		if len(lines) > 0 {
			index.Sections = append(index.Sections, s)
		}
	}
	var omissions, verdicts []string
	for _, o := range r.unlisted() {
		omissions = append(omissions, o.String())
	}
	for _, t := range r.Tests {
		verdicts = append(verdicts, fmt.Sprintf("%s (%s): %s; passed under %d of %s", t.Test, t.Package, t.Verdict, t.Passed, text.Count(t.Ran, "seed")))
	}
	if r.requests != nil {
		for _, q := range r.requests.Requests {
			verdicts = append(verdicts, fmt.Sprintf("%s (line %d): faults at %s, races of %s, %s", q.Title, q.Line,
				text.Count(q.Statements, "statement"), text.Count(q.Pairs, "pair"), text.Count(q.Trials, "trial")))
		}
	}
	remarks("incomplete", omissions, false)
	remarks("notices", r.warnings, false)
	remarks("all tests", verdicts, true)
	return index
}

func (r *Result) indexTest(o *ci.Occurrence, l *listing) page.Test {
	t := page.Test{Title: fmt.Sprintf("%s (%s)%s", o.Name(), o.Package, knownNote(o.Known)), Rerun: o.Rerun}
	if t.Trial = o.Trial; t.Trial != nil {
		return t
	}
	t.Lines = o.Lines(maxFrames)
	t.Lines[0] = strings.TrimPrefix(t.Lines[0], o.Name()+": ")
	if message := o.Failures[0].Message; message != l.findings[0].Cause {
		t.Lines = append([]string{message}, t.Lines...)
	}
	for _, gap := range l.findingOf(o).Gaps {
		t.Lines = append(t.Lines, "not simulated: "+gap)
	}
	if o.Page != "" {
		t.Page = relativeTo(filepath.Dir(r.Page), o.Page)
	}
	return t
}
