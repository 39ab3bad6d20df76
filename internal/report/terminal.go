package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
)

// Limits of the terminal output.
const (
	fullBlocks     = 5 // reports of a test that are shown in full
	listedSeeds    = 12
	listedFailures = 3 // of one run
	listedCauses   = 8 // failures of one run, if they have different causes
	stackFrames    = 5
	fileRows       = 200 // of a timeline in a file
	contextLines   = 14  // of details, facts and the log together
	messageLines   = 8
	detailLines    = 12
	findingLines   = 48 // of a detail that is itself the finding
)

// Results formats the failures of a test: a block for each of the commonest causes, and a table of all,
// unless one block says as much.
func Results(reports []*Report, groups []Group, passing Group) string {
	shown := inFull(reports)
	groups = slices.Clone(groups)
	for i, g := range groups {
		for _, r := range g.Reports {
			if !slices.Contains(shown, r) {
				groups[i].omitted = append(groups[i].omitted, r)
			}
		}
	}
	saysMore := func(g Group) bool {
		compares := g.Seeds > 1 && len(groups) > 1
		lacksBlock := g.omitted != nil || g.Reports == nil && !g.Later
		return compares || lacksBlock || g.mark() != ""
	}
	table := ""
	var row block
	if slices.ContainsFunc(groups, saysMore) {
		table = Table(groups, passing)
	} else if len(groups) == 1 && groups[0].Seeds > 1 {
		for _, other := range groups[0].Others {
			if !slices.ContainsFunc(shown, func(r *Report) bool { return r.Summary() == other }) {
				row.add("also: ", cell(other))
			}
		}
		row.add("faults: ", groups[0].Requirement(passing))
	}
	var b strings.Builder
	for _, r := range shown {
		b.WriteString(r.block(row).String() + "\n")
	}
	return b.String() + table
}

// inFull returns the reports that get a block, in their order. A saved failure may have no row in the table.
func inFull(reports []*Report) []*Report {
	bySeeds := slices.SortedStableFunc(slices.Values(reports), func(a, b *Report) int { return len(b.Seeds) - len(a.Seeds) })
	isRare := func(r *Report) bool { return r.Saved == "" && slices.Index(bySeeds, r) >= fullBlocks }
	return slices.DeleteFunc(slices.Clone(reports), isRare)
}

// Announcement says that a seed has failed, for the time until its block is printed.
func (r *Report) Announcement() string {
	b := block{strings.TrimSuffix(r.titled(r.Failures[0].Place.Path(), false), ": ")}
	b.add("rerun: ", r.Rerun)
	b.add("report: ", r.File)
	return b.String()
}

// Result formats the failure of a seed for its subtest.
func (r *Report) Result() string {
	b := block{r.title(false)}
	b.add("", indent(r.panicStack()))
	b.add("rerun: ", r.Rerun)
	b.add("report: ", r.File)
	return b.String()
}

// Block formats the report for a terminal. Lines after the first are indented.
func (r *Report) Block() string { return r.block(nil).String() }

// block takes the lines of the report's row, unless a table has them.
func (r *Report) block(row block) block {
	// Times of the original run must not appear beside the timeline of a minimized one.
	timed := r.Diagnosis == nil || !r.Diagnosis.Minimized
	b := block{r.title(timed)}
	b.add("", indent(r.detail()))
	failures := r.Described()
	b.add("", failures[0].Advice)
	if r.Diagnosis == nil { // the facts are about the first failure
		b = append(b, r.Explanation...)
	}
	shown := []event.Failure{failures[0]}
	for _, f := range failures {
		symptom := cause.Of(&f)
		isAlike := func(g event.Failure) bool { return cause.Of(&g).Same(symptom) }
		most := listedCauses
		if slices.ContainsFunc(shown, isAlike) {
			most = listedFailures
		}
		differsOnlyInValues := func(g event.Failure) bool {
			return g.Message == f.Message || g.Host == f.Host && isAlike(g) && cause.Of(&g).PlainWords() == symptom.PlainWords()
		}
		if len(shown) >= most || slices.ContainsFunc(shown, differsOnlyInValues) {
			continue
		}
		shown = append(shown, f)
		message := head(readable(f.Message), listedFailures)
		switch {
		case f.Kind == event.Race: // its time is unknown
			b.add("also: ", message)
		case timed:
			b.add("then at "+text.Seconds(f.At)+": ", message)
		default:
			b.add("then: ", message)
		}
		if f.Kind == event.Panic && !slices.Equal(f.Stack, failures[0].Stack) {
			b.add("", indent(stackLines(f)))
		}
	}
	omitted := len(failures) - len(shown)
	if timed {
		omitted += r.Omitted
	}
	if omitted > 0 {
		b.add("and ", text.Count(omitted, "more failure"))
	}
	if r.Diagnosis != nil {
		b = append(b, r.Explanation...)
	}
	const leastRoom = 4
	room := contextLines - len(r.Explanation) - strings.Count(r.detail(), "\n")
	if r.Diagnosis == nil && room >= leastRoom && r.Failures[0].Kind != event.WrongAnswer { // whose log is mostly of other runs
		b.add(logTitle(r.Failures[0]), indent(tail(r.LogTail, room)))
	}
	b.add("", r.seedsLine())
	b = append(b, row...)
	b = append(b, r.Notes...)
	for _, hint := range r.Hints {
		b.add("possibly unrelated, ", hint.Text())
	}
	b.add("Chaos profile: ", r.Profile)
	b.add("rerun: ", r.Rerun)
	b.add("rerun minimized: ", r.RerunMinimized)
	b.add("continue minimizing: ", r.Continue)
	b.add("diagnose ", r.Diagnose.String())
	b.add("set aside: ", strings.Join(r.SetAside, " or "))
	b.add("packets: ", r.Packets)
	b.add("report: ", r.File)
	b.add("page: ", r.Page)
	return b
}

