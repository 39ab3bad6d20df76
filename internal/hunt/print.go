package hunt

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report/ci"
)

// A layout bounds the parts of a report.
type layout struct {
	findingLines int // after which causes get a line each
	briefs       int // such lines
	tests        int // that are described for a cause
	omissions    int
	messageLines int // of an omission or a notice
}

var (
	oneScreen  = layout{findingLines: 20, briefs: 6, tests: 1, omissions: 4, messageLines: 4}
	everything = layout{math.MaxInt, math.MaxInt, math.MaxInt, math.MaxInt, math.MaxInt}
)

// listed bounds the names in a list.
const listed = 5

// Print prints the result for a terminal, with the most important cause first and the advice last.
// It fits a screen if a page has the rest, unless the user has asked for everything.
func (r *Result) Print(out io.Writer) error {
	w, bounds := new(strings.Builder), oneScreen
	if r.settings.Verbose() || r.Page == "" {
		bounds = everything
	} else if r.settings.Requests != "" { // a finding takes half a screen, and each failed request needs an edit
		bounds.findingLines, bounds.briefs, bounds.omissions, bounds.messageLines = 60, max(20, len(r.Requests)+len(r.Undecided)), 10, 30
	}
	if r.requests != nil && r.settings.Verbose() {
		r.requests.printCleanRun(w)
	}
	bounds.printListings(w, r.listings())
	r.printOmissions(w, bounds)
	for _, warning := range r.warnings {
		fmt.Fprintln(w, bounds.cut(warning))
	}
	if len(r.warnings) > 0 {
		fmt.Fprintln(w)
	}
	if r.Page != "" {
		fmt.Fprintln(w, "page:", r.Page)
	}
	if len(r.shortened.tests) > 0 && !r.interrupted {
		fmt.Fprintln(w, r.shortenedLine())
	}
	if fmt.Fprintln(w, r.summary()); r.Next != "" {
		fmt.Fprintln(w, r.lastAdvice())
	}
	_, err := io.WriteString(out, text.Printable(w.String()))
	return err
}

// printListings describes the first causes, and names the next ones.
func (b layout) printListings(w io.Writer, all []*listing) {
	described := 0
	for lines := 0; described < len(all); described++ {
		if lines += strings.Count(b.describe(all[described]), "\n") + 1; lines > b.findingLines && described > 0 {
			break
		}
	}
	for _, group := range byHeading(all[:described]) {
		fmt.Fprintf(w, "%s:\n\n", group[0].heading)
		for _, l := range group {
			fmt.Fprintln(w, b.describe(l))
		}
	}
	rest := all[described:]
	if len(rest) == 0 {
		return
	}
	fmt.Fprintf(w, "%s, which the page and -v describe:\n", text.Count(len(rest), "more cause"))
	for _, l := range rest[:min(len(rest), b.briefs)] {
		first := l.tests()[0]
		cause := text.Shorten(l.findings[0].Cause, briefCause)
		if first.Trial != nil && first.Trial.Subjects != nil {
			cause += " (" + first.Trial.Differs() + ")"
		}
		fmt.Fprintf(w, "  %s: %s: %s\n", l.heading.name, first.Name(), cause+knownNote(l.class == inBaseline))
	}
	if len(rest) > b.briefs {
		fmt.Fprintln(w, "  …")
	}
	fmt.Fprintln(w)
}

const briefCause = 100 // bytes

// describe returns the lines for one cause.
func (b layout) describe(l *listing) string {
	w := new(strings.Builder)
	fmt.Fprintf(w, "  %s\n", l.title())
	var gaps []string
	for _, f := range l.findings {
		gaps = extend(gaps, f.Gaps)
	}
	for _, gap := range gaps {
		fmt.Fprintf(w, "    not simulated: %s\n", gap)
	}
	var others []string
	shown := l.findings[0]
	for i, o := range l.tests() {
		if i >= b.tests || i > 0 && (o.Fault != "" || o.Trial != nil) { // with a fault, the others have the same stacks
			others = extend(others, []string{o.Name()})
			continue
		}
		if f := l.findingOf(o); f != shown {
			shown = f
			fmt.Fprintf(w, "  also %s\n", f.Cause)
		}
		fmt.Fprintf(w, "   %s %s\n", knownNote(o.Known && l.class != inBaseline), strings.ReplaceAll(o.Summary(), "\n", "\n      "))
	}
	if len(others) > 0 {
		fmt.Fprintf(w, "    also in: %s\n", text.List(abridged(others)))
	}
	return w.String()
}

// printOmissions prints the work that was not done, with each message once.
func (r *Result) printOmissions(w io.Writer, b layout) {
	var lines []string
	all := r.unlisted()
	if n := len(r.shortened.omissions); n > listed {
		all = slices.DeleteFunc(all, func(o ci.Omission) bool { return r.shortened.omissions[o] })
		lines = append(lines, fmt.Sprintf("%d tests, which -json lists: %s", n, r.whyStopped()))
	}
	for _, o := range foldOmissions(all) {
		lines = append(lines, b.cut(strings.TrimSpace(o.String())))
	}
	if len(lines) == 0 {
		return
	}
	fmt.Fprintln(w, "incomplete:")
	for _, line := range lines[:min(len(lines), b.omissions)] {
		fmt.Fprintf(w, "    %s\n", strings.ReplaceAll(line, "\n", "\n        "))
	}
	if n := len(lines) - b.omissions; n > 0 {
		fmt.Fprintf(w, "    and %d more, which the page and -v list\n", n)
	}
	fmt.Fprintln(w)
}

// foldOmissions merges the omissions of tests, and of packages, that have the same message.
func foldOmissions(all []ci.Omission) (list []ci.Omission) {
	key := func(o ci.Omission) string { return fmt.Sprint(o.Reason, o.Test == "", o.Message) }
	others := map[string]int{}
	for _, o := range all {
		if others[key(o)]++; others[key(o)] == 1 {
			list = append(list, o)
		}
	}
	for i, o := range list {
		if n := others[key(o)] - 1; n > 0 && o.Test != "" {
			list[i].Test += " and " + text.Count(n, "more test")
		} else if n > 0 && o.Package != "" {
			list[i].Package += " and " + text.Count(n, "more package")
		}
	}
	return list
}

// cut returns the first lines of a message.
func (b layout) cut(message string) string {
	if lines := strings.Split(message, "\n"); len(lines) > b.messageLines {
		return strings.Join(lines[:b.messageLines], "\n") + " …"
	}
	return message
}

func (r *Result) summary() string {
	t := r.Totals
	if t.Requests != nil {
		return t.Requests.summary(r)
	} else if r.settings.Requests != "" {
		return "no request was tried (incomplete)"
	}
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
