package answer

import (
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"
)

func TestOf(t *testing.T) {
	type link struct{ Next *link }
	cycle := new(link)
	cycle.Next = cycle
	type item struct {
		Name   string
		Data   []byte
		Sum    *big.Int
		At     time.Time
		Tags   map[string]any
		hidden int
	}
	for _, c := range []struct {
		value any
		want  string
	}{
		{nil, "NULL"},
		{(*item)(nil), "NULL"},
		{`{"b": [1.50, null], "a": "x y"}`, "{a:x y b:[1.50, NULL]}"},
		{`<item id="7">red</item>`, "<item id 7 red </item>"},
		{[]byte("\xff a b"), "\xff a b"},
		{
			&item{Name: "{}", Data: []byte(`[true]`), Sum: big.NewInt(12), Tags: map[string]any{"y": 2, "x": [2]int{0, 1}}, hidden: 1},
			"{Name:{} Data:[true] Sum:12 At:0001-01-01 00:00:00 +0000 UTC Tags:{x:[0 1] y:2}}",
		},
	} {
		if got := Of(c.value).String(); got != c.want {
			t.Errorf("Of(%#v) = %q, want %q", c.value, got, c.want)
		}
	}
	if got := len(Of(cycle).Values()); got != 1 {
		t.Errorf("a cycle has %d values, want 1", got)
	}
}

// Each case has the answers of fault-free runs, another one that must pass, and a wrong one.
func TestMask(t *testing.T) {
	for name, c := range map[string]struct {
		clean        []string
		right, wrong string
		harmless     []string
	}{
		"value":    {clean: []string{`{"id":"a","n":1}`, `{"id":"b","n":1}`}, right: `{"id":"c","n":1}`, wrong: `{"id":"c","n":2}`},
		"presence": {clean: []string{`{"id":"a"}`, `{"id":"b"}`}, right: `{"id":"c"}`, wrong: `{"id":""}`},
		"order":    {clean: []string{`[1,2,3]`, `[2,3,1]`}, right: `[3,1,2]`, wrong: `[3,1,1]`},
		"elements stay whole": {
			clean: []string{`[{"k":"a","n":1},{"k":"b","n":2}]`, `[{"k":"b","n":2},{"k":"a","n":1}]`},
			right: `[{"k":"a","n":1},{"k":"b","n":2}]`, wrong: `[{"k":"a","n":2},{"k":"b","n":1}]`,
		},
		"order of another list": {
			clean: []string{`{"set":[1,2],"queue":[1,2]}`, `{"set":[2,1],"queue":[1,2]}`},
			right: `{"set":[2,1],"queue":[1,2]}`, wrong: `{"set":[1,2],"queue":[2,1]}`,
		},
		"keys": {
			clean: []string{`{"total":1,"qq":{"ww":{"n":1}}}`, `{"total":1,"ee":{"rr":{"n":1}}}`},
			right: `{"total":1,"zz":{"aa":{"n":1}}}`, wrong: `{"total":1,"zz":{"aa":{"n":2}}}`,
		},
		"words": {
			clean: []string{`item qq has 5 left`, `item ww has 5 left`},
			right: `item zz has 5 left`, wrong: `item zz has 4 left`,
		},
		"XML": {
			clean: []string{`<r><id>qq</id><n>5</n></r>`, `<r><id>ww</id><n>5</n></r>`},
			right: `<r><id>zz</id><n>5</n></r>`, wrong: `<r><id>zz</id><n>6</n></r>`,
		},
		"harmless": {
			clean: []string{`{"items":[{"id":1,"paid":1}]}`}, harmless: []string{"id"},
			right: `{"items":[{"id":2,"paid":1}]}`, wrong: `{"items":[{"id":1,"paid":2}]}`,
		},
		"a name is no evidence": {clean: []string{`{"id":1,"time":2}`, `{"id":1,"time":2}`}, right: `{"id":1,"time":2}`, wrong: `{"id":1,"time":3}`},
	} {
		m := NewMask(c.harmless)
		for _, other := range c.clean[1:] {
			m.Learn(Of(c.clean[0]), Of(other))
		}
		masked := func(text string) string { return m.Apply(Of(text)).String() }
		if want := masked(c.clean[0]); masked(c.right) != want || masked(c.wrong) == want {
			t.Errorf("%s: a clean answer is %s, the right one %s, and the wrong one %s", name, want, masked(c.right), masked(c.wrong))
		}
	}
}

func TestOrders(t *testing.T) {
	for _, c := range []struct {
		calls []Span
		want  string
	}{
		{[]Span{{End: 1}}, "[[0]]"},
		{[]Span{{End: 1, Failed: true}}, "[[0] []]"},
		{[]Span{{End: 9}, {Start: 1, End: 2}, {Start: 3, End: 4}}, "[[0 1 2] [1 0 2] [1 2 0]]"},
		{[]Span{{End: 1, Failed: true}, {Start: 2, End: 3}}, "[[0 1] [1 0] [1]]"},
		{[]Span{{Failed: true}, {Failed: true}}, "[[0 1] [1 0] [1] [0] []]"},
	} {
		if got := fmt.Sprint(Orders(c.calls)); got != c.want {
			t.Errorf("Orders(%v) = %s, want %s", c.calls, got, c.want)
		}
	}
}

func TestContrast(t *testing.T) {
	for _, c := range [][4]string{
		{`{"a":1,"b":{"n":1},"c":1}`, `{"a":1,"b":{"n":2},"c":1}`, "[n: 1 n: 2]", "b.n"},
		{`[{"k":"a"},{"k":"b","n":1}]`, `[{"k":"a"},{"k":"b","n":2}]`, "[[…, {k:b n:1}] […, {k:b n:2}]]", "n"},
		{`{"a":1}`, `{"a":1,"b":2}`, "[{…} {… b:2}]", ""},
		{`a b c d e f 1`, `a b c d e f 2`, "[… d e f 1 … d e f 2]", "f"},
		{strings.Repeat("é", 300) + "1", strings.Repeat("é", 300) + "2", "[…" + strings.Repeat("é", 40) + "1 …" + strings.Repeat("é", 40) + "2]", ""},
		{`[1,2]`, `[2,1]`, "[[1, 2] [2, 1]]", ""},
	} {
		a, b := Of(c[0]), Of(c[1])
		if got := fmt.Sprint(Contrast([]Node{a, b})); got != c[2] || Changed(a, b) != c[3] {
			t.Errorf("%s and %s: got %s at %q, want %s at %q", c[0], c[1], got, Changed(a, b), c[2], c[3])
		}
	}
}
