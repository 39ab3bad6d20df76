package hunt

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/text"
	"github.com/dstkit/dst/sched"
)

// A Result is what a hunt has found.
type Result struct {
	settings  Settings
	packages  int
	tests     []*Test
	groups    []*group
	shortened int      // tests whose seeds the user's time budget cut short
	warnings  []string // about the baseline

	Status     Status     `json:"status"`
	Incomplete []Omission `json:"incomplete"`

	Flaky     []*Finding `json:"flaky"`     // fail under some seeds, and again when those are run again
	Ordered   []*Finding `json:"ordered"`   // fail only after other tests
	Left      []*Finding `json:"left"`      // goroutines that still wait for others after the test, under some seeds
	Undecided []*Finding `json:"undecided"` // fail, but not again under the same seed
	Simulated []*Finding `json:"simulated"` // fail under every seed
	Unbuilt   []string   `json:"unbuilt"`   // packages whose tests do not build or start
	Unended   []string   `json:"unended"`   // tests that did not run under all seeds, and why
	Totals    Totals     `json:"totals"`
}

// Totals count tests by what became of them.
type Totals struct {
	Packages   int     `json:"packages"`
	Tests      int     `json:"tests"`
	Clean      int     `json:"clean"`
	Forced     int     `json:"forced"` // always 0; kept for programs that read it
	Skipped    int     `json:"skipped"`
	Unfinished int     `json:"unfinished"`
	Seeds      int     `json:"seeds"`
	Seconds    float64 `json:"seconds"`
}

// A Finding is a cause for which tests fail.
type Finding struct {
	Cause string   `json:"cause"` // its first failure's
	File  string   `json:"file,omitempty"`
	Line  int      `json:"line,omitempty"`
	ID    string   `json:"id"`    // stays when lines move; identical lines of a file share it
	Known bool     `json:"known"` // the baseline has it for all of its tests
	Gaps  []string `json:"notSimulated,omitempty"`
	Tests []Where  `json:"tests"`
	key   string
	site  string // the file, function and text of the line, and which such line of the function it is
	pkg   *pkg
}

// A Where is a test that fails for it.
type Where struct {
	Package  string `json:"package"`
	Test     string `json:"test"`
	Failed   int    `json:"failed"` // seeds
	Ran      int    `json:"ran"`
	Seed     uint64 `json:"seed"` // the first that failed
	Schedule string `json:"schedule"`
	Rerun    string `json:"rerun"`
	Entry    string `json:"entry"` // its line in a baseline
	Known    bool   `json:"known"` // the baseline has it
}

func (r *Result) left() (list []*Test) {
	for _, t := range r.tests {
		if !t.over {
			list = append(list, t)
		}
	}
	return list
}

// suspects counts the tests that have failed under some seeds and passed under others.
func (r *Result) suspects() (n int) {
	for _, t := range r.tests {
		if len(t.failed) > 0 && t.passed > 0 {
			n++
		}
	}
	return n
}

var (
	at     = regexp.MustCompile(`^\S+\.go:\d+: `)
	number = regexp.MustCompile(`0x[0-9a-f]+|\d+`)
)

// cause is what failures with the same cause have in common: the place, or a message without
// its numbers.
func cause(failure string) string {
	if m := at.FindString(failure); m != "" {
		return m
	}
	return number.ReplaceAllString(failure, "#")
}

// judge sorts out what became of the tests.
func (r *Result) judge() {
	r.Totals = Totals{Packages: r.packages, Tests: len(r.tests)}
	var passed []*Test
	for _, t := range r.tests {
		r.Totals.Seeds += t.ran()
		if !t.over && t.lost == "" {
			t.lost = outOfTime
		}
		complete := t.lost == "" || t.lost == outOfTime && r.settings.Budget && t.ran() >= first
		if t.lost != "" {
			o := Omission{unfinished, t.pkg.ImportPath, t.name, fmt.Sprintf("%s, after %s", t.lost, count(t.ran(), "seed"))}
			r.Unended = append(r.Unended, o.String())
			if complete {
				r.shortened++
			} else {
				r.omit(o)
			}
		}
		for _, l := range slices.Sorted(maps.Keys(t.left)) {
			if n := t.lefts[l]; n < t.looked && t.passed > 0 {
				w := r.put(&r.Left, t, l, t.left[l])
				w.Failed, w.Ran = n, t.looked
			}
		}
		switch {
		case len(t.failed) > 0:
			for _, s := range t.failed {
				r.add(t, s)
			}
		case !complete:
			r.Totals.Unfinished++
		case t.passed > 0:
			passed = append(passed, t)
		case t.skipped > 0:
			r.Totals.Skipped++
		}
	}
	for _, g := range r.groups {
		r.judgeOrder(g)
	}
	for _, t := range passed {
		if !t.failsInGroup {
			r.Totals.Clean++
		}
	}
	for _, k := range r.kinds() {
		slices.SortStableFunc(k.findings, func(a, b *Finding) int {
			return cmp.Or(cmp.Compare(len(b.Tests), len(a.Tests)), cmp.Compare(a.key, b.key))
		})
	}
}

func (r *Result) findings() (all []*Finding) {
	for _, k := range r.kinds() {
		all = append(all, k.findings...)
	}
	return all
}