func logTitle(f event.Failure) string {
	if f.Kind == event.TimedOut {
		return "log up to the last progress:\n"
	}
	return "log up to the failure:\n"
}

// seedsLine lists the seeds with the report's cause, or is "" if there is no other.
func (r *Report) seedsLine() string {
	if !slices.ContainsFunc(r.Seeds, func(seed uint64) bool { return seed != r.Seed || r.Saved != "" }) {
		return ""
	}
	assigned := slices.DeleteFunc(slices.Clone(r.Seeds), func(seed uint64) bool { return slices.Contains(r.Minimized, seed) })
	count := text.Count(len(r.Seeds), "seed")
	switch {
	case len(r.Minimized) == 0:
		return count + " failed at the same check: " + ListSeeds(r.Seeds, listedSeeds)
	case len(assigned) == 0:
		return count + " have this cause: " + ListSeeds(r.Seeds, listedSeeds)
	}
	return fmt.Sprintf("%s have this cause: %s by minimization, and by their message alone %s",
		count, ListSeeds(r.Minimized, listedSeeds), ListSeeds(assigned, listedSeeds))
}

// panicStack returns the start of the stack, if the first failure is a panic.
func (r *Report) panicStack() string {
	if f := r.Described()[0]; f.Kind == event.Panic {
		return stackLines(f)
	}
	return ""
}

func stackLines(f event.Failure) (lines string) {
	for _, frame := range f.Stack {
		lines += fmt.Sprintf("%s  %s\n", frame.Func(), frame.Path())
	}
	return head(lines, stackFrames)
}

func (r *Report) title(timed bool) string {
	return r.titled(head(readable(r.Described()[0].Message), messageLines), timed)
}

// readable returns a message without the layout and the trace of package testify.
func readable(message string) string {
	a, ok := event.ParseAssertion(message)
	if !ok {
		return message
	}
	start := strings.TrimSpace(a.Before)
	if remark := strings.TrimSpace(a.Remark); remark != "" { // a long diff would hide it
		start += " " + remark + ":"
	}
	return strings.TrimSpace(start + " " + a.Error)
}

func (r *Report) titled(message string, timed bool) string {
	f, subject, how := r.Described()[0], fmt.Sprintf("seed %d", r.Seed), ""
	if r.Saved != "" {
		subject = "regression case " + r.Saved
	}
	if r.Expected {
		how = " as expected"
	} else if timed && f.Kind != event.Race && !r.Untimed {
		how = " at " + text.Seconds(f.At) + " of virtual time"
	}
	return fmt.Sprintf("%s failed%s: %s", subject, how, message)
}

// detail returns the start of the first failure's stack or other details.
func (r *Report) detail() string {
	switch f := r.Described()[0]; {
	case f.Kind == event.WrongAnswer, f.Kind == event.Divergence, f.Kind == event.Escape, f.Kind == event.ToolError, f.Kind == event.Race && f.Name != "":
		return head(f.Detail, findingLines)
	case len(f.Stack) > 0 && (f.Kind == event.Panic || f.Kind == event.FailedCheck || f.Kind == event.TimedOut || f.Kind == event.Leak):
		return stackLines(f)
	case f.Kind == event.Hang && r.Account().Best() != "" && len(r.Account().Facts[0].Events) > 1:
		return "" // a chain has the stacks that matter
	default:
		return head(f.Detail, detailLines)
	}
}

