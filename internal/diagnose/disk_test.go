package diagnose

import (
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// Three hosts lose power at once, and minimization has had no time to undo the harmless losses.
func TestBlamesOnlyTheHostWhoseLossMatters(t *testing.T) {
	for _, filesPerHost := range []int{1, 10} {
		q := &inquiry{Case: Case{Failed: new(trial.Outcome)}, scene: scene{run: &event.Run{Effects: map[sched.Decision]*event.Event{}}}}
		var made []sched.Decision
		for _, host := range []string{"a", "b", "c"} {
			lost := &event.Event{Kind: event.Loss, Host: host, File: "/data"}
			read := &event.Event{Kind: event.File, Op: event.Read, Host: host, File: "/data", At: 1}
			q.past = append(q.past, lost, read)
			for range filesPerHost {
				d := sched.Decision{Choice: sched.ChoosePower, Key: uint64(len(made)), At: sched.Epoch}
				q.run.Effects[d] = lost
				made = append(made, d)
			}
		}
		harmful := made[filesPerHost]
		q.search = shrink.New(shrink.Options{
			Start:  shrink.Variant{Plan: trial.Plan{Plan: sched.Plan{Keep: made}}},
			Target: trial.Summary{Decisions: made},
			Rerunner: stub{width: 1, result: func(in trial.Input) trial.Summary {
				return trial.Summary{Passed: !slices.Contains(in.Plan.Keep, harmful)}
			}},
		})
		q.testDecisions()
		q.explainLostData()

		var required []string
		for _, v := range q.evidence {
			if v.Proof == report.Required {
				required = append(required, v.Clause)
			}
		}
		if len(required) != 1 || !strings.Contains(required[0], "host b") {
			t.Errorf("with %d files on each host, %q are required; want only the loss on host b", filesPerHost, required)
		}
	}
}
