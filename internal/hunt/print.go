package hunt

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/sched"
)

// Print prints the result for a terminal, with the most important kind of findings last.
func (r *Result) Print(out io.Writer) error {
	w := new(strings.Builder)
	printFindings(w, "fails in simulation, under every seed: the test is broken or needs something that is not simulated", r.Simulated)
	printFindings(w, "not reproduced: failed, but not when the same seed was run again", r.Undecided)
	printFindings(w, fmt.Sprintf("timing-sensitive (fails only under stalls of over %v; a warning)", sched.DefaultMaxStall), r.TimingSensitive)
	printFindings(w, "clock-sensitive (fails only at a very rare moment; a warning)", r.ClockSensitive)
	printFindings(w, "goroutine leaks (some seeds)", r.Left)
	printFindings(w, "order-dependent (the result depends on which tests ran before)", r.Ordered)
	printFindings(w, "data races", r.Races)
	for _, kind := range []report.Flakiness{report.ByUnknown, report.ByClock, report.BySchedule, report.BySelect, report.ByRandom, report.ByMapOrder} {
		printFindings(w, kind.Title(), r.flakyBy(kind))
	}
	printFaults(w, r.Faults)
	for _, warning := range r.warnings {
		w.WriteString(warning + "\n\n")
	}
	if len(r.Incomplete) > 0 {
		w.WriteString("incomplete:\n")
		all := foldRefusals(r.Incomplete)
		if n := len(r.shortened.omissions); n > listed {
			all = slices.DeleteFunc(slices.Clone(all), func(o ci.Omission) bool { return r.shortened.omissions[o] })
			fmt.Fprintf(w, "    %d tests, which -json lists: %s\n", n, outOfTime)
		}
		shown := all[:min(len(all), 4*listed)]
		for _, o := range shown {
			fmt.Fprintf(w, "    %s\n", strings.ReplaceAll(strings.TrimSpace(o.String()), "\n", "\n        "))
		}
		if n := len(all) - len(shown); n > 0 {
			fmt.Fprintf(w, "    and %d more, which -json lists\n", n)
		}
		w.WriteString("\n")
	}
	if len(r.shortened.tests) > 0 {
		fmt.Fprintln(w, r.shortenedLine())
	}
	_, err := io.WriteString(out, text.Printable(w.String())+r.summary()+"\n")
	return err
}

func (r *Result) summary() string {
	t := r.Totals
	var parts []string
	clean := "clean"
	if t.Faults != nil {
		clean = "passing without a fault"
	}
	var warned []string
	if t.TimingSensitive > 0 {
		warned = append(warned, fmt.Sprint(t.TimingSensitive, " timing-sensitive"))
	}
	if t.ClockSensitive > 0 {
		warned = append(warned, fmt.Sprint(t.ClockSensitive, " clock-sensitive"))
	}
	if len(warned) > 0 {
		clean = "clean (" + strings.Join(warned, ", ") + ")"
	}
	for _, c := range []struct {
		n    int
		what string
	}{
		{t.Clean, clean}, {tests(r.Flaky), "flaky"}, {tests(r.Races), "with a data race"},
		{tests(r.Ordered), "order-dependent"}, {tests(r.Undecided), "not reproduced"},
		{tests(r.Simulated), "failing in simulation"}, {t.Unfinished, "unfinished"}, {t.Skipped, "skipped"},
	} {
		if c.n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", c.n, c.what))
		}
	}
	line := fmt.Sprintf("%s in %s, %s in %.1f s: %s", text.Count(t.Tests, "test"), text.Count(t.Packages, "package"), text.Count(t.Seeds, "seed"),
		t.Seconds, cmp.Or(strings.Join(parts, ", "), "nothing ran"))
	if t.Faults != nil {
		line = fmt.Sprintf("%s in %s, in %.1f s: %s\n%s", text.Count(t.Tests, "test"), text.Count(t.Packages, "package"), t.Seconds,
			cmp.Or(strings.Join(parts, ", "), "nothing ran"), t.Faults.summary(len(r.Faults)))
	}
	if len(r.Incomplete) > 0 {
		line += " (incomplete)"
	}
	return line
}

// tests counts the tests of findings.
func tests(list []*ci.Finding) int {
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

// printFaults prints the first test of each finding, since the others have the same stacks.
func printFaults(w *strings.Builder, list []*ci.Finding) {
	if len(list) > 0 {
		w.WriteString("mishandled errors:\n\n")
	}
	for _, f := range list {
		fmt.Fprintf(w, "  %s%s\n    %s\n", f.Cause, knownNote(f.Known), strings.ReplaceAll(f.Tests[0].Summary(), "\n", "\n      "))
		if n := len(f.Tests) - 1; n > 0 {
			fmt.Fprintf(w, "    and %s\n", text.Count(n, "more test"))
		}
		fmt.Fprintln(w)
	}
}

func printFindings(w *strings.Builder, title string, list []*ci.Finding) {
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
		newFirst := func(a, b *ci.Occurrence) int { return cmp.Compare(knownNote(a.Known), knownNote(b.Known)) }
		for i, t := range slices.SortedStableFunc(slices.Values(f.Tests), newFirst) {
			if i == listed {
				fmt.Fprintf(w, "    and %s\n", text.Count(len(f.Tests)-i, "more test"))
				break
			}
			fmt.Fprintf(w, "   %s %s\n", knownNote(t.Known && !f.Known), strings.ReplaceAll(t.Summary(), "\n", "\n      "))
		}
		fmt.Fprintln(w)
	}
}