// add adds a failure to the finding of its cause.
func (r *Result) add(t *Test, s *seed) {
	c := cause(s.failure)
	list := &r.Undecided
	switch {
	case t.passed == 0:
		list = &r.Simulated
	case t.replayed[c]:
		list = &r.Flaky
	}
	r.put(list, t, s.failure, s).Failed++
}

// put notes in a list of findings that a test has one under a seed.
func (r *Result) put(list *[]*Finding, t *Test, what string, s *seed) *Where {
	key := t.pkg.ImportPath + " " + cause(what)
	i := slices.IndexFunc(*list, func(f *Finding) bool { return f.key == key })
	if i < 0 {
		i = len(*list)
		*list = append(*list, &Finding{key: key, Cause: what, pkg: t.pkg})
	}
	f := (*list)[i]
	for _, gap := range s.gaps {
		if !slices.Contains(f.Gaps, gap) {
			f.Gaps = append(f.Gaps, gap)
		}
	}
	if i = slices.IndexFunc(f.Tests, func(w Where) bool { return w.Test == t.name }); i < 0 {
		i = len(f.Tests)
		f.Tests = append(f.Tests, Where{
			Package: t.pkg.ImportPath, Test: t.name, Ran: t.ran(), Seed: s.number, Schedule: sched.New(s.number).Strategy(),
			Rerun: t.pkg.rerun(r.settings.Command, t.pattern, s.number),
		})
	}
	return &f.Tests[i]
}

// Print prints the result for people: what matters comes last, where they look.
func (r *Result) Print(out io.Writer) error {
	w := new(strings.Builder)
	printFindings(w, "fails in simulation, under every seed: it is broken, or needs something that is not simulated", r.Simulated)
	printFindings(w, "not reproduced: failed, but not when the same seed was run again", r.Undecided)
	printFindings(w, "goroutine leaks (some seeds)", r.Left)
	printFindings(w, "fails after other tests, in the order that go test -shuffle makes", r.Ordered)
	printFindings(w, "flaky by schedule", r.Flaky)
	for _, warning := range r.warnings {
		w.WriteString(warning + "\n\n")
	}
	if len(r.Incomplete) > 0 {
		w.WriteString("incomplete:\n")
		shown := r.Incomplete[:min(len(r.Incomplete), 4*listed)]
		for _, o := range shown {
			fmt.Fprintf(w, "    %s\n", strings.ReplaceAll(strings.TrimSpace(o.String()), "\n", "\n        "))
		}
		if n := len(r.Incomplete) - len(shown); n > 0 {
			fmt.Fprintf(w, "    and %d more, which -json lists\n", n)
		}
		w.WriteString("\n")
	}
	if r.shortened > 0 {
		fmt.Fprintf(w, "stopped before %s had all %d seeds\n", count(r.shortened, "test"), r.settings.Seeds)
	}
	_, err := io.WriteString(out, text.Printable(w.String())+r.summary()+"\n")
	return err
}

func (r *Result) summary() string {
	t := r.Totals
	var parts []string
	for _, c := range []struct {
		n    int
		what string
	}{
		{t.Clean, "clean"}, {tests(r.Flaky), "flaky"}, {tests(r.Ordered), "order-dependent"}, {tests(r.Undecided), "not reproduced"},
		{tests(r.Simulated), "failing in simulation"}, {t.Unfinished, "unfinished"}, {t.Skipped, "skipped"},
	} {
		if c.n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", c.n, c.what))
		}
	}
	line := fmt.Sprintf("%s in %s, %s in %.1f s: %s", count(t.Tests, "test"), count(t.Packages, "package"), count(t.Seeds, "seed"),
		t.Seconds, cmp.Or(strings.Join(parts, ", "), "nothing ran"))
	if len(r.Incomplete) > 0 {
		line += " (incomplete)"
	}
	return line
}

// count returns a number with its noun.
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// tests counts the tests of findings.
func tests(list []*Finding) int {
	all := map[string]bool{}
	for _, f := range list {
		for _, t := range f.Tests {
			all[t.Package+" "+t.Test] = true
		}
	}
	return len(all)
}

// listed bounds how many tests are shown of a cause.
const listed = 5

func knownNote(known bool) string {
	if known {
		return " (known)"
	}
	return ""
}

func printFindings(w *strings.Builder, title string, list []*Finding) {
	if len(list) == 0 {
		return
	}
	fmt.Fprintf(w, "%s:\n\n", title)
	for _, f := range list {
		fmt.Fprintf(w, "  %s%s\n", f.Cause, knownNote(f.Known))
		for _, gap := range f.Gaps {
			fmt.Fprintf(w, "    not simulated: %s\n", gap)
		}
		// New tests come first, so that the limit does not hide them.
		newFirst := func(a, b Where) int { return cmp.Compare(knownNote(a.Known), knownNote(b.Known)) }
		for i, t := range slices.SortedStableFunc(slices.Values(f.Tests), newFirst) {
			if i == listed {
				fmt.Fprintf(w, "    and %d tests more\n", len(f.Tests)-i)
				break
			}
			fmt.Fprintf(w, "    %s: %d of %d seeds, first seed %d (schedule %s)%s\n      rerun: %s\n", t.Test, t.Failed, t.Ran, t.Seed, t.Schedule, knownNote(t.Known && !f.Known), t.Rerun)
		}
		fmt.Fprintln(w)
	}
}
