package report

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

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
		if phrase == "" {
			return ""
		}
		isShort := len(strings.Fields(phrase)) < fewestWords
		if isShort || !endsWith(message, phrase) {
			return template(message)
		}
		return regexp.QuoteMeta(phrase)
	})
}

// endsWith reports whether only values follow a phrase of a message. Further words are usually a
// wrapped error, which tells the bugs of one check apart.
func endsWith(message, phrase string) bool {
	rest := message[strings.LastIndex(message, phrase)+len(phrase):]
	for word := range strings.FieldsSeq(rest) {
		if !isValue(word) {
			return false
		}
	}
	return true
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
