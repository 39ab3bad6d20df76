// Package appeal holds the rules that run a seed again before its verdict.
//
// A run's result may be an artifact: the ready-made checks experiment on it, a fault may excuse an
// exit that it has not caused, and a busy run may be a livelock or real work. An appeal finds out by
// control runs of the same seed, and then either lets the result stand or replaces the run.
package appeal

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/simnet"
)

// An appeal is a row of the table.
type appeal struct {
	name string

	// decide returns the input of the run that replaces the latest one, or nil if it has no objection.
	decide func(*hearing) *trial.Input
}

// appeals is the table. The first appeal that objects to a run replaces it, and then all are heard
// again. So each must change the input in a way that ends its own objection.
var appeals = []appeal{
	{"livelock", livelock},
	{"unprovoked exit", unprovokedExit},
	{"usual traffic", usualTraffic},
	{"stop order", stopOrder},
	{"finalizers", finalizers},
	{"repetition by NoLeaks", repetitionByNoLeaks},
	{"narrowed mix", narrowedMix},
	{"usual error", usualError},
	{"retry", retry},
	{"start time", startTime},
}

// A Runner runs a seed once.
type Runner func(seed uint64, r trial.Request) *trial.Outcome

// A Settler settles the seeds of one test.
type Settler struct {
	Control Runner     // for the runs that are only evidence
	Mode    trial.Mode // of the test's ordinary runs
	Tool    bool       // a tool such as dst hunt has supplied the test, and judges exits and loops itself

	usual *trial.Facts // nil until usualFacts needs them

	seed     uint64 // the latest; each rerun of its diagnosis needs the same control runs
	controls map[controlKey]evidence
}

type controlKey struct{ seed, input uint64 }

// evidence is the part of an outcome that appeals look at. It does not keep a world alive.
type evidence struct {
	trial.Facts
	seed     uint64
	steps    uint64
	elapsed  time.Duration
	failures []event.Failure
	failed   bool // with a failure that is not known
}

func evidenceOf(o *trial.Outcome) evidence {
	return evidence{Facts: o.Facts, seed: o.Seed(), steps: o.Steps(), elapsed: o.Elapsed(), failures: o.Failures, failed: o.Failed()}
}

// A hearing is the state of one call of Settle.
type hearing struct {
	*Settler
	first trial.Input // as requested
	in    trial.Input // of the latest run
	run   evidence    // of that run
	out   *trial.Outcome

	// control returns the evidence of a control run.
	control func(seed uint64, in trial.Input) evidence

	setAside notice.List // about the failures of the replaced runs
	extras   []extra
	reports  func(*event.Failure) bool // see [trial.Hooks]

	vary     func(o *trial.Outcome, attempts int) (start time.Duration, again bool) // or nil
	attempts int
}

// Settle returns the run that counts for a seed. It calls run for the requested run and for each
// one that replaces it.
func (s *Settler) Settle(seed uint64, r trial.Request, run Runner) *trial.Outcome {
	if seed != s.seed || s.controls == nil {
		s.seed = seed
		s.controls = map[controlKey]evidence{}
	}
	h := &hearing{Settler: s, first: r.Input, in: s.watched(r.Input), vary: r.Vary, reports: r.Reports}
	h.control = h.cachedControl
	granted := map[ruling]bool{}
	for {
		r.Input = h.in
		h.out = run(seed, r)
		h.run = evidenceOf(h.out)
		name, next := h.hear()
		if next == nil {
			return h.conclude(r, run)
		}
		h.noteReplaced()
		latest := ruling{name, next.Key(), h.attempts}
		if granted[latest] {
			h.out.Fail(event.Failure{Kind: event.ToolError, Message: fmt.Sprintf("the appeal %q repeats a run without end; this is a bug in dst", name)})
			return h.out
		}
		granted[latest] = true
		h.in = *next
	}
}

// A ruling is an appeal with the key of the input that it has requested.
type ruling struct {
	appeal  string
	input   uint64
	attempt int // see startTime
}

// hear returns the first appeal that objects to the latest run, and the input that it requests.
func (h *hearing) hear() (name string, next *trial.Input) {
	for _, a := range appeals {
		next := a.decide(h)
		if h.out.Unsettled {
			break
		}
		if next != nil {
			return a.name, next
		}
	}
	return "", nil
}

func (h *hearing) conclude(r trial.Request, run Runner) *trial.Outcome {
	if x := h.hearExtras(); x != nil && !h.out.Unsettled {
		return x.adopt(r, run)
	}
	if !h.out.Failed() {
		for _, n := range h.setAside {
			h.out.Notices.Add(n)
		}
	}
	return h.out
}

// cachedControl makes a control run, unless the latest seed has needed it before.
func (h *hearing) cachedControl(seed uint64, in trial.Input) evidence {
	key := controlKey{seed, in.Key()}
	if e, found := h.controls[key]; found {
		return e
	}
	o := h.Control(seed, trial.Request{Input: in, Record: trial.Record{NoDecisions: true}})
	e := evidenceOf(o)
	if o.Abandoned {
		h.out.Unsettled = true
	} else {
		h.controls[key] = e
	}
	return e
}

// consult returns the evidence of a control run of the hearing's seed.
func (h *hearing) consult(in trial.Input) evidence {
	in.Horizon = 0 // its verdict may come later than that of the run
	run := h.control(h.run.seed, in)
	h.noteControl(in, run)
	return run
}

// under returns the input for a replacement with other terms. It is searched for a retry anew.
func (h *hearing) under(terms trial.Terms) *trial.Input {
	in := h.in
	in.Watch.Retry = simnet.Rally{}
	in.Terms = terms
	return &in
}

// startTime lets a tool try a seed that has passed at other times of the wall clock.
func startTime(h *hearing) *trial.Input {
	if h.vary == nil || len(h.run.failures) > 0 {
		return nil
	}
	start, again := h.vary(h.out, h.attempts)
	if !again {
		return nil
	}
	h.attempts++
	h.setAside = nil
	in := h.first
	in.Start = start
	return &in
}
