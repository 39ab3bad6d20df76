package cause

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Template learns from some texts which of their words vary. The zero value has seen no text.
//
// It is used in kernel context too, so it iterates over no map.
type Template struct{ slot }

// A slot is a place in a text, with the forms that it has had. The outermost one is the whole text, and
// its forms are the wordings.
type slot struct {
	forms []*form
	count int // of the texts
}

// A form is a word, or a sequence of parts, each of which has a slot.
type form struct {
	text  string // the first that it has had
	parts []string
	slots []slot
}

const (
	// ManyForms is the number of forms beyond which a word varies, however often they recur.
	ManyForms = 8

	// mostWordings bounds a template. One that is full has any text.
	mostWordings = 64
)

// varies reports whether the slot keeps taking new forms, as an ID does. The few forms of a status code recur.
func (s *slot) varies() bool {
	n := len(s.forms)
	return n > ManyForms || 0 < s.count && s.count < n*n
}

// find returns the parts of a text, and the index of its form or -1.
func (s *slot) find(text string) (parts []string, i int) {
	if i := slices.IndexFunc(s.forms, func(f *form) bool { return f.text == text }); i >= 0 { // most words are constant
		return s.forms[i].parts, i
	}
	parts = split(text)
	return parts, slices.IndexFunc(s.forms, func(f *form) bool { return alike(f.parts, parts) })
}

// Add adds a text that has occurred n times. It reports whether the template has learned a form from it.
func (t *Template) Add(text string, n int) (isNew bool) { return t.add(text, n, mostWordings) }

func (s *slot) add(text string, n, mostForms int) (isNew bool) {
	s.count += n
	if len(s.forms) > mostForms {
		return false
	}
	parts, i := s.find(text)
	isNew = i < 0
	if isNew {
		i = len(s.forms)
		s.forms = append(s.forms, &form{text: text, parts: parts})
		if len(parts) > 1 {
			s.forms[i].slots = make([]slot, len(parts))
		}
	}
	for j := range s.forms[i].slots {
		isNew = s.forms[i].slots[j].add(parts[j], n, ManyForms) || isNew
	}
	return isNew
}

// Has reports whether a text has occurred before, apart from the words that vary.
func (t *Template) Has(text string) bool {
	_, known := t.class(text)
	return known || len(t.forms) > mostWordings
}

// groups reports whether two texts that have been added count as one wording.
func (t *Template) groups(a, b string) bool { return len(t.forms) > mostWordings || Alike(a, b) }

// Class returns a value that is equal for the texts that differ only in words that vary. It holds until the
// next call of Add.
func (t *Template) Class(text string) string {
	class, _ := t.class(text)
	return class
}

// class also reports whether the slot has had all of the text's words that do not vary.
func (s *slot) class(text string) (class string, known bool) {
	parts, i := s.find(text)
	if i < 0 {
		return strconv.Quote(text), false
	}
	classes, known := []string{strconv.Itoa(i)}, true
	for j := range s.forms[i].slots {
		if inner := &s.forms[i].slots[j]; !inner.varies() {
			class, has := inner.class(parts[j])
			classes = append(classes, class)
			known = known && has
		}
	}
	return "(" + strings.Join(classes, " ") + ")", known
}

// pattern returns a regular expression for the texts that the slot has had.
func (s *slot) pattern() string {
	var choices []string
	for _, f := range s.forms {
		choices = append(choices, f.pattern())
	}
	return anyOf(choices)
}

func anyOf(choices []string) string {
	slices.Sort(choices)
	if choices = slices.Compact(choices); len(choices) == 1 {
		return choices[0]
	}
	return "(" + strings.Join(choices, "|") + ")"
}

func (f *form) pattern() string {
	if f.slots == nil {
		return regexp.QuoteMeta(f.text)
	}
	var pattern string
	for i := range f.slots {
		s := &f.slots[i]
		switch {
		case !s.varies():
			pattern += s.pattern()
		case slices.ContainsFunc(s.forms, func(f *form) bool { return f.slots != nil }):
			pattern += ".*"
		default:
			pattern += `\S+`
		}
	}
	return pattern
}
