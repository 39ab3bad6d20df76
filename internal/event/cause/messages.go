package cause

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// An Example is a symptom that has occurred.
type Example struct {
	Symptom
	Times int `json:"times,omitempty"` // that it or a similar one has occurred

	// Message is its [Summary]. It is "" if the example only shows which words vary, as that of a rerun or
	// of an earlier report does.
	Message string `json:"message,omitempty"`
}

// ExampleOf returns the example of a failure.
func ExampleOf(f *event.Failure) Example { return Example{Symptom: Of(f), Message: Summary(f.Message)} }

// UnmarshalJSON also accepts a message alone, as release 74d43e0e wrote a consequence.
func (x *Example) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, &x.Message) == nil {
		x.Wording = x.Message
		return nil
	}
	type fields Example
	return json.Unmarshal(data, (*fields)(x))
}

// Messages holds the different messages of some failures, and learns from them which words vary. The zero
// value is empty.
type Messages struct {
	Examples []Example // as few as it takes to learn the same again

	first, further Template
}

// messagesOf returns the messages of the selected examples.
func messagesOf(examples []Example, selected func(Example) bool) *Messages {
	m := new(Messages)
	for _, x := range examples {
		if selected(x) {
			m.Add(x)
		}
	}
	return m
}

// Add adds an example, and reports whether it says anything new.
func (m *Messages) Add(x Example) (isNew bool) {
	x.Times = max(x.Times, 1)
	isNew = m.first.Add(x.words(), x.Times)
	isNew = m.further.Add(x.More, x.Times) || isNew
	i := slices.IndexFunc(m.Examples, func(old Example) bool { return old.Symptom == x.Symptom })
	if i < 0 && !isNew {
		i = slices.IndexFunc(m.Examples, func(old Example) bool {
			isAtLine := old.Identity == x.Identity && old.Place == x.Place
			return isAtLine && m.first.groups(old.words(), x.words()) && m.further.groups(old.More, x.More)
		})
	}
	if i < 0 {
		m.Examples = append(m.Examples, x)
		return true
	}
	m.Examples[i].Times += x.Times
	if old := &m.Examples[i]; old.Symptom == x.Symptom {
		old.Message = cmp.Or(old.Message, x.Message)
	}
	return false
}

// AddAll adds some examples.
func (m *Messages) AddAll(examples []Example) {
	for _, x := range examples {
		m.Add(x)
	}
}

// Has reports whether the words of a symptom have occurred, apart from those that vary.
func (m *Messages) Has(s Symptom) bool {
	switch {
	case !m.first.Has(s.words()):
		return false
	case s.More == "", m.further.varies(), m.further.Has(s.More):
		return true
	}
	return networkError.MatchString(s.More) && m.networkErrorsVary()
}

// networkErrorsVary reports whether the failures have had several, so that their bug passes on that of any fault.
func (m *Messages) networkErrorsVary() bool {
	isOther := func(f *form) bool { return !networkError.MatchString(f.text) }
	return len(slices.DeleteFunc(slices.Clone(m.further.forms), isOther)) > 1
}

// Others returns the messages that differ from a symptom, and from each other, in more than words that vary.
// A few messages cannot show which those are, so it lists them all.
func (m *Messages) Others(shown Symptom) []string {
	const few = 3
	hasMany := len(m.Examples) > few
	class := func(s Symptom) Symptom {
		if hasMany {
			s.Text, s.More = m.first.Class(s.Text), m.further.Class(s.More)
		}
		return s
	}
	restVaries := hasMany && m.further.varies()
	listed := []Symptom{class(shown)}
	var messages []string
	for _, x := range m.Examples {
		c := class(x.Symptom)
		hasText := func(s Symptom) bool { return s.Place == c.Place && s.Text == c.Text }
		isChance := restVaries && x.Times == 1 && slices.ContainsFunc(listed, hasText)
		if x.Message != "" && !isChance && !slices.Contains(listed, c) {
			listed = append(listed, c)
			messages = append(messages, x.Message)
		}
	}
	return messages
}

// Pattern returns a regular expression that matches one of the [Symptom.Labels] of each of some examples, and
// none of the others. It has lines only if it needs them, since edits move those. It returns "" if there is none.
func Pattern(own, others []Example) string {
	var patterns []string
	for len(own) > 0 {
		check := own[0].Check()
		isOfCheck := func(x Example) bool { return x.Check() == check }
		pattern := messagesOf(own, isOfCheck).pattern(others)
		if pattern == "" {
			return ""
		}
		if !slices.Contains(patterns, pattern) {
			patterns = append(patterns, pattern)
		}
		own = slices.DeleteFunc(slices.Clone(own), isOfCheck)
	}
	return strings.Join(patterns, "|")
}

// pattern is like [Pattern], for the messages of one check.
func (m *Messages) pattern(others []Example) string {
	var further string
	switch {
	case m.further.varies() || m.networkErrorsVary():
		further = ".*"
	case slices.ContainsFunc(m.Examples, func(x Example) bool { return x.More != "" }):
		further = "(" + m.further.pattern() + ")?"
	}
	var places []string
	for _, x := range m.Examples {
		places = append(places, regexp.QuoteMeta(x.Place.String()))
	}
	for _, line := range []string{"", anyOf(places)} {
		for _, words := range m.wordPatterns() {
			re, err := regexp.Compile("^" + label(regexp.QuoteMeta(m.Examples[0].Function), line, words+further) + "$")
			matches := func(x Example) bool { return slices.ContainsFunc(x.Labels(), re.MatchString) }
			misses := func(x Example) bool { return !matches(x) }
			if err == nil && !slices.ContainsFunc(m.Examples, misses) && !slices.ContainsFunc(others, matches) {
				return re.String()
			}
		}
	}
	return ""
}

// wordPatterns returns patterns for the first lines, the best first. Many wordings quote some error, and further
// seeds would add more, so their best pattern has only the words that they share.
func (m *Messages) wordPatterns() []string {
	const mostListed = 3
	var shared []string
	for word := range strings.FieldsSeq(m.Examples[0].Text) {
		word = strings.TrimSuffix(word, ":")
		lacksWord := func(x Example) bool { return !strings.Contains(x.Text, word) }
		if !slices.ContainsFunc(m.Examples, lacksWord) {
			shared = append(shared, regexp.QuoteMeta(word))
		}
	}
	if len(m.first.forms) <= mostListed || shared == nil && m.Examples[0].Kind != event.Panic {
		return []string{m.first.pattern()}
	}
	return []string{strings.Join(slices.Concat([]string{""}, shared, []string{""}), ".*"), m.first.pattern()}
}
