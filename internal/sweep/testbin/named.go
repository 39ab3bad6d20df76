package testbin

import (
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
)

var (
	// quoting removes what editors and gotestsum put around a name.
	quoting = strings.NewReplacer(`\Q`, "", `\E`, "", `\`, "", "^", "", "$", "", "(", "", ")", "")

	// seedName matches the subtest of a seed, or another choice after it, as in seed=(7|9).
	seedName = regexp.MustCompile(`^(?:seed=)?(\d+)(?:#\d+)?$`)

	savedName = regexp.MustCompile(`^kept=([\d-]+)(?:#\d+)?$`)
)

// NamedSeeds returns the seeds of a test that -run names, as in TestX/seed=77. It returns nil if the flag
// selects other seeds too, and so only filters the seeds that run anyway.
func NamedSeeds(test string) (seeds dialect.Seeds) {
	for _, pattern := range subtestPatterns(test) {
		names := quoting.Replace(pattern)
		named := seedsIn(names)
		if named == nil && !strings.HasPrefix(names, "kept=") {
			return nil
		}
		seeds = seeds.With(named)
	}
	return seeds
}

// NamedSaved returns the saved failures of a test that -run names in full, as in TestX/^kept=77$.
func NamedSaved(test string) (files []string) {
	for _, pattern := range subtestPatterns(test) {
		match := savedName.FindStringSubmatch(quoting.Replace(pattern))
		if match != nil && strings.HasSuffix(pattern, "$") {
			files = append(files, match[1])
		}
	}
	return files
}

// subtestPatterns returns the parts of -run that each select some subtests of a test.
func subtestPatterns(test string) (list []string) {
	levels := strings.Split(test, "/")
	for _, alternative := range splitPattern(Flag("run"), '|') {
		patterns := append(splitPattern(alternative, '/'), "") // which matches all
		if matchLevels(patterns, levels) {
			list = append(list, patterns[min(len(levels), len(patterns)-1)])
		}
	}
	return list
}

// seedsIn returns the seeds of an unquoted pattern that lists nothing but their names, or else nil.
func seedsIn(names string) (seeds dialect.Seeds) {
	if !strings.HasPrefix(names, "seed=") {
		return nil
	}
	for name := range strings.SplitSeq(names, "|") {
		seed, err := dialect.ParseSeed(seedName.ReplaceAllString(name, "$1"))
		if err != nil {
			return nil
		}
		seeds = append(seeds, dialect.Span{Lo: seed, Hi: seed})
	}
	return seeds
}

// matchLevels reports whether the levels of a test's name match their patterns, if they have one.
func matchLevels(patterns, levels []string) bool {
	for i := range min(len(patterns), len(levels)) {
		pattern := strings.ReplaceAll(patterns[i], " ", "_")
		if matches, _ := regexp.MatchString(pattern, levels[i]); !matches { // package testing has checked it
			return false
		}
	}
	return true
}

// splitPattern splits a regular expression at a separator outside of brackets, as go help testflag describes.
func splitPattern(pattern string, separator byte) (parts []string) {
	start, depth := 0, 0
	for i := 0; i < len(pattern); i++ {
		switch pattern[i] {
		case '\\':
			i++
		case '(', '[':
			depth++
		case ')', ']':
			depth--
		case separator:
			if depth == 0 {
				parts = append(parts, pattern[start:i])
				start = i + 1
			}
		}
	}
	return append(parts, pattern[start:])
}
