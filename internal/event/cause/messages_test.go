package cause

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

// examples returns those of one call of Failf.
func examples(texts ...string) (list []Example) {
	for _, text := range texts {
		f := event.Failure{Kind: event.FailedCheck, Place: event.Frame{Function: "m.check", File: "x.go", Line: 7}, Name: "it: %v", Text: text, Message: text}
		list = append(list, ExampleOf(&f))
	}
	return list
}

func messagesWith(texts ...string) *Messages {
	m := new(Messages)
	m.AddAll(examples(texts...))
	return m
}

// numbered returns a text for each number from 1 to n.
func numbered(n int, format string) (texts []string) {
	for i := range n {
		texts = append(texts, fmt.Sprintf(format, i+1))
	}
	return texts
}

func matches(pattern string, x Example) bool {
	return slices.ContainsFunc(x.Labels(), regexp.MustCompile(pattern).MatchString)
}

// A trend and a pattern must agree on what has occurred before.
func TestOnlyAWordThatHasVariedMayDiffer(t *testing.T) {
	often := func(texts ...string) []string { return slices.Repeat(texts, 20) }
	logs := []string{"it fails\nthe leader changed", "it fails\ncompaction is done", "it fails\nno peer responds at all"}
	for name, c := range map[string]struct {
		earlier []string
		now     string
		want    bool
	}{
		"a number of the only seed":  {[]string{"status 404"}, "status 500", false},
		"a number of all seeds":      {often("status 404"), "status 500", false},
		"a few numbers that recur":   {often("status 404", "status 409"), "status 500", false},
		"one of those":               {often("status 404", "status 409"), "status 409", true},
		"a number that has varied":   {numbered(2, "order %d is lost"), "order 99 is lost", true},
		"one of many":                {often(numbered(30, "order %d is lost")...), "order 99 is lost", true},
		"a name that has varied":     {[]string{"ann is absent", "bob is absent"}, "joe is absent", true},
		"another word than that":     {numbered(5, "key %d is absent"), "key 9 is garbled", false},
		"a status beside an ID":      {numbered(30, "GET /item/%d 404"), "GET /item/7 500", false},
		"a status in JSON":           {numbered(30, `got {"id":%d,"code":404}`), `got {"id":7,"code":500}`, false},
		"the ID in that JSON":        {numbered(30, `got {"id":%d,"code":404}`), `got {"id":77,"code":404}`, true},
		"a quotation of all seeds":   {often(`it says "not found"`), `it says "disk full"`, false},
		"a port":                     {numbered(9, "read 10.0.0.2:400%d->10.0.0.1:80: reset"), "read 10.0.0.2:5555->10.0.0.1:80: reset", true},
		"lists of any length":        {[]string{"missing [1]", "missing [2 3]", "missing []"}, "missing [4 5 6 7]", true},
		"without spaces":             {numbered(9, "订单%d丢失了"), "订单77丢失了", true},
		"another sentence like that": {numbered(9, "订单%d丢失了"), "订单7被重复扣款", false},
		"a further error":            {often("ann is absent"), "ann is absent\nthe index went back", false},
		"one error less":             {often("ann is absent\nthe index went back"), "ann is absent", true},
		"one network error":          {often("get: EOF"), "get: context deadline exceeded", false},
		"several":                    {often("get: EOF", "get: context canceled"), "get: context deadline exceeded", true},
		"further lines that vary":    {logs, "it fails\nshutting down", true},
	} {
		now := examples(c.now)[0]
		m := messagesWith(c.earlier...)
		if got := m.Has(now.Symptom); got != c.want {
			t.Errorf("%s: it has occurred before: got %t", name, got)
		}
		stored := messagesOf(m.Examples, func(Example) bool { return true })
		if got := stored.Has(now.Symptom); got != c.want {
			t.Errorf("%s: to judge by the examples alone: got %t", name, got)
		}
		if pattern := Pattern(m.Examples, nil); matches(pattern, now) != c.want {
			t.Errorf("%s: the pattern %q matches: want %t", name, pattern, c.want)
		}
	}
}

func TestOthersListsEachDifferentMessageOnce(t *testing.T) {
	texts := slices.Concat(numbered(100, "item %d: status 404"), numbered(15, "item %d: status 500"), []string{"item 7 has no body at all"})
	m := messagesWith(texts...)
	if got, want := m.Others(m.Examples[0].Symptom), []string{"item 1: status 500", "item 7 has no body at all"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	few := messagesWith("status 404", "status 500")
	if got := few.Others(few.Examples[0].Symptom); !slices.Equal(got, []string{"status 500"}) {
		t.Errorf("of two failures: got %q", got)
	}
}

func TestPatternHasTheFunctionAndOnlyANeededLine(t *testing.T) {
	panics := func(function string, line int) []Example {
		return []Example{ExampleOf(&event.Failure{Kind: event.Panic, Place: event.Frame{Function: function, File: "x.go", Line: line}, Text: "nil map"})}
	}
	own := panics("m.serve.func1", 1)
	if got, want := Pattern(own, panics("m.load", 2)), `^m\.serve: nil map$`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := Pattern(own, panics("m.serve.func2", 2)), `^m\.serve x\.go:1: nil map$`; got != want {
		t.Errorf("beside another statement: got %q, want %q", got, want)
	}
	if got := Pattern(own, own); got != "" {
		t.Errorf("got %q for a symptom that another row shares", got)
	}
}

func TestPatternOfManyWordingsHasWhatTheyShare(t *testing.T) {
	m := messagesWith("cannot begin: EOF", "cannot begin: i/o timeout", "cannot begin: no such host", "cannot begin: connection reset by peer")
	pattern := Pattern(m.Examples, nil)
	if !matches(pattern, examples("cannot begin: network is down")[0]) || matches(pattern, examples("cannot commit: EOF")[0]) {
		t.Errorf("got %q", pattern)
	}
}

func TestMessagesHaveAnyTextThatTheyWereGiven(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // seeded test data
	pieces := []string{"a", "key", "7", "k12", " ", " ", ": ", `"`, "'", "[", "]", "(", ")", "{", `\`, "-", ".", "订", "单", "\n", "\xff", "*"}
	for range 500 {
		var texts []string
		for range 1 + random.IntN(12) {
			var text strings.Builder
			for range random.IntN(8) {
				text.WriteString(pieces[random.IntN(len(pieces))])
			}
			texts = append(texts, "it "+text.String())
		}
		m := messagesWith(texts...)
		pattern := Pattern(m.Examples, nil)
		for _, x := range examples(texts...) {
			if strings.Join(split(x.Text), "") != x.Text || !m.Has(x.Symptom) || !matches(pattern, x) {
				t.Fatalf("%q is lost among %q, whose pattern is %q", x.Text, texts, pattern)
			}
		}
	}
}
