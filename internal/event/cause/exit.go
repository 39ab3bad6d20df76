package cause

import (
	"slices"
	"strings"
)

// LastWords returns the gist of the output that says why a process has exited. That is its last line
// outside a stack, after an error that closely precedes it.
func LastWords(output []string) string {
	const longestStack, closely = 200, 3 // lines
	end := strings.Join(output[max(0, len(output)-longestStack):], "\n")
	lines := strings.Split(strings.TrimSpace(withoutStacks(end)), "\n")
	last := lines[len(lines)-1]
	recent := lines[max(0, len(lines)-closely):]
	if i := slices.IndexFunc(recent, LooksLikeError); i >= 0 && !LooksLikeError(last) {
		return Gist(recent[i]) + " " + Gist(last)
	}
	return Gist(last)
}

// withoutStacks removes the stacks from a text. It spares most logs the slow regular expression.
func withoutStacks(text string) string {
	for line := range strings.Lines(text) {
		if mayBeInStack(line) {
			return stack.ReplaceAllString(text, "")
		}
	}
	return text
}

// mayBeInStack reports whether a match of [stack] can end with a line.
func mayBeInStack(line string) bool {
	first, rest, _ := strings.Cut(strings.Trim(line, " \t\n\f\r"), " ")
	if rest != "" && !strings.HasPrefix(rest, "+0x") {
		return first == "goroutine"
	}
	return first == "stack:" || strings.Contains(first, ".go:") || strings.Contains(first, ".s:")
}

// LooksLikeError reports whether a line of a program's output may report an error.
func LooksLikeError(line string) bool {
	s := strings.ToLower(line)
	return strings.Contains(s, "err") || strings.Contains(s, "fail") || strings.Contains(s, "fatal")
}
