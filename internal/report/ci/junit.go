package ci

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report/sarif"
)

// Elements of JUnit's XML, as CI systems read it.
type (
	suites struct {
		XMLName xml.Name `xml:"testsuites"`
		Suites  []*suite `xml:"testsuite"`
	}
	suite struct {
		Name     string     `xml:"name,attr"`
		Tests    int        `xml:"tests,attr"`
		Failures int        `xml:"failures,attr"`
		Skipped  int        `xml:"skipped,attr"`
		Errors   int        `xml:"errors,attr"`
		Cases    []testcase `xml:"testcase"`
		Output   string     `xml:"system-out,omitempty"`
	}
	testcase struct {
		Package string   `xml:"classname,attr"`
		Name    string   `xml:"name,attr"`
		Failure *outcome `xml:"failure,omitempty"`
		Error   *outcome `xml:"error,omitempty"`
		Skipped *outcome `xml:"skipped,omitempty"`
		Output  string   `xml:"system-out,omitempty"`
	}
	outcome struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"` // the reason for an error, or the kind of a flaky test
		Text    string `xml:",chardata"`
	}
)

// JUnit writes a test report. A new finding is a failure, an omission is an error, and a test
// whose findings are all known counts as skipped. A warning is output of its test. An omission that
// belongs to no test gets a test case of its own.
func (r *Run) JUnit(w io.Writer) error {
	var all suites
	for _, t := range r.Tests {
		all.add(r.testcase(t))
	}
	for _, o := range r.Incomplete {
		if o.Test == "" {
			all.add(testcase{Package: cmp.Or(o.Package, r.Tool), Name: "[" + string(o.Reason) + "]", Error: o.element()})
		}
	}
	if len(r.Notices) > 0 {
		all.Suites = append(all.Suites, &suite{Name: r.Tool + " notices", Output: strings.Join(r.Notices, "\n")})
	}
	data, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, data)
	return err
}

func (o Omission) element() *outcome {
	return &outcome{Message: "incomplete: " + text.FirstLine(o.Message), Type: string(o.Reason), Text: o.Message}
}

func (all *suites) add(c testcase) {
	i := slices.IndexFunc(all.Suites, func(s *suite) bool { return s.Name == c.Package })
	if i < 0 {
		i, all.Suites = len(all.Suites), append(all.Suites, &suite{Name: c.Package})
	}
	s := all.Suites[i]
	s.Cases = append(s.Cases, c)
	s.Tests++
	switch {
	case c.Failure != nil:
		s.Failures++
	case c.Error != nil:
		s.Errors++
	case c.Skipped != nil:
		s.Skipped++
	}
}

// testcase returns a test with its most serious outcome.
func (r *Run) testcase(t Test) testcase {
	c := testcase{Package: t.Package, Name: t.Name}
	var known *outcome
	for _, k := range r.Kinds {
		for _, f := range k.Findings {
			for _, o := range f.Tests {
				switch {
				case o.Package != t.Package || o.Name() != t.Name:
				case k.Level == sarif.Warning:
					c.Output += k.Prefix + f.Cause + "\n" + o.Summary() + "\n"
				case o.Known:
					known = &outcome{Message: "known: " + k.Prefix + f.Cause, Text: o.Summary()}
				case k.Level == sarif.Error:
					c.Failure = cmp.Or(c.Failure, &outcome{Message: k.Prefix + f.Cause, Type: string(f.Kind)})
					c.Failure.Text += f.Cause + "\n" + o.Summary() + "\n"
				}
			}
		}
	}
	if c.Failure != nil {
		return c
	}
	if i := slices.IndexFunc(r.Incomplete, func(o Omission) bool { return o.Package == c.Package && fullName(o.Test, o.Subtest) == c.Name }); i >= 0 {
		c.Error = r.Incomplete[i].element()
	} else if known != nil || t.Skipped {
		c.Skipped = cmp.Or(known, &outcome{Message: "skipped"})
	}
	return c
}
