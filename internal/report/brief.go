package report

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/base/text"
)

// briefWidth is the width of the messages in a table.
const briefWidth = 88

// brief shortens a message for a table. It keeps the first words, those at which the message departs
// from each of the others, and the end, which has the innermost error.
func brief(message string, others []string) string {
	const leading, following = 3, 3
	words := strings.Fields(text.OneLine(message))
	whole := strings.Join(words, " ")
	if utf8.RuneCountInString(whole) <= briefWidth {
		return whole
	}
	shown := make([]bool, len(words))
	render := func() string {
		var parts []string
		for i, word := range words {
			if shown[i] {
				parts = append(parts, word)
			} else if i == 0 || shown[i-1] {
				parts = append(parts, "…")
			}
		}
		return strings.Join(parts, " ")
	}
	show := func(i int) (fits bool) {
		if i >= len(words) || shown[i] {
			return true
		}
		shown[i] = true
		shown[i] = utf8.RuneCountInString(render()) <= briefWidth
		return shown[i]
	}

	var departures []int
	for _, other := range others {
		departures = append(departures, commonStart(words, strings.Fields(other)))
	}
	slices.Sort(departures)
	for i := range leading {
		show(i)
	}
	for offset := range following {
		for _, i := range slices.Backward(departures) {
			show(i + offset)
		}
	}
	for i := len(words) - 1; i >= 0 && len(strings.Join(words[i:], " ")) <= briefWidth*2/5; i-- {
		show(i)
	}
	for i := range words {
		if !show(i) {
			break
		}
	}
	if !shown[0] { // the first word is too long
		return text.Shorten(whole, briefWidth)
	}
	return render()
}

// commonStart returns the number of leading words in which two messages differ at most in values.
func commonStart(a, b []string) int {
	alike := func(x, y string) bool { return x == y || isValue(x) && isValue(y) }
	n := 0
	for n < min(len(a), len(b)) && alike(a[n], b[n]) {
		n++
	}
	return n
}

// isValue reports whether a word is likely to differ between seeds, as numbers and hosts do.
func isValue(word string) bool {
	letters := strings.TrimFunc(word, func(c rune) bool { return !unicode.IsLetter(c) })
	return len(letters) <= 1 || strings.ContainsFunc(word, unicode.IsDigit)
}

// KnownPattern returns a pattern for -dst.known that matches some messages, and none of the others.
// It returns "" if it finds none.
func KnownPattern(messages, others []string) string {
	const fewestWords = 3 // a shorter phrase may occur in failures that are yet to be found
	return cover(messages, func(message string) string {
		phrase := distinctPhrase(message, others)
		if phrase != "" && len(strings.Fields(phrase)) < fewestWords {
			return template(message)
		}
		return regexp.QuoteMeta(phrase)
	})
}

// WholePattern is like KnownPattern, but keeps all words. It suits the summaries of several lines, any one
// of which may be the same for many bugs.
func WholePattern(messages, others []string) string {
	pattern := cover(messages, template)
	if re, err := regexp.Compile(pattern); err != nil || slices.ContainsFunc(others, re.MatchString) {
		return ""
	}
	return pattern
}

// cover joins the patterns of as many messages as it takes to match all. It returns "" if one has none.
func cover(messages []string, patternOf func(message string) string) string {
	var patterns []string
	var covered *regexp.Regexp // matches what any of the patterns does
	for _, message := range messages {
		if covered != nil && covered.MatchString(message) {
			continue
		}
		pattern := patternOf(message)
		if pattern == "" {
			return ""
		}
		patterns = append(patterns, pattern)
		var err error
		if covered, err = regexp.Compile(strings.Join(patterns, "|")); err != nil { // invalid UTF-8
			return ""
		}
	}
	return strings.Join(patterns, "|")
}

// template returns a pattern for a message with any values.
func template(message string) string {
	const anything = ".*"
	var words []string
	for word := range strings.SplitSeq(message, " ") {
		if !isValue(word) {
			words = append(words, regexp.QuoteMeta(word))
		} else if len(words) > 0 && words[len(words)-1] != anything {
			words = append(words, anything)
		}
	}
	return strings.TrimSuffix(strings.Join(words, " "), " "+anything)
}

// distinctPhrase returns the end of the longest phrase of a message that has no values, and that none
// of the others has. It returns "" if there is none.
func distinctPhrase(message string, others []string) string {
	const mostWords, leastBytes = 10, 8
	var words []string
	var best string
	for word := range strings.SplitSeq(message+" ", " ") {
		if !isValue(word) {
			words = append(words, word)
			continue
		}
		phrase := strings.Join(words[max(0, len(words)-mostWords):], " ")
		shared := slices.ContainsFunc(others, func(other string) bool { return strings.Contains(other, phrase) })
		if len(phrase) >= max(leastBytes, len(best)) && !shared {
			best = phrase
		}
		words = nil
	}
	return best
}
