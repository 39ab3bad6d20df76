package cause

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

var (
	// prose matches a line that starts with a word, an item of a list of errors, and an error in a log. An
	// indented line must not end as one of code does, and the context in a diff has both spaces and a tab.
	prose = regexp.MustCompile(`^\pL|^\s*[*-] \pL|^\s*\d[\d/:.+TZ -]+\s\[?(ERROR|FATAL|PANIC)\b|^( +|\t+)\pL+([:\s].*[^,{(\[])?$`)

	// A line that starts with a count or a quotation is a sentence too, unless it sums up a listing above it.
	counted = regexp.MustCompile(`^("|\d+:? \pL)`)

	// stack matches the heading of a stack, and each of its frames.
	stack = regexp.MustCompile(`(?m)^\s*(goroutine \d+ .*\]:|stack:)$|^.*\n\s+\S+\.(go|s):\d+( \+0x\w+)?$`)
)

// statement returns the distinct lines of a text that say what went wrong. It leaves out the listings
// that differ in every run: stacks, diffs, dumps, logs and histories. The result has at least one line.
func statement(message string) []string {
	const mostLines, mostBytes, longestLine = 32, 32 << 10, 1000
	if !strings.Contains(message, "\n") {
		return []string{oneLine(message, longestLine)}
	}
	if a, ok := event.ParseAssertion(message); ok {
		message = withoutLayout(a)
	}
	first, rest, _ := strings.Cut(text.Shorten(message, mostBytes), "\n")
	lines := []string{oneLine(first, longestLine)}
	afterListing := false
	for line := range strings.Lines(stack.ReplaceAllString(rest, "")) {
		line = strings.TrimRight(line, " \t\r\n")
		counts := prose.MatchString(line) || counted.MatchString(line) && !afterListing
		afterListing = !counts && line != ""
		line = oneLine(strings.TrimLeft(line, " \t*-"), longestLine)
		isRepeated := slices.ContainsFunc(lines, func(old string) bool { return Alike(old, line) })
		switch {
		case !counts || isRepeated || len(lines) == mostLines:
		case len(lines) == 1 && (lines[0] == "" || strings.HasSuffix(lines[0], ":")): // it only introduces this line
			lines[0] = strings.TrimSpace(lines[0] + " " + line)
		default:
			lines = append(lines, line)
		}
	}
	return lines
}

// oneLine returns the start of a line with single spaces, and as valid UTF-8, which JSON does not change.
func oneLine(line string, bytes int) string {
	return strings.Join(strings.Fields(strings.ToValidUTF8(text.Shorten(line, bytes), "?")), " ")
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

// LastError returns the innermost error in the first line of a failure's text. A short one, such as "EOF",
// comes with the clauses that wrap it. It returns "" if there is none.
func LastError(f *event.Failure) string {
	const fewestWords = 4
	clauses := strings.Split(statement(f.Text)[0], ": ")
	for i := len(clauses) - 1; i >= 0; i-- {
		last := strings.Join(clauses[i:], ": ")
		isWrapped := i > 0 || f.Kind != event.FailedCheck
		if isWrapped && len(plainWords(last)) >= fewestWords {
			return last
		}
	}
	return ""
}

// outage matches the errors that a client gets from any server that is down or stuck.
var outage = regexp.MustCompile(`(?i)connection (refused|reset|closed)|broken pipe|no route to host|unreachable|unavailable|` +
	`timed out|i/o timeout|deadline exceeded|context canceled|closed network connection|\bEOF\b`)

// ShowsOutage reports whether a failure has such an error.
func ShowsOutage(f *event.Failure) bool { return outage.MatchString(Summary(f.Text)) }

// IsConsequence reports whether a failure only shows the outage that an earlier one of its run has caused or
// reported. A wrong result, a leak or the panic of a host may be another bug.
func IsConsequence(f, earlier *event.Failure) bool {
	hostPanics := func(f *event.Failure) bool { return f.Kind == event.Panic && f.Host != "" }
	switch {
	case earlier.Kind == event.TimedOut: // a goroutine that is blocked has a place of its own
		return f.Identity().Kind == event.TimedOut && ShowsOutage(f)
	case hostPanics(f) || !hostPanics(earlier) && earlier.Kind != event.EarlyExit:
		return false
	}
	needsProcess := f.Kind == event.TimedOut || f.Kind == event.Panic
	return needsProcess && !earlier.Recovered || ShowsOutage(f)
}
