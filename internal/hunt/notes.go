package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
)

// extend returns a with the elements of b that it lacks.
func extend[T comparable](a, b []T) []T {
	for _, v := range b {
		if !slices.Contains(a, v) {
			a = append(a, v)
		}
	}
	return a
}

// note records what the surroundings of a seed have noted.
func (t *Test) note(s *seed) {
	t.notes.Substitutions = extend(t.notes.Substitutions, s.Substitutions)
	t.notes.Unsupported = extend(t.notes.Unsupported, s.Unsupported)
	t.notes.Unserved = extend(t.notes.Unserved, s.Unserved)
	t.notes.Unknown = extend(t.notes.Unknown, s.Unknown)
	t.notes.Contacts = extend(t.notes.Contacts, s.Contacts)
}

// reportNotes names the substitutions, and makes the hunt incomplete for each refused request.
// A baseline can accept the failure of a test that cannot be simulated, and with it the refusal.
func (r *Result) reportNotes() {
	for _, t := range r.tests {
		r.Substitutions = extend(r.Substitutions, t.notes.Substitutions)
		if !r.accepted(t) {
			for _, sentence := range t.notes.Unsupported {
				r.omit(ci.Omission{Reason: ci.Unsupported, Package: t.pkg.ImportPath, Test: t.name, Message: sentence})
			}
		}
	}
	slices.SortFunc(r.Substitutions, func(a, b wire.Substitution) int { return cmp.Compare(describe(a), describe(b)) })
	var lines []string
	for _, s := range r.Substitutions {
		lines = append(lines, describe(s))
	}
	if len(lines) > 0 {
		r.warnings = append(r.warnings, strings.Join(lines, "\n"))
	}
}

// refused reports whether the test of an occurrence has asked for something unsupported.
func (r *Result) refused(o *ci.Occurrence) bool {
	return slices.ContainsFunc(r.Incomplete, func(m ci.Omission) bool {
		return m.Reason == ci.Unsupported && m.Package == o.Package && m.Test == o.Test
	})
}

func (r *Result) accepted(t *Test) bool {
	return slices.ContainsFunc(r.Simulated, func(f *ci.Finding) bool {
		return slices.ContainsFunc(f.Tests, func(o *ci.Occurrence) bool { return o.Known && o.Package == t.pkg.ImportPath && o.Test == t.name })
	})
}

func describe(s wire.Substitution) string {
	return printable(fmt.Sprintf("%s ran as %s", s.Asked, s.Ran))
}
