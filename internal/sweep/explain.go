package sweep

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/trial"
	"github.com/dstkit/dst/sched"
)

type rerunner struct {
	r    *runner
	t    *testing.T
	seed uint64
}

func (x rerunner) Run(how Request) *trial.Outcome { return x.r.again(x.t, x.seed, how).Outcome }
func (x rerunner) RunAll(list []Request) []trial.Summary {
	return []trial.Summary{x.Run(list[0]).Summary()}
}
func (x rerunner) Width() int { return 1 }

// explain diagnoses a failure.
func (r *runner) explain(t *testing.T, w *Outcome, f *found, seeds string, plan *sched.Plan, lines int) {
	t.Helper()
	state, seed := r.sweep.state, r.sweep.seed
	if state != replays {
		sweeps.set(r.sweep, runs, w.Seed()) // another run may end the process as well
	}
	defer func() { sweeps.set(r.sweep, state, seed) }()
	d, err := diagnose.Diagnose(diagnose.Case{Runs: rerunner{r, t, w.Seed()}, Failed: w.Outcome, Plan: plan, Budget: r.spare})
	if err != nil {
		r.say(err.Error(), t.Log)
		return
	}
	if f != nil && d.Size < f.left {
		if f.left = d.Size; r.bytes == nil && r.c.Expect == nil {
			if err := r.save(t, f, w.Seed(), d); err != nil {
				r.say(err.Error(), t.Log)
			}
		}
	}
	r.say(strings.Join(d.Lines(14), "\n"), t.Log)
}
