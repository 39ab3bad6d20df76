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
	end = strings.TrimSpace(stack.ReplaceAllString(end, ""))
	lines := strings.Split(end, "\n")
	last := lines[len(lines)-1]
	recent := lines[max(0, len(lines)-closely):]
	if i := slices.IndexFunc(recent, LooksLikeError); i >= 0 && !LooksLikeError(last) {
		return Gist(recent[i]) + " " + Gist(last)
	}
	return Gist(last)
}

// LooksLikeError reports whether a line of a program's output may report an error.
func LooksLikeError(line string) bool {
	s := strings.ToLower(line)
	return strings.Contains(s, "err") || strings.Contains(s, "fail") || strings.Contains(s, "fatal")
}
