package cause

import (
	"math"
	"slices"
	"strings"
)

// Seen holds the symptoms that some seeds with one cause have had. They show which words are values.
type Seen struct {
	Symptoms []Symptom
	Seeds    uint64
}

// anything stands for a word or a further line that has been learned to be a value.
const anything = "*"

// A vocabulary holds the wordings of one check.
type vocabulary struct {
	first   [][]string // the words of the first lines
	further [][]string // and those of the distinct other lines
	endings [][]string // the further lines of each wording, together
	seeds   uint64
}

// at returns the vocabulary of a symptom's check, which includes that symptom.
func (s Seen) at(check Symptom) vocabulary {
	v := vocabulary{seeds: s.Seeds}
	for _, other := range append([]Symptom{check}, s.Symptoms...) {
		if other.Unmoved() != check.Unmoved() {
			continue
		}
		lines := strings.Split(other.Wording, "\n")
		v.first = appendLine(v.first, lines[0])
		v.endings = appendLine(v.endings, strings.Join(lines[1:], " "))
		for _, line := range lines[1:] {
			v.further = appendLine(v.further, line)
		}
	}
	return v
}

func appendLine(list [][]string, line string) [][]string {
	words := normalized(line)
	if slices.ContainsFunc(list, func(old []string) bool { return slices.Equal(old, words) }) {
		return list
	}
	return append(list, words)
}

// IsValue reports whether a part of a message is a value, given the number of its forms in some seeds. It
// is not if one more form would probably have shown.
func IsValue(forms int, seeds uint64) bool {
	const (
		fewest      = 3
		countless   = 24 // a row keeps only a few more
		significant = 0.05
	)
	unseen := math.Pow(float64(forms)/float64(forms+1), float64(seeds))
	return forms >= countless || forms >= fewest && unseen > significant
}

// explains reports whether each line of a wording has occurred before, apart from its values.
func (v vocabulary) explains(wording string) bool {
	lines := strings.Split(wording, "\n")
	all := slices.Concat(v.first, v.further)
	if !v.has(all, lines[0]) && !v.isFreeText() {
		return false
	}
	isNew := func(line string) bool { return !v.has(all, line) }
	return v.furtherLinesVary() || !slices.ContainsFunc(lines[1:], isNew)
}

// has reports whether a line is among some others, apart from its values.
func (v vocabulary) has(lines [][]string, line string) bool {
	own := withoutPlaceholders(line)
	if slices.ContainsFunc(lines, func(old []string) bool { return withoutPlaceholders(strings.Join(old, " ")) == own }) {
		return true
	}
	words := normalized(line)
	for i, forms := range formsOf(words, lines) {
		if !slices.Contains(forms, words[i]) && !v.isValue(forms) {
			return false
		}
	}
	return len(words) > 0
}

func (v vocabulary) isValue(forms []string) bool {
	return slices.Contains(forms, anything) || IsValue(len(forms), v.seeds)
}

// formsOf returns, for each of some words, those that similar lines have in its place.
func formsOf(words []string, lines [][]string) [][]string {
	forms := make([][]string, len(words))
	for _, line := range lines {
		if len(line) != len(words) || !alike(line, words) || slices.Equal(line, []string{anything}) {
			continue
		}
		for i, word := range line {
			if !slices.Contains(forms[i], word) {
				forms[i] = append(forms[i], word)
			}
		}
	}
	return forms
}

// isFreeText reports whether the first lines have nothing in common that a later seed would repeat.
func (v vocabulary) isFreeText() bool {
	n := countUnlike(v.first)
	return n > MostMessages && IsValue(n, v.seeds)
}

// MostMessages is the number of messages beyond which a check is taken to report free text.
const MostMessages = 8

func (v vocabulary) furtherLinesVary() bool {
	isLearned := slices.ContainsFunc(v.further, func(line []string) bool { return slices.Equal(line, []string{anything}) })
	return isLearned || IsValue(min(countUnlike(v.further), countUnlike(v.endings)), v.seeds)
}

func countUnlike(lines [][]string) int {
	var kept [][]string
	for _, line := range lines {
		if !slices.ContainsFunc(kept, func(old []string) bool { return alike(old, line) }) {
			kept = append(kept, line)
		}
	}
	return len(kept)
}

// Generalize returns a symptom with a wildcard for each part of its wording that the seeds show to be a
// value. A night with few seeds can so keep what an earlier one has learned.
func (s Seen) Generalize(symptom Symptom) Symptom {
	v := s.at(symptom)
	all := slices.Concat(v.first, v.further)
	lines := strings.Split(symptom.Wording, "\n")
	for n, line := range lines {
		words := normalized(line)
		for i, forms := range formsOf(words, all) {
			if v.isValue(forms) {
				words[i] = anything
			}
		}
		lines[n] = strings.Join(words, " ")
	}
	if v.furtherLinesVary() {
		lines = []string{lines[0], anything}
	}
	symptom.Wording = strings.Join(lines, "\n")
	return symptom
}

// IsGeneral reports whether [Seen.Generalize] has put a wildcard in the symptom's wording.
func (s Symptom) IsGeneral() bool { return strings.Contains(s.Wording, anything) }
