package text

import (
	"fmt"
	"strings"
	"unicode"
)

// WithoutNumbers returns the start of a message, with an ellipsis for each word that has a digit. The
// seeds of a sweep can then share a notice.
func WithoutNumbers(message string) string {
	endsWord := func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`"=,(){}`, c) }
	var result strings.Builder
	rest := FirstLine(WithoutColors(message))
	for rest != "" {
		end := strings.IndexFunc(rest, endsWord)
		if end < 0 {
			end = len(rest)
		}
		word := rest[:max(end, 1)]
		rest = rest[len(word):]
		if strings.ContainsFunc(word, unicode.IsDigit) {
			word = "…"
		}
		result.WriteString(word)
	}
	return fmt.Sprintf("%.300s", result.String())
}