// Text formats the report as a file, with everything that is known about the original run.
func (r *Report) Text(o *trial.Outcome) string {
	b := block{r.Test, fmt.Sprintf("seed %d, fingerprint %#016x, %d steps, %v of virtual time, schedule %s", r.Seed, o.Fingerprint(), o.Steps(), o.Elapsed(), o.Strategy())}
	b.add("Chaos profile: ", r.Profile)
	b.add("rerun: ", r.Rerun)
	b.add("packets: ", r.Packets)
	b.add("page: ", r.Page)
	b.add("\nnotes:\n", indent(strings.Join(r.Notes, "\n")))
	for _, hint := range r.Hints {
		b.add("possibly unrelated, ", hint.Text())
	}
	if d := r.Diagnosis; d != nil {
		b.add("\ndiagnosis:\n", indent(strings.Join(d.FullLines(), "\n")))
		if d.Minimized {
			b.add("\nthe minimized run failed at "+text.Seconds(d.Failure.At)+": ", d.Failure.Message)
			for _, f := range d.Later {
				b.add("then: ", f.Message)
			}
		}
	} else if r.Seen != nil {
		b.add("\nfacts:\n", indent(strings.Join(r.Seen.Lines(fileRows), "\n")))
	}
	b.add("\nstacks of that run:\n", formatStacks(r.stacks()))
	for _, f := range r.Failures {
		when := " at " + text.Seconds(f.At)
		if f.Kind == event.Race {
			when = ""
		}
		b.add("\nthe original run failed"+when+": ", f.Message+"\n"+f.Detail)
		for i := 0; f.Detail == "" && i < len(f.Stack); i++ {
			b.add("    ", fmt.Sprintf("%s  %s:%d", f.Stack[i].Func(), f.Stack[i].File, f.Stack[i].Line))
		}
		b.add("", f.Advice)
	}
	if r.Omitted > 0 {
		b.add("\n… and ", text.Count(r.Omitted, "more failure"))
	}
	b.add("\nnot simulated:\n", indent(strings.Join(r.Gaps, "\n")))
	var binaries string
	for _, binary := range r.Binaries {
		binaries += fmt.Sprintln(binary.Digest, binary.Path)
	}
	b.add("\ninstalled files (the start of their SHA-256 sums):\n", indent(binaries))
	var layout string
	for _, fact := range r.Layout {
		layout += fmt.Sprintf("%s %-8s %s\n", fact.Digest, fact.Aspect, fact.Path)
	}
	b.add("\nother real files that hosts read, looked up or listed (zeros if absent):\n", indent(layout))
	b.add("\nblocked goroutines, when the original run failed:\n", formatStacks(blockedStacks(o.BlockedAtFailure)))
	b.add("\nhosts:\n", o.Hosts.String())
	b.add("\nlog (virtual time, host, text; - is the test):\n", o.Journal.Text())
	return text.Printable(strings.Join(b, "\n") + "\n")
}

// ListSeeds formats the first n of some seeds.
func ListSeeds(seeds []uint64, n int) string {
	var words []string
	for _, seed := range seeds[:min(n, len(seeds))] {
		words = append(words, strconv.FormatUint(seed, 10))
	}
	if len(seeds) > n {
		words = append(words, "…")
	}
	return strings.Join(words, ", ")
}

// A block is a title followed by the lines that belong to it.
type block []string

// add adds a labelled value, unless it is blank.
func (b *block) add(label, value string) {
	if strings.TrimSpace(value) != "" {
		*b = append(*b, label+strings.TrimSuffix(value, "\n"))
	}
}

func (b block) String() string {
	return text.Printable(strings.TrimSpace(indent(strings.Join(b, "\n"))))
}

func indent(s string) string {
	return "    " + strings.ReplaceAll(strings.TrimSuffix(s, "\n"), "\n", "\n    ")
}

// head returns about the first n lines of s, and says how many it omits.
func head(s string, n int) string {
	lines := strings.Split(strings.TrimSuffix(s, "\n"), "\n")
	if len(lines) > n+1 {
		lines = append(lines[:n], fmt.Sprintf("… %d more lines", len(lines)-n))
	}
	return strings.Join(lines, "\n")
}

// tail returns about the last n lines of s, and marks a cut.
func tail(s string, n int) string {
	lines := strings.Split(strings.TrimSuffix(s, "\n"), "\n")
	if len(lines) > n {
		lines = append([]string{"…"}, lines[len(lines)-n+1:]...)
	}
	return strings.Join(lines, "\n")
}
