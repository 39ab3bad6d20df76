package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
)

// Agree returns nil if all states are equal, such as those of replicas, or of a model and a
// store. Their names are those of the map. Otherwise the error says which agree, and how one
// of the others differs from them, as package cmp writes it: see there for options, and for
// fields that are not exported.
func Agree[S any](states map[string]S, options ...cmp.Option) error {
	var groups [][]string // of states that are equal
next:
	for _, name := range slices.Sorted(maps.Keys(states)) {
		for i, g := range groups {
			if cmp.Equal(states[g[0]], states[name], options...) {
				groups[i] = append(g, name)
				continue next
			}
		}
		groups = append(groups, []string{name})
	}
	if len(groups) < 2 {
		return nil
	}
	slices.SortStableFunc(groups, func(a, b []string) int { return len(b) - len(a) })
	var b strings.Builder
	for i, g := range groups {
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(strings.Join(g, " = "))
	}
	one, other := groups[0][0], groups[1][0]
	const format = "%d states differ (%s); - is only in %s, + only in %s:\n%s"
	return disagreement(fmt.Sprintf(format, len(groups), b.String(), one, other, Diff(states[one], states[other], options...)))
}

// A disagreement is the error of [Agree].
type disagreement string

func (d disagreement) Error() string     { return string(d) }
func (d disagreement) Guarantee() string { return "agreement" }

// maxDiff limits the length of a diff, in lines.
const maxDiff = 40

// Diff returns how b differs from a, as [cmp.Diff] writes it, or "" if they are equal. What
// is too long is cut, with a count.
func Diff[S any](a, b S, options ...cmp.Option) string {
	text := strings.ReplaceAll(cmp.Diff(a, b, options...), "\u00a0", " ") // package cmp mixes them, at random
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) <= maxDiff {
		return strings.Join(lines, "\n")
	}
	changed := 0
	for _, line := range lines[maxDiff:] {
		if strings.HasPrefix(line, "-") || strings.HasPrefix(line, "+") {
			changed++
		}
	}
	return fmt.Sprintf("%s\n… %d lines more, of which %d differ", strings.Join(lines[:maxDiff], "\n"), len(lines)-maxDiff, changed)
}
