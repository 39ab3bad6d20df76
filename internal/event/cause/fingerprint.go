package cause

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
)

// Fingerprint returns a text for the tools that can only test causes for equality. It is as close to the
// level [Night] as a text can be: it has no line numbers, only the words that all seeds have had, and
// the same faults for those that can stand in for each other.
func (c Cause) Fingerprint() string {
	words := strings.Fields(c.Words())
	for _, other := range c.Seen.Symptoms {
		if other.Key == c.Key && !other.IsGeneral() {
			shared := strings.Fields(other.Words())
			words = slices.DeleteFunc(words, func(word string) bool { return !slices.Contains(shared, word) })
		}
	}
	k := c.Unmoved()
	parts := []string{string(k.Kind), k.Place.File, k.Place.Function, k.Name, strings.Join(words, " ")}
	if r := c.Requires; r != nil && len(r.Faults) > 0 && !r.Unproven {
		parts = append(parts, fmt.Sprintf("faults %#x", r.Faults.Families().Broad()))
		parts = append(parts, strings.Join(r.pointsOf(fileFaults|point.CustomFaults), "; "))
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}
