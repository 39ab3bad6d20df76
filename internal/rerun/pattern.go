package rerun

import (
	"regexp"
	"strings"
)

// RunPattern returns the value of -run that selects only the given test.
func RunPattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}
