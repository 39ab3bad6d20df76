package harness

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// A run is suspected of a livelock if it is far busier than the test's first seeds. Those are the same
// in every process, so a seed still has one result. They run only when a suspicion needs them.
const (
	window     = 10 * time.Second // of virtual time
	busySteps  = 500_000          // in a window; fewer are never suspected
	busyFactor = 20               // times the median peak of the first seeds
	firstSeeds = 5

	periodicFactor = 4 // by which the pace of a periodic run may vary
)

// A norm is what the first seeds of a test have in the median.
type norm struct {
	peak, steps uint64

	// If most of them are busy, the test has no livelocks other than by its limit. This is then the
	// first of those.
	busy *suspect
}

// A suspect is a run that was stopped for its pace. Unlike its outcome, it does not keep a world alive.
type suspect struct {
	seed        uint64
	from, steps uint64        // about when its last window began, and when it was stopped
	step        time.Duration // the mean length of its last steps
	line        string        // see trial.Outcome.BusyLine
}

func suspectOf(o *trial.Outcome) suspect {
	return suspect{
		seed:  o.Seed(),
		from:  max(o.Steps()-o.PeakPace, 1),
		steps: o.Steps(),
		step:  max(o.LastPace.Window/time.Duration(o.LastPace.Steps), 1), //nolint:gosec // there are few samples
		line:  o.BusyLine,
	}
}

// pace returns the pace whose excess is suspected. The norm may be nil.
func (n *norm) pace() hook.Pace {
	switch {
	case n == nil:
		return hook.Pace{Steps: busySteps, Window: window}
	case n.busy != nil:
		return hook.Pace{}
	}
	return hook.Pace{Steps: max(busySteps, busyFactor*n.peak), Window: window}
}

// limit returns the steps after which any suspected run is a livelock.
func (n *norm) limit() uint64 {
	const least, factor = 5_000_000, 50
	return max(least, factor*n.steps)
}

// watch is executeOnce for a run that may be a livelock.
func (h *harness) watch(sim trial.Simulation, seed uint64, req trial.Request) (o *trial.Outcome, logged string) {
	if h.opts.Tool != nil || h.opts.Seeds < firstSeeds {
		return h.executeOnce(sim, seed, req)
	}
	before := h.state.get()
	run := func(watch trial.Watch) {
		h.state.dropLog(before)
		req.Watch = watch
		o, logged = h.executeOnce(sim, seed, req)
	}
	run(trial.Watch{Pace: h.norm.pace()})
	if o.Busy && h.norm == nil {
		h.norm = h.measureNorm()
		if pace := h.norm.pace(); pace != req.Watch.Pace {
			run(trial.Watch{Pace: pace})
		}
	}
	pace := req.Watch.Pace
	for o.Busy && !req.Tidy && h.isPeriodic(sim, req, o) {
		pace.Steps *= periodicFactor // a livelock may still follow
		run(trial.Watch{Pace: pace})
	}
	if !o.Busy {
		h.warnOfBusyNorm(sim, req, o)
		return o, logged
	}
	stopped := suspectOf(o)
	run(trial.Watch{Steps: h.norm.limit() * (pace.Steps / h.norm.pace().Steps)})
	if h.onlyPassesTime(sim, req, stopped, o) {
		run(trial.Watch{Pace: pace})
	}
	return o, logged
}

// isPeriodic reports whether a run that was stopped for its pace only has short intervals, as for
// heartbeats: it slows down if its pauses last longer, and no fault has made it busy.
func (h *harness) isPeriodic(sim trial.Simulation, req trial.Request, stopped *trial.Outcome) bool {
	pace := req.Watch.Pace
	req = trial.Request{Input: req.Input}
	runWith := func(watch trial.Watch) *trial.Outcome {
		req.Watch = watch
		return h.control(sim, stopped.Seed(), req)
	}
	start := runWith(trial.Watch{Steps: stopped.Steps() - pace.Steps/2})
	speed := func(end *trial.Outcome) float64 {
		return float64(end.Steps()-start.Steps()) / (end.Elapsed() - start.Elapsed()).Seconds()
	}
	stretched := runWith(trial.Watch{Stretch: start.Steps(), Steps: stopped.Steps()})
	if slowsDown := 2*speed(stretched) < speed(stopped); !slowsDown {
		return false
	}

	req.Plan = sched.Whole()
	req.Plan.KeepAll(sched.ChooseFault, false)
	req.Scenario = nil
	req.Change = trial.Change{OmitFrom: 1}
	pace.Steps /= periodicFactor
	return runWith(trial.Watch{Pace: pace}).Busy
}

