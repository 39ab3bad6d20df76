package hunt

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/report"
)

// TestKindsOfOneLine has tests that fail on one line, some of which lack a whole diagnosis.
func TestKindsOfOneLine(t *testing.T) {
	byMap, bySelect := &report.Diagnosis{Kind: report.ByMapOrder}, &report.Diagnosis{Kind: report.BySelect, Complete: true}
	for _, tt := range []struct {
		diagnoses []*report.Diagnosis
		want      string
	}{
		{[]*report.Diagnosis{nil}, "[unknown:1]"},
		{[]*report.Diagnosis{nil, byMap, {}}, "[map-order:3]"},
		{[]*report.Diagnosis{byMap, {Complete: true}}, "[map-order:1 unknown:1]"},
		{[]*report.Diagnosis{byMap, bySelect, nil, byMap}, "[map-order:2 select:1 unknown:1]"},
	} {
		var tests []*Test
		for i, d := range tt.diagnoses {
			tests = append(tests, tested(fmt.Sprint("Test", i), "pF", 9, "wrong"))
			tests[i].failures[0].Diagnosis = d
		}
		var got []string
		for _, f := range judged(tests...).Flaky {
			got = append(got, fmt.Sprint(f.Kind, ":", len(f.Tests)))
		}
		if slices.Sort(got); fmt.Sprint(got) != tt.want {
			t.Errorf("got findings %v, want %s", got, tt.want)
		}
	}
}

// A failure of one shuffled run proves nothing about the order unless the test has passed often alone.
func TestDoubtfulOrder(t *testing.T) {
	for _, tt := range []struct {
		alone   uint64
		repeats int
		ordered bool
	}{{3, 0, false}, {100, 0, true}, {10, 2, false}, {30, 2, true}, {30, 0, false}} {
		test, failed := tested("TestA", "p", 0, ""), tested("TestA", "f", 9, "wrong").failed[0]
		test.ran, failed.Cases = tt.alone, append(failed.Cases, failed.Case)
		g := &group{pkg: test.pkg, tests: []*Test{test}, ran: 5, failures: []orderFailure{{seed: failed.seed, reproduced: true, repeats: tt.repeats}}}
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // no time is left for further seeds
		g.tryAlone(ctx)
		g.attribute()
		if r := judged(test); (len(r.Ordered) == 1) != tt.ordered || (len(r.Flaky) == 0) != tt.ordered {
			t.Errorf("%+v: %d order-dependent and %d flaky findings", tt, len(r.Ordered), len(r.Flaky))
		}
	}
}
