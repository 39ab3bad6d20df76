package sweep

import (
	"cmp"
	"fmt"
	"os"
	"testing"

	"github.com/dstkit/dst/sched"
)

// newRunner returns a runner for one call of Run, set up from the flags and the environment.
// It ends the test if a setting is invalid.
func newRunner(t *testing.T, sim Simulation, o Options) *runner {
	t.Helper()
	r := &runner{t: t, flags: flagsOf(t), sim: sim, c: o, call: sweeps.callOf(t)}
	if err := r.configure(); err != nil {
		t.Fatalf("dst: %v", err)
	}
	return r
}

func (r *runner) configure() error {
	var errs [6]error
	r.level, errs[0] = verbose.number()
	r.checked, errs[1] = checking.enabled()
	r.mutates, errs[2] = mutating.enabled()
	r.verifies, errs[3] = verifying.enabled()
	r.spare, errs[4] = shrinkingTime()
	r.stop, errs[5] = stopTimes()
	r.reruns = r.spare > 0
	for _, s := range []*setting{&tracing, &capturing, &recording, &comparing, &verifying} {
		if value, _ := s.value(); value != "" {
			bypassCache() // it does not track files outside the module, or the clock
		}
	}
	if name, source := scheduling.value(); name != "" {
		if err := sched.CheckStrategy(name); err != nil {
			return fmt.Errorf("%s: %w", source, err)
		}
		r.c.Schedule, r.scheduled = name, true
	}
	return cmp.Or(errs[:]...)
}

// chooseSeeds returns the seeds to run on this machine.
func (r *runner) chooseSeeds() ([]span, error) {
	all, err := askedSeeds()
	if err != nil || all == nil {
		return []span{{1, r.c.Seeds}}, err
	}
	r.requested = true
	if r.c.Expect == nil {
		return divide(all)
	}
	p, _, err := askedPart(os.LookupEnv)
	r.exhaustive = p.of == 1
	return all, err
}
