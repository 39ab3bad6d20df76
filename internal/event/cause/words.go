package cause

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// split divides a text into its fields or, if it has only one, into its words and what lies between them.
// The parts add up to the text.
func split(text string) []string {
	if parts := fields(text); len(parts) > 1 {
		return parts
	}
	var parts []string
	for text != "" {
		n := wordLen(text)
		if n == 0 {
			n = len(text) - len(strings.TrimLeftFunc(text, func(c rune) bool { return !isAlphanumeric(c) }))
		}
		parts = append(parts, text[:n])
		text = text[n:]
	}
	return parts
}

// fields divides a text after each space outside quotes and brackets. Neighbors that may be values stay
// together, so that lists of all lengths are one field.
func fields(text string) []string {
	list := make([]string, 0, strings.Count(text, " ")+1)
	afterValue := false
	for text != "" {
		field := text[:fieldLen(text)]
		text = text[len(field):]
		isValue := mayBeValue(field)
		if isValue && afterValue {
			list[len(list)-1] += field
		} else {
			list = append(list, field)
		}
		afterValue = isValue
	}
	return list
}

func fieldLen(text string) int {
	end := 0
	for end < len(text) && text[end] != ' ' {
		c, size := utf8.DecodeRuneInString(text[end:])
		if standsAlone(c) {
			end = max(end, wordLen(text))
			break
		}
		end += max(wordLen(text[end:]), enclosedLen(text[end:]), size)
	}
	return len(text) - len(strings.TrimLeft(text[end:], " "))
}

// wordLen returns the length of the word with which a text starts, or 0. Punctuation between two letters or
// digits is a part of the word, as in an address, a time, a path or a UUID.
func wordLen(text string) int {
	end := 0
	for i, c := range text {
		switch {
		case standsAlone(c) && i == 0:
			return utf8.RuneLen(c)
		case isAlphanumeric(c) && !standsAlone(c):
			end = i + utf8.RuneLen(c)
		case i == 0 || i > end || !strings.ContainsRune(".:-_/+'", c):
			return end
		}
	}
	return end
}

func isAlphanumeric(c rune) bool {
	return unicode.IsLetter(c) || unicode.IsDigit(c) || c >= utf8.RuneSelf && unicode.IsMark(c)
}

// standsAlone reports whether a character counts as a word, since its script has no spaces.
func standsAlone(c rune) bool {
	return c >= utf8.RuneSelf && isAlphanumeric(c) &&
		unicode.In(c, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar)
}

// closerOf returns what closes a quote or a bracket, or 0 for any other character.
func closerOf(c rune) rune {
	switch c {
	case '"', '\'', '`':
		return c
	case '(':
		return ')'
	case '[':
		return ']'
	case '{':
		return '}'
	case '“':
		return '”'
	case '「':
		return '」'
	case '（':
		return '）'
	}
	return 0
}

// enclosedLen returns the length of the quotation or the brackets with which a text starts, or 0.
func enclosedLen(text string) int {
	opener, size := utf8.DecodeRuneInString(text)
	closer := closerOf(opener)
	if closer == 0 {
		return 0
	}
	depth, escaped := 1, false
	for i, c := range text[size:] {
		switch {
		case escaped:
		case c == closer:
			depth--
		case c == opener:
			depth++
		}
		if depth == 0 {
			return size + i + utf8.RuneLen(c)
		}
		escaped = !escaped && c == '\\'
	}
	return 0
}

// mayBeValue reports whether a part has a digit, a quote or a bracket. That only helps to align two texts.
// A [Template] decides by their differences whether the part varies.
func mayBeValue(part string) bool {
	return strings.ContainsFunc(part, func(c rune) bool { return unicode.IsDigit(c) || closerOf(c) != 0 })
}

// plainWords returns the fields of a text that have a letter, and cannot be values.
func plainWords(text string) []string {
	var words []string
	for _, field := range fields(text) {
		if !mayBeValue(field) && strings.ContainsFunc(field, unicode.IsLetter) {
			words = append(words, strings.TrimSpace(field))
		}
	}
	return words
}

// Alike reports whether two texts have one wording. They may differ in values, and in single words, which
// may be names.
func Alike(a, b string) bool { return a == b || alike(split(a), split(b)) }

func alike(a, b []string) bool {
	if len(a) != len(b) {
		return false
	}
	if len(a) == 1 {
		return a[0] == b[0]
	}
	names, previous := 0, false
	for i := range a {
		differs := a[i] != b[i] && (!mayBeValue(a[i]) || !mayBeValue(b[i]))
		if differs && previous {
			return false
		}
		previous = differs
		if differs {
			names++
		}
	}
	return 2*names <= len(a)
}
