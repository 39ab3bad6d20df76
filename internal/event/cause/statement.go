package cause

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

var (
	// A sentence starts at the margin, or is an item of a list of errors.
	sentence = regexp.MustCompile(`^(\pL|\s*[*-] \pL)`)

	// A line that starts with a count or a quotation is a sentence too, unless it sums up a listing above it.
	counted = regexp.MustCompile(`^("|\d+:? \pL)`)

	// stack matches the heading of a stack, and each of its frames.
	stack = regexp.MustCompile(`(?m)^\s*(goroutine \d+ .*\]:|stack:)$|^.*\n\s+\S+\.(go|s):\d+( \+0x\w+)?$`)

	// loggedError matches the only lines of a log that count.
	loggedError = regexp.MustCompile(`^\s*\d[\d/:.+TZ -]+\s\[?(ERROR|FATAL|PANIC)\b`)

	// An indented line may be prose if it starts with a word, and does not end as a line of code does.
	// The context in a diff has both spaces and a tab.
	indented = regexp.MustCompile(`^( +|\t+)\pL+([:\s].*[^,{(\[])?$`)
)

// statement returns the distinct lines of a message that say what went wrong. It leaves out the listings
// that differ in every run: stacks, diffs, dumps, logs and histories. The result has at least one line.
func statement(message string) []string {
	const mostLines, mostBytes = 32, 32 << 10
	if !strings.Contains(message, "\n") {
		return []string{message}
	}
	if a, ok := event.ParseAssertion(message); ok {
		message = withoutLayout(a)
	}
	first, rest, _ := strings.Cut(message[:min(len(message), mostBytes)], "\n")
	lines := []string{first}
	seen := []string{withoutPlaceholders(wording(first))}
	afterListing := false
	for line := range strings.Lines(withoutStacks(rest)) {
		line = strings.TrimRight(line, " \t\r\n")
		counts := isProse(line) || counted.MatchString(line) && !afterListing
		afterListing = !counts && line != ""
		isEvidence := isViolation(lines[len(lines)-1]) && !isViolation(line)
		if !counts || isEvidence {
			continue
		}
		words := withoutPlaceholders(wording(line))
		if !slices.Contains(seen, words) && len(lines) < mostLines {
			lines = append(lines, strings.TrimLeft(line, " \t*-"))
			seen = append(seen, words)
		}
	}
	return lines
}

// withoutLayout returns the text of an assertion without its trace and its diff.
func withoutLayout(a event.Assertion) string {
	failed, _, _ := strings.Cut(a.Error, "\nDiff:\n")
	if strings.HasSuffix(text.FirstLine(failed), ":") { // as in "Received unexpected error:"
		failed = strings.Replace(failed, "\n", " ", 1)
	}
	message := strings.TrimSpace(a.Before) + " " + failed
	if a.Remark != "" {
		message += "\nMessages: " + a.Remark
	}
	return message
}

// isViolation reports whether a line names a guarantee, as those of oracles do.
func isViolation(line string) bool { return strings.Contains(line, " violated: ") }

func isProse(line string) bool {
	if sentence.MatchString(line) || loggedError.MatchString(line) {
		return true
	}
	if !indented.MatchString(line) {
		return false
	}
	words := wording(line)
	values := strings.Count(words, value)
	return len(strings.Fields(words))-values > values
}

// statementOf returns the statement of a failure without its source line.
func statementOf(f *event.Failure) []string {
	lines := statement(tally.ReplaceAllString(cmp.Or(f.Brief, f.Message), ""))
	lines[0] = strings.TrimPrefix(lines[0], f.Place.String()+": ")
	return lines
}

// Statement returns the lines of a failure's message that count in comparisons.
func Statement(f *event.Failure) string {
	return strings.Join(statement(cmp.Or(f.Brief, f.Message)), "\n")
}

// Summary returns what a message says in one line, as for a table.
func Summary(message string) string {
	const longest = 200 // bytes of a further line
	lines := statement(message)
	summary := lines[0]
	for _, line := range lines[1:] {
		summary = strings.TrimSpace(summary)
		if !strings.HasSuffix(summary, ":") && summary != "" {
			summary += ";"
		}
		summary += " " + text.Shorten(line, longest)
	}
	return summary
}

// tally matches a remark such as "(6 are missing in all)", which a smaller run may lack.
var tally = regexp.MustCompile(`(?m) \(\d+ [a-z ]+\)$`)

// Gist returns the leading words of a message's [event.Shape], without short ones, which tend to be names.
// One check may report several errors, and minimization must not turn one of them into another.
func Gist(message string) string {
	const most = 16 // from each line
	var gist []string
	for i, line := range statement(tally.ReplaceAllString(message, "")) {
		if i > 0 {
			line = wording(line)
		}
		limit := len(gist) + most
		for word := range strings.FieldsSeq(event.Shape(line)) {
			if len(word) > 2 && len(gist) < limit && !slices.Contains(gist, word) {
				gist = append(gist, word)
			}
		}
	}
	return strings.Join(gist, " ")
}

// LastError returns the wording of the innermost error in the first line of a failure's statement. A short
// one, such as "EOF", comes with the clauses that wrap it. It returns "" if there is none.
func LastError(f *event.Failure) string {
	const fewestWords = 4
	clauses := strings.Split(statementOf(f.OnFirstReplica())[0], ": ")
	for i := len(clauses) - 1; i > 0; i-- {
		words := wording(strings.Join(clauses[i:], ": "))
		if len(strings.Fields(words))-strings.Count(words, value) >= fewestWords {
			return words
		}
	}
	return ""
}

// outage matches the errors that a client gets from any server that is down or stuck.
var outage = regexp.MustCompile(`(?i)connection (refused|reset|closed)|broken pipe|no route to host|unreachable|unavailable|` +
	`timed out|i/o timeout|deadline exceeded|context canceled|closed network connection|\bEOF\b`)

// IsOutage reports whether a failure has the error of a server that is down or stuck.
func IsOutage(f *event.Failure) bool { return outage.MatchString(Statement(f)) }

// IsConsequence reports whether a failure only shows the outage that an earlier panic or exit of its run
// has caused. A wrong result, a leak or the panic of a host may be another bug.
func IsConsequence(f, earlier *event.Failure) bool {
	hostPanics := func(f *event.Failure) bool { return f.Kind == event.Panic && f.Host != "" }
	if hostPanics(f) || !hostPanics(earlier) && earlier.Kind != event.EarlyExit {
		return false
	}
	needsProcess := f.Kind == event.TimedOut || f.Kind == event.Panic
	return needsProcess && !earlier.Recovered || IsOutage(f)
}
