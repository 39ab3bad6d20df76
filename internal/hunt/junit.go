package hunt

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"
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
	}
	testcase struct {
		Package string `xml:"classname,attr"`
		Name    string `xml:"name,attr"`
		Failure *said  `xml:"failure,omitempty"`
		Error   *said  `xml:"error,omitempty"`
		Skipped *said  `xml:"skipped,omitempty"`
	}
	said struct {
		Message string `xml:"message,attr"`
		Type    Reason `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// JUnit writes a test report. A new finding is a failure, an omission is an error, and a test
// whose findings are all known counts as skipped. An omission that belongs to no test gets a test
// case of its own.
func (r *Result) JUnit(w io.Writer) error {
	var all suites
	for _, t := range r.tests {
		all.add(r.testcase(t))
	}
	for _, o := range r.Incomplete {
		if o.Test == "" {
			all.add(testcase{Package: cmp.Or(o.Package, "dst hunt"), Name: "[" + string(o.Reason) + "]", Error: o.element()})
		}
	}
	data, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, data)
	return err
}

func (o Omission) element() *said {
	headline, _, _ := strings.Cut(o.Message, "\n")
	return &said{Message: "incomplete: " + headline, Type: o.Reason, Text: o.Message}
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
func (r *Result) testcase(t *Test) testcase {
	c := testcase{Package: t.pkg.ImportPath, Name: t.name}
	var known *said
	for _, k := range r.kinds() {
		for _, f := range k.findings {
			i := slices.IndexFunc(f.Tests, func(w Where) bool { return w.Package == c.Package && w.Test == c.Name })
			if i < 0 || !k.fails && k.omits == "" {
				continue
			}
			w := f.Tests[i]
			detail := fmt.Sprintf("%d of %d seeds, first seed %d\nrerun: %s\n", w.Failed, w.Ran, w.Seed, w.Rerun)
			if w.Known {
				known = &said{Message: "known: " + k.prefix + f.Cause, Text: detail}
			} else if k.fails {
				c.Failure = &said{Message: k.prefix + f.Cause, Text: detail}
				return c
			}
		}
	}
	if i := slices.IndexFunc(r.Incomplete, func(o Omission) bool { return o.Package == c.Package && o.Test == c.Name }); i >= 0 {
		c.Error = r.Incomplete[i].element()
	} else if known != nil || t.passed == 0 {
		c.Skipped = cmp.Or(known, &said{Message: "skipped"})
	}
	return c
}
