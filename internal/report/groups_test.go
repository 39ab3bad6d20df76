package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
)

// Scripted faults are not counted, so the table must not deny them.
func TestTableSpeaksOnlyOfChaos(t *testing.T) {
	for want, g := range map[string]Group{
		"none from Chaos":                     {Seeds: 4, Free: 4},
		"crashes (3); 1 with none from Chaos": {Seeds: 4, Free: 1, Faults: map[string]uint64{"crashes": 3}},
	} {
		if got := g.shared(Group{}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRowListsTheSeedOfItsReport(t *testing.T) {
	for want, diagnosed := range map[string]uint64{"1, 2, 3, …": 3, "1, 2, 4, …": 4, "1, 2, 5, …": 5} {
		g := Group{Mildest: diagnosed, Minimized: []uint64{1, 2, 3, 4, 5}}
		if got := g.examples(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTableListsEveryCause(t *testing.T) {
	var groups []Group
	for i := range 30 {
		groups = append(groups, Group{Message: fmt.Sprint("failure ", i), Seeds: 1})
	}
	if got := Table(groups, Group{}); !strings.Contains(got, "failure 29") {
		t.Errorf("got\n%s", got)
	}
}

func TestTableCutsOnlyAtEnd(t *testing.T) {
	message := "node a: " + strings.Repeat("and so on, ", 20) + "the index is empty"
	got := Table([]Group{{Message: message, Seeds: 2}, {Message: strings.Repeat("endless ", 500), Seeds: 1}}, Group{})
	if words := strings.Join(strings.Fields(got), " "); !strings.Contains(words, message) || strings.Count(got, "…") != 1 {
		t.Errorf("got\n%s", got)
	}
	for line := range strings.Lines(got) {
		if len(line) > 120 {
			t.Errorf("the line %q is too long", line)
		}
	}
}

func TestTableShowsPlaceOfPanic(t *testing.T) {
	place := event.Frame{Function: "example.com/store.(*Log).Append", File: "log.go", Line: 7}
	g := Group{Message: "host a panicked: nil map", Seeds: 1, Failure: cause.Of(&event.Failure{Kind: event.Panic, Place: place})}
	if got := Table([]Group{g}, Group{}); !strings.Contains(got, "in  store.(*Log).Append  log.go:7\n") {
		t.Errorf("got\n%s", got)
	}
}
