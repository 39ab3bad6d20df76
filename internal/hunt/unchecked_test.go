package hunt

import (
	"context"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
)

func TestRunsWithoutVerdict(t *testing.T) {
	facts := func(f wire.Facts) *seed {
		f.Aftermath = &wire.Aftermath{Ending: wire.Returned}
		return &seed{Facts: f}
	}
	for name, c := range map[string]struct {
		run  *seed
		want Status
	}{
		"was stopped":    {unended(context.DeadlineExceeded), Incomplete},
		"data race":      {facts(wire.Facts{Races: []wire.Case{{Failure: &event.Failure{Kind: event.Race, Message: "data race"}}}}), Incomplete},
		"no such image":  {facts(wire.Facts{Notes: wire.Notes{Unsupported: []string{"no such image"}}}), Incomplete},
		"did not happen": {facts(wire.Facts{}), Clean},
	} {
		test, v := tested("TestA", "p", 0, ""), new(verdict)
		v.judge(t.Context(), &subject{Test: test}, wire.Point{}, wire.Fault{Call: 1, Kind: wire.Reset}, map[wire.FaultKind]*seed{wire.Reset: c.run}, nil)
		r, out := judge(record{tests: []*Test{test}, faults: &faultRecord{doubts: v.doubts}}, nil), new(strings.Builder)
		if err := r.Print(out); err != nil || r.Status != c.want || !strings.Contains(out.String(), name) {
			t.Errorf("got %v, %s and\n%swant %s and %q", err, r.Status, out, c.want, name)
		}
	}
}

func TestUncheckedLeaks(t *testing.T) {
	with := func(name string, f wire.Facts) *Test {
		test := tested(name, "", 0, "")
		test.add(&seed{number: 1, verdict: report.Passed, Facts: f})
		return test
	}
	r := judged(with("TestTidy", wire.Facts{LeaksChecked: true}), with("TestBusy", wire.Facts{}),
		with("TestAlways", wire.Facts{LeaksChecked: true, Leaks: []event.Failure{{Message: "chan send"}}}))
	if w := r.warnings; len(w) != 2 || !strings.HasSuffix(w[0], ": TestBusy") || !strings.HasSuffix(w[1], ": TestAlways") {
		t.Errorf("got %q, want notices for TestBusy and TestAlways", w)
	}
}

// The fast tests have other orders than the whole group, so their failure may not occur there.
func TestFailureOfFallback(t *testing.T) {
	test := tested("TestA", "p", 0, "")
	failures := []orderFailure{{seed: &seed{number: 1, failure: &event.Failure{Message: "shared state"}}, reproduced: true}}
	g := &group{pkg: test.pkg, tests: []*Test{test}, ran: orders}
	g.fallback = &group{pkg: g.pkg, tests: g.tests, ran: 1, failures: failures}
	if g.attribute(); len(test.inGroup) != 1 {
		t.Errorf("got %d failures, want 1", len(test.inGroup))
	}
}
