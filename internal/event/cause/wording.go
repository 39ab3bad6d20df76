package cause

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/event"
)

var (
	// composite matches the values that may contain spaces: quoted text, anything in brackets, a
	// remark with a number in parentheses, the groups of oracle.Agree, and a list.
	composite = regexp.MustCompile(`"(\\.|[^"\\])*"|\B'[^']*'\B|` + "`[^`]*`" + `|\S*\[.*?\]+|\S*\{.*?\}+|\([^()]*\d[^()]*\)|\(\S+(( =|,) \S+)+\)|\S+(, \S+)+`)
	plainWord = regexp.MustCompile(`^\pL+(['/]\pL)?$`) // includes "can't" and "i/o"
)

// value stands for the values in a wording.
const value = "_"

// mostWords bounds the wording of a line.
const mostWords = 32

// wordingOf returns the wording of a statement.
func wordingOf(statement []string) string {
	var lines []string
	for _, line := range statement {
		words := wording(line)
		lines = append(lines, words)
		if i := strings.LastIndex(line, ": "); i >= 0 && len(strings.Fields(words)) == mostWords {
			lines = append(lines, wording(line[i:])) // the innermost error of a long chain
		}
	}
	return strings.Join(lines, "\n")
}

// normalized returns the words of a wording. A single letter, which is the name of a node, becomes a
// placeholder, and the noun after a placeholder becomes singular.
func normalized(wording string) []string {
	words := strings.Fields(wording)
	for i, word := range words {
		if len(word) == 1 && word != anything {
			words[i] = value
		} else if i > 0 && words[i-1] == value && len(word) > len("was") {
			words[i] = strings.TrimSuffix(word, "s")
		}
	}
	return words
}

// withoutPlaceholders returns a normalized wording without its placeholders.
func withoutPlaceholders(wording string) string {
	return strings.Join(slices.DeleteFunc(normalized(wording), func(word string) bool { return word == value }), " ")
}

// wording returns the leading words of a line. It replaces each run of evident values, and omits the
// repetitions in a list of errors.
func wording(line string) string {
	const mostBytes = 1000
	line = composite.ReplaceAllStringFunc(line[:min(len(line), mostBytes)], func(s string) string {
		if !strings.ContainsFunc(s, unicode.IsDigit) && slices.ContainsFunc(event.Words(s), trouble.MatchString) { // an error, after all
			return s
		}
		return " " + value + " "
	})
	var all, previous []string
	for clause := range strings.SplitSeq(line, "; ") {
		var words []string
		for word := range strings.FieldsSeq(clause) {
			if word = strings.Trim(word, `.,:!?()"`); plainWord.MatchString(word) {
				words = append(words, word)
			} else if word != "" {
				words = append(words, value)
			}
		}
		// The first item of a list follows the start of the message.
		if words = slices.Compact(words); len(previous) == 0 || !alike(previous[max(0, len(previous)-len(words)):], words) {
			all, previous = append(all, words...), words
		}
	}
	return strings.Join(all[:min(len(all), mostWords)], " ")
}

// Alike reports whether two wordings differ only in single words.
func Alike(a, b string) bool { return alike(strings.Fields(a), strings.Fields(b)) }

func alike(a, b []string) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if len(a) > 0 && len(b) > 0 && startsWithTrouble(a) && startsWithTrouble(b) {
		return false
	} else if len(a) <= 1 && len(b) <= 1 {
		return true
	}
	resumes := func(i, j int) bool { return i < len(a) && j < len(b) && a[i] == b[j] && alike(a[i:], b[j:]) }
	return resumes(1, 1) || resumes(1, 0) || resumes(0, 1)
}

// startsWithTrouble reports whether the first word says what went wrong, or names a guarantee.
func startsWithTrouble(words []string) bool {
	return trouble.MatchString(words[0]) || len(words) > 1 && words[1] == "violated"
}

// trouble matches the words that say what went wrong. One in place of another is no mere value.
var trouble = regexp.MustCompile(`(?i)^(abort|busy|cancel|closed|conflict|corrupt|deadlock|denied|dropped|duplicate|empty|eof|` +
	`expired|forbidden|full|invalid|locked|lost|mismatch|missing|overflow|panic|refused|rejected|reordered|repeated|reset|` +
	`stale|stuck|timeout|torn|truncated|unauthorized|unavailable|unreachable)(l?ed|d)?$`)

// Phrasing returns the words that set s apart among the symptoms that are like it, or "". Keys and names
// take many forms, and vary independently. Words that always change together, and have only two or
// three forms in a sample of failures, belong to different messages.
func (s Symptom) Phrasing(sample []Symptom) string {
	const enough, mostForms = 6, 3
	words := strings.Fields(s.Wording)
	rows := [][]string{words}
	for _, d := range sample {
		if row := strings.Fields(d.Wording); len(row) == len(words) && alike(words, row) {
			rows = append(rows, row)
		}
	}
	if len(rows) <= enough {
		return ""
	}
	forms := func(i, j int) int {
		seen := map[[2]string]bool{}
		for _, row := range rows {
			seen[[2]string{row[i], row[j]}] = true
		}
		return len(seen)
	}
	var tied []string
	for i := range words {
		n := forms(i, i)
		for j := 0; j < i && 1 < n && n <= mostForms; j++ {
			if words[i] != words[j] && forms(j, j) == n && forms(i, j) == n { // a key may be quoted twice
				tied = append(tied, words[j], words[i])
			}
		}
	}
	return strings.Join(tied, " ")
}
