package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/sched"
)

// A listing is what the terminal and the page show for one cause: findings, the likeliest first, which
// may be on several lines and in several packages.
type listing struct {
	heading    heading
	class      class
	likelihood float64
	cause      string // equal for the findings; "" if nothing is known beyond their place
	findings   []*ci.Finding
}

// A heading names a kind of findings.
type heading struct{ name, explanation string }

func (h heading) String() string { return h.name + h.explanation }

// A class orders listings by their effect on the exit status.
type class int

const (
	failing class = iota
	unchecked
	warning
	inBaseline
)

// tests returns the occurrences of all findings. New ones come first, so that no limit hides them.
func (l *listing) tests() (list []*ci.Occurrence) {
	newFirst := func(a, b *ci.Occurrence) int { return cmp.Compare(knownNote(a.Known), knownNote(b.Known)) }
	for _, f := range l.findings {
		list = append(list, slices.SortedStableFunc(slices.Values(f.Tests), newFirst)...)
	}
	return list
}

func (l *listing) findingOf(o *ci.Occurrence) *ci.Finding {
	return l.findings[slices.IndexFunc(l.findings, func(f *ci.Finding) bool { return slices.Contains(f.Tests, o) })]
}

func (l *listing) title() string { return l.findings[0].Cause + knownNote(l.class == inBaseline) }

func knownNote(known bool) string {
	if known {
		return " (known)"
	}
	return ""
}

// byHeading groups listings by their headings, in the order in which those first occur.
func byHeading(all []*listing) (groups [][]*listing) {
	for _, l := range all {
		if i := slices.IndexFunc(groups, func(g []*listing) bool { return g[0].heading == l.heading }); i >= 0 {
			groups[i] = append(groups[i], l)
		} else {
			groups = append(groups, []*listing{l})
		}
	}
	return groups
}

// unlisted returns the omissions that do not just repeat a finding.
func (r *Result) unlisted() []ci.Omission {
	return slices.DeleteFunc(slices.Clone(r.Incomplete), func(o ci.Omission) bool { return o.Reason == ci.AlwaysFails || o.Reason == ci.NotReproduced })
}

// listings returns a listing for each cause, the most important first.
func (r *Result) listings() (all []*listing) {
	if r.requests != nil {
		return r.requestListings()
	}
	add := func(h heading, c class, findings []*ci.Finding, likelihood func(*ci.Finding) float64, cause func(*ci.Finding) string) {
		for _, f := range findings {
			l := &listing{h, c, likelihood(f), cause(f), []*ci.Finding{f}}
			if f.Known {
				l.class = inBaseline
			}
			all = append(all, l)
		}
	}
	fixed := func(p float64) func(*ci.Finding) float64 { return func(*ci.Finding) float64 { return p } }
	add(heading{name: "mishandled errors"}, failing, r.Faults, fixed(1), func(*ci.Finding) string { return "" })
	for _, f := range r.Flaky {
		add(heading{name: f.Kind.Title()}, failing, []*ci.Finding{f}, likelihood, culprit)
	}
	add(heading{name: "data races"}, failing, r.Races, func(f *ci.Finding) float64 { return f.Share }, culprit)
	// Most runs have the order of the source, so these fail only with -run or -shuffle.
	add(heading{"order-dependent", " (the result depends on other tests in the same process)"}, failing, r.Ordered, fixed(1e-3), needs)
	add(heading{"fails in simulation", ", under every seed: the test is broken or needs something that is not simulated"},
		unchecked, r.Simulated, fixed(1), r.lack)
	add(heading{"not reproduced", ": failed, but not when the same seed was run again"}, unchecked, r.Undecided, fixed(0), culprit)
	add(heading{"goroutine leaks", " (some seeds)"}, warning, r.Left, fixed(1), culprit)
	add(heading{"timing-sensitive", fmt.Sprintf(" (fails only under stalls of over %v; a warning)", sched.DefaultMaxStall)},
		warning, r.TimingSensitive, likelihood, culprit)
	add(heading{"clock-sensitive", " (fails only at a very rare moment, or before some date; a warning)"}, warning, r.ClockSensitive, likelihood, culprit)

	byImportance := func(a, b *listing) int {
		return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(b.likelihood, a.likelihood), len(b.tests())-len(a.tests()))
	}
	slices.SortStableFunc(all, byImportance)
	var merged []*listing
	for _, l := range all {
		i := slices.IndexFunc(merged, func(m *listing) bool {
			return l.cause != "" && m.cause == l.cause && m.heading == l.heading && m.class == l.class
		})
		if i < 0 {
			merged = append(merged, l)
		} else {
			merged[i].findings = append(merged[i].findings, l.findings...)
		}
	}
	slices.SortStableFunc(merged, byImportance)
	return merged
}

// likelihood estimates the share of real runs in which a flaky test fails. It is good only for ranking.
//
// Seeds draw map orders, random numbers, quirks and the choices of select as real runs do. But they
// prefer unusual schedules, and a real machine has a stall the less often, the longer it is.
func likelihood(f *ci.Finding) float64 {
	const unusual, commonStall = 0.1, 100 * time.Microsecond
	switch f.Kind {
	case report.ByMapOrder, report.ByRandom, report.BySelect, report.ByQuirk:
		return f.Share
	case report.ByClock:
		return f.Chance
	}
	stall := *cmp.Or(f.Stall, new(sched.DefaultMaxStall))
	return f.Share * unusual * float64(commonStall) / float64(max(stall, commonStall))
}

// culprit identifies the statement that the diagnosis of a finding blames, or else where it fails.
func culprit(f *ci.Finding) string {
	o := f.Tests[0]
	if d := o.Diagnosis; d != nil && d.Leads && d.Evidence[0].Places != nil && !slices.Contains(d.Evidence[0].Places, "") {
		return fmt.Sprint(d.Evidence[0].Places)
	} else if o.Failures[0].NamesPlace() {
		return siteOf(&o.Failures[0])
	}
	return ""
}

// needs identifies the tests after which those of a finding pass.
func needs(f *ci.Finding) string {
	if o := f.Tests[0]; o.Needs != nil {
		return fmt.Sprint(o.Package, o.Needs)
	}
	return culprit(f)
}

// lack identifies why the first test of a finding always fails: by what it has asked for in vain, if
// its message is about that, or else by the message.
func (r *Result) lack(f *ci.Finding) string {
	o := f.Tests[0]
	switch n := r.origins[o].test.notes; {
	case len(n.Unsupported) > 0:
		return n.Unsupported[0]
	case len(n.Unknown) > 0 && strings.Contains(f.Cause, n.Unknown[0]):
		return n.Unknown[0]
	case len(n.Unserved) > 0 && strings.Contains(f.Cause, cmp.Or(n.Unserved[0].Path, fmt.Sprint(":", n.Unserved[0].Port))):
		return fmt.Sprint(n.Unserved[0])
	case strings.Contains(f.Cause, " exist") && slices.ContainsFunc(n.Contacts, func(c wire.Contact) bool { return c.Kind == wire.Undefined }):
		return "no schema"
	}
	if words := o.Failures[0].Text; len(strings.Fields(words)) >= telling && o.Failures[0].NamesPlace() {
		return words
	}
	return siteOf(&o.Failures[0])
}

// telling is the number of words from which a message says more than that a check has failed.
const telling = 4
