package hunt

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A Filter selects tests and subtests as the -run flag of go test does. An empty one selects all.
type Filter []branch

// A branch is one alternative of a filter.
type branch struct {
	top      *regexp.Regexp
	subtests string // the rest of the alternative, from its first slash
}

// ParseFilter parses the value of -run.
func ParseFilter(pattern string) (Filter, error) {
	var f Filter
	if pattern == "" {
		return nil, nil
	}
	for _, alternative := range split(pattern, '|') {
		for depth, level := range split(alternative, '/') {
			re, err := regexp.Compile(strings.Map(underscore, level))
			if err != nil {
				return nil, fmt.Errorf("expected regular expressions separated by slashes: %w", err)
			}
			if depth == 0 {
				f = append(f, branch{re, alternative[len(level):]})
			}
		}
	}
	return f, nil
}

// underscore replaces white space as package testing does in names and patterns.
func underscore(r rune) rune {
	if unicode.IsSpace(r) {
		return '_'
	}
	return r
}

// patternToken matches an escape, a character class or a single character.
var patternToken = regexp.MustCompile(`(?s)\\.|\[(?:\\.|\[:\^?\w+:\]|[^\]])*\]|.`)

// split cuts a pattern at each separator that is not escaped, in a class or in a group.
func split(pattern string, separator byte) (parts []string) {
	start, groups := 0, 0
	for _, at := range patternToken.FindAllStringIndex(pattern, -1) {
		switch c := pattern[at[0]]; {
		case c == '(':
			groups++
		case c == ')':
			groups--
		case c == separator && groups == 0:
			parts, start = append(parts, pattern[start:at[0]]), at[1]
		}
	}
	return append(parts, pattern[start:])
}

// narrow returns the -run pattern for what f selects of one top-level test, or "" for nothing.
// Narrowing the result again does not change it, so a rerun has the same arguments as the hunt.
func (f Filter) narrow(test string) string {
	whole := "^" + test + "$"
	if len(f) == 0 {
		return whole
	}
	var parts []string
	for _, b := range f {
		if !b.top.MatchString(test) {
			continue
		}
		if b.subtests == "" {
			return whole
		}
		parts = append(parts, whole+b.subtests)
	}
	return strings.Join(parts, "|")
}

// excludes reports whether f, as the value of -skip, excludes a whole top-level test.
func (f Filter) excludes(test string) bool {
	i := slices.IndexFunc(f, func(b branch) bool { return b.top.MatchString(test) })
	return i >= 0 && f[i].subtests == ""
}

// union returns the -run pattern that selects all of the tests.
func union(tests []*Test) string {
	var patterns []string
	for _, t := range tests {
		patterns = append(patterns, t.pattern)
	}
	return strings.Join(patterns, "|")
}
