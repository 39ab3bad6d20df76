package page

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/report"
)

func TestPageOfRequests(t *testing.T) {
	const markup = "<img>"
	trial := &report.Trial{
		Priority: "high", Requests: []report.TrialRequest{{Title: markup}}, Subjects: []string{markup}, Variants: []string{markup},
		Expected: []string{"units=8" + markup}, Found: []string{"units=9"},
		Steps: []report.TrialStep{{SQL: "SELECT login"}, {Label: "UPDATE stock", SQL: strings.Repeat(markup, 50), Matters: true}},
	}
	item := Item{Text: markup, Tests: []Test{{Trial: trial}}}
	var b strings.Builder
	if err := WriteIndex(&b, Index{Sections: []Section{{Items: []Item{item}}}}); err != nil {
		t.Fatal(err)
	}
	page := b.String()
	if strings.Contains(page, markup) {
		t.Error("the user's text has become markup")
	}
	previous := 0
	for _, part := range []string{`href="#finding-1-1"`, "id=finding-1-1", "units=8", "units=9", "UPDATE stock", "<summary>all 2", "SELECT login"} {
		at := strings.Index(page, part)
		if at < previous {
			t.Fatalf("%q is missing, or comes too early", part)
		}
		previous = at
	}
}
