package requests

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

func TestGroup(t *testing.T) {
	at := func(kind judge.Kind, line, request, rival int) *Sighting {
		return &Sighting{
			Trial: Trial{Request: request, Rival: rival}, Verdict: judge.Verdict{Kind: kind}, Outcome: &wire.Outcome{},
			Culprit: wire.Step{Stack: []event.Frame{{Function: "main.f", File: "main.go", Line: line}}},
		}
	}
	const ignored, partial, race = judge.FalseSuccess, judge.PartialWrite, judge.Race
	for name, c := range map[string]struct {
		sightings []*Sighting
		want      int
	}{
		"one line":                 {[]*Sighting{at(ignored, 10, 1, 0), at(ignored, 10, 2, 0)}, 1},
		"one request":              {[]*Sighting{at(ignored, 10, 1, 0), at(ignored, 20, 1, 0)}, 1},
		"two kinds":                {[]*Sighting{at(ignored, 10, 1, 0), at(partial, 10, 1, 0)}, 2},
		"a helper and a handler":   {[]*Sighting{at(ignored, 10, 1, 0), at(ignored, 10, 2, 0), at(ignored, 20, 2, 0)}, 2},
		"no transaction":           {[]*Sighting{at(partial, 20, 2, 0), at(partial, 10, 1, 0), at(partial, 10, 2, 0), at(partial, 30, 1, 0)}, 1},
		"a pair in both roles":     {[]*Sighting{at(race, 10, 1, 2), at(race, 20, 2, 1)}, 1},
		"a further race of a pair": {[]*Sighting{at(race, 10, 1, 2), at(race, 10, 3, 4), at(race, 20, 1, 2)}, 2},
		"two pairs":                {[]*Sighting{at(race, 10, 1, 2), at(race, 20, 2, 3)}, 2},
	} {
		if got := group(c.sightings); len(got) != c.want {
			t.Errorf("%s: got %d findings, want %d", name, len(got), c.want)
		}
	}
}

func TestSplit(t *testing.T) {
	at := func(kind judge.Kind, line int, subjects ...string) *Sighting {
		s := &Sighting{Trial: Trial{Request: 1, Rival: 1}, Outcome: &wire.Outcome{}}
		s.Kind = kind
		s.Culprit.Stack = []event.Frame{{File: "main.go", Line: line}}
		for _, subject := range subjects {
			s.Lacking = append(s.Lacking, judge.Fact{Subject: subject})
		}
		return s
	}
	const ignored, race = judge.FalseSuccess, judge.Race
	for name, c := range map[string]struct {
		first, second *Sighting
		want          int
	}{
		"one race":            {at(race, 10, "units", "version"), at(race, 10, "units"), 1},
		"two races":           {at(race, 10, "units", "version"), at(race, 10, "price", "version"), 2},
		"an ignored function": {at(ignored, 10, "orders", "items"), at(ignored, 20, "items"), 1},
		"two ignored errors":  {at(ignored, 10, "orders"), at(ignored, 20, "items"), 2},
		"a helper":            {at(ignored, 10, "orders"), at(ignored, 10, "items"), 1},
	} {
		if got := group([]*Sighting{c.first, c.second}); len(got) != c.want {
			t.Errorf("%s: got %d findings, want %d", name, len(got), c.want)
		}
	}
}
