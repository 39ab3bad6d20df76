package secret

import (
	"encoding/base64"
	"encoding/hex"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The least numbers of bytes that are replaced. Shorter texts occur in reports by chance.
const (
	minSecret    = 6
	minShortened = 4  // of a secret's prefix before an ellipsis
	minMasked    = 10 // of its prefix before the wildcard of a fault point
	minPrefix    = 16 // of any other prefix
)

// A Set holds the secrets of some variables. The zero Set hides nothing.
type Set struct {
	variables []string          // those with a secret, as NAME=value
	forms     map[string][]form // by their first minShortened bytes
}

// Empty reports whether the set hides nothing.
func (s Set) Empty() bool { return len(s.forms) == 0 }

// A form is a secret in one encoding, with the name of its variable.
type form struct {
	text, name string
	ordinary   bool // it is a short word or a number, which counts only as a value
}

// Find returns the secrets in a list of NAME=value.
func Find(env []string) Set {
	s := Set{forms: map[string][]form{}}
	// A password that repeats the name of a user or database is usually the project's name too.
	accounts := captures(account, strings.Join(env, "\n"))
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		var texts []string
		for _, part := range secretsOf(name, value) {
			part = strings.TrimSpace(part)
			isPublic := common.MatchString(part) || slices.Contains(accounts, part)
			if !isPublic {
				texts = append(texts, encodings(part)...)
				texts = append(texts, encodings(unescaped(part))...)
			}
		}
		if len(texts) > 0 {
			s.variables = append(s.variables, variable)
		}
		slices.Sort(texts)
		for _, text := range slices.Compact(texts) {
			start := text[:minShortened]
			s.forms[start] = append(s.forms[start], form{text, name, ordinary.MatchString(text)})
		}
	}
	return s
}

// number matches what a hunt replaces with # in the ID of a finding.
var number = regexp.MustCompile(`0x[0-9a-f]+|\d+`)

// encodings returns the ways in which a program or a report may print s.
func encodings(s string) []string {
	if len(s) < minSecret {
		return nil
	}
	inner := func(quoted string) string { return quoted[1 : len(quoted)-1] }
	list := []string{
		s, url.QueryEscape(s), url.PathEscape(s), url.User(s).String(), html.EscapeString(s),
		inner(strconv.Quote(s)), inner(quoteJSON(s)), strings.ReplaceAll(s, "'", "''"),
		hex.EncodeToString([]byte(s)), number.ReplaceAllString(s, "#"),
	}
	for _, text := range list { // reports quote what programs have encoded
		list = append(list, inner(strconv.Quote(text)))
	}
	// Base64 encodes groups of three bytes, and s may start anywhere in a group. The last character
	// may also depend on the byte after s.
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding} {
		for skip := range 3 {
			rest := []byte(s[skip:])
			encoded := encoding.EncodeToString(rest)
			list = append(list, encoded, encoded[:len(rest)*4/3])
		}
	}
	return slices.DeleteFunc(list, func(text string) bool { return len(text) < minSecret })
}

// markerStart begins the text that stands for a secret.
const markerStart = "[redacted:"

// MarkerSize returns the length of the [redacted:NAME] at the start of text, in any case, or 0.
func MarkerSize(text string) int {
	if len(text) < len(markerStart) || text[0] != '[' || !strings.EqualFold(text[:len(markerStart)], markerStart) {
		return 0
	}
	return strings.IndexByte(text, ']') + 1
}

// Text replaces each secret in plain text with [redacted:NAME].
func (s Set) Text(text string) string {
	return s.replace(text, func(name string, _ int) string { return markerStart + name + "]" })
}

// Binary overwrites each secret with asterisks, so that all sizes and offsets stay valid.
func (s Set) Binary(data string) string {
	return s.replace(data, func(_ string, size int) string { return strings.Repeat("*", size) })
}

func (s Set) replace(text string, replacement func(name string, size int) string) string {
	if s.Empty() {
		return text
	}
	var b strings.Builder
	done := 0
	for at := 0; at+minShortened <= len(text); {
		name, size := "", 0
		for _, f := range s.forms[text[at:at+minShortened]] {
			n := f.match(text[at:])
			if n > size && (!f.ordinary || isValue(text[:at], text[at+n:])) {
				name, size = f.name, n
			}
		}
		if size == 0 {
			at += max(MarkerSize(text[at:]), 1) // output may pass through several filters
			continue
		}
		b.WriteString(text[done:at] + replacement(name, size))
		at += size
		done = at
	}
	return b.String() + text[done:]
}

// isValue reports whether the text between two others is a whole value, as in key=value or user:value@host.
func isValue(before, after string) bool {
	next, _ := utf8.DecodeRuneInString(after)
	isWhole := !unicode.IsLetter(next) && !unicode.IsDigit(next)
	isAssigned := strings.HasSuffix(before, "=") && isWhole
	isPassword := strings.HasSuffix(before, ":") && next == '@'
	return isAssigned || isPassword
}

// match returns the length of the whole or shortened form at the start of text, or 0.
func (f form) match(text string) int {
	n := 0
	for n < len(f.text) {
		_, size := utf8.DecodeRuneInString(f.text[n:])
		if !strings.HasPrefix(text[n:], f.text[n:n+size]) {
			break
		}
		n += size
	}
	isEnough := n == len(f.text) || n >= minPrefix
	isShortened := strings.HasPrefix(text[n:], "…")
	isMasked := n >= minMasked && strings.HasPrefix(text[n:], "*")
	if isEnough || isShortened || isMasked {
		return n
	}
	return 0
}

// Args returns the words of a command with NAME in place of each NAME=value that has a secret.
// The flag -env then takes the value from the environment.
func (s Set) Args(words []string) []string {
	words = slices.Clone(words)
	for i, word := range words {
		variable := strings.TrimPrefix(strings.TrimLeft(word, "-"), "env=")
		if slices.Contains(s.variables, variable) {
			_, value, _ := strings.Cut(variable, "=")
			words[i] = strings.TrimSuffix(word, "="+value)
		}
	}
	return words
}