// warnOfBusyNorm makes the experiments for one seed of a test that is busy in most of them. Such a
// test may be a benchmark, so the result is only a notice.
func (h *harness) warnOfBusyNorm(sim trial.Simulation, req trial.Request, o *trial.Outcome) {
	if h.norm == nil || h.norm.busy == nil || h.norm.busy.seed != o.Seed() {
		return
	}
	stopped := *h.norm.busy
	if stopped.line == "" || !h.onlyPassesTime(sim, req, stopped, o) {
		return
	}
	const format = "an experiment showed that %s only to let time pass; most seeds are that busy, so none fails as a livelock (%s=steps=off accepts this)"
	o.Probes = append(o.Probes, trial.Warning(fmt.Sprintf(format, stopped.line, limit.Variable)))
}

// measureNorm runs the first seeds.
func (h *harness) measureNorm() *norm {
	var peaks, steps []uint64
	var busy []suspect
	for seed := uint64(1); seed <= firstSeeds; seed++ {
		req := trial.Request{Input: trial.Input{Mode: h.opts.Mode, Extent: trial.ToEndOfBody, Watch: trial.Watch{Pace: h.norm.pace()}}}
		o := h.control(h.sim, seed, req)
		if o.Busy {
			busy = append(busy, suspectOf(o))
		}
		if 2*len(busy) > firstSeeds {
			return &norm{busy: &busy[0]}
		}
		peaks = append(peaks, o.PeakPace)
		steps = append(steps, o.Steps())
	}
	return &norm{peak: median(peaks), steps: median(steps)}
}

func median(list []uint64) uint64 { return slices.Sorted(slices.Values(list))[len(list)/2] }

// onlyPassesTime reports whether a run that was stopped, and has passed in full, takes fewer steps
// when it has less time. Work takes as many as before, so those of the loop achieve nothing.
func (h *harness) onlyPassesTime(sim trial.Simulation, req trial.Request, stopped suspect, full *trial.Outcome) bool {
	from := stopped.from
	busyOnlyInChecks := full.Workload <= from
	if full.Failed() || busyOnlyInChecks {
		return false
	}
	stepsWith := func(watch trial.Watch) uint64 {
		req.Watch = watch
		req.Watch.Steps = 2 * full.Steps()
		req.Extent = trial.ToEndOfBody
		return h.control(sim, full.Seed(), trial.Request{Input: req.Input}).Workload
	}

	// Half the speed makes a difference that other changes of the run cannot hide.
	// The windows are short, so that the pauses let few timeouts expire.
	const short = 100 * time.Millisecond
	half := hook.Pace{Steps: uint64(short/stopped.step)/2 + 1, Window: short} //nolint:gosec // it is positive
	slow := stepsWith(trial.Watch{Pace: half, Throttle: from})
	if slow < from || 4*(slow-from) >= 3*(full.Workload-from) { // it is 0 after a failure
		return false
	}

	// That may also have cut work short at its deadline. One brief pause does not.
	const lost, tolerance = 25_000, 5_000 // steps
	paused := stepsWith(trial.Watch{Pause: lost * stopped.step, Throttle: stopped.steps})
	return max(paused, full.Workload)-min(paused, full.Workload) > tolerance
}

// An expense follows the steps of a sweep's passing seeds.
type expense struct {
	first      []uint64 // of the first ones
	most, seed uint64
}

func (e *expense) add(seed, steps uint64) {
	const sample = 101
	if len(e.first) < sample {
		e.first = append(e.first, steps)
	}
	if steps > e.most {
		e.most = steps
		e.seed = seed
	}
}

// notice returns a notice about a seed that has cost far more than the others, or "".
func (e *expense) notice() string {
	const leastSteps, factor = 100_000, 20
	if len(e.first) < firstSeeds || e.most < max(leastSteps, factor*median(e.first)) {
		return ""
	}
	usual := max(median(e.first), 1)
	return fmt.Sprintf("seed %d passed, but took %d steps, %d times the median; if that is not real work, look for a loop that hardly pauses (-dst.seed=%[1]d -v -dst.v=2 shows its log)",
		e.seed, e.most, e.most/usual)
}
