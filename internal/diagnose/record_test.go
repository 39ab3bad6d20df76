package diagnose

// This file and encoding_test.go record the fixtures that scored_test.go replays. For that,
// a script adds them to the package with -overlay, so they use nothing from the other tests. See
// testdata/scored/README.md.

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// A fixture is an inquiry after minimization, with the results of the reruns that its rules request.
type fixture struct {
	State  state
	Reruns []rerun
	Report string // see explanation; only in a file that is not yet trimmed

	OutOfTime bool // the rules wanted more reruns
}

// A state is an inquiry before the search for a topic.
type state struct {
	Topic     report.Topic
	Failure   event.Failure
	Run       *event.Run
	Target    trial.Summary
	Plan      trial.Plan
	Scenario  *point.Scenario
	Made      []sched.Decision
	Expired   bool
	Settled   bool
	Evidence  []report.Evidence
	Explained []*event.Event
}

// A rerun is a variant of the minimized run.
type rerun struct {
	Request string        // see describe
	Summary trial.Summary // unless it has Events
	Events  *event.Run
}

// position returns the index of a topic in the table.
func position(name report.Topic) int {
	return slices.IndexFunc(topics, func(t topic) bool { return t.name == name })
}

// describe identifies a request among those of one inquiry.
func describe(r trial.Request) string {
	var kept uint64
	for _, d := range r.Plan.Keep {
		kept += (d.Key + 31*d.Nth + uint64(d.Choice)) * (2*d.Nth + 1)
	}
	c := r.Change
	return fmt.Sprintf("keep %d %x %v, schedule %v %d %d, omit %d %d, postpone %d %v, events %t",
		len(r.Plan.Keep), kept, r.Plan.Kinds[:sched.ChooseStall], r.Plan.Calm, len(r.Plan.Deviations), r.Plan.Salt, c.Omit, c.OmitFrom, c.Postpone, c.By, r.Events)
}

// explanation returns the headline and all evidence of a diagnosis, as a terminal shows them.
func explanation(d report.Diagnosis) string {
	const unlimited = 1000
	d.Minimized, d.Timeline = false, nil
	return strings.Join(d.Lines(unlimited), "\n") + "\n"
}

// A recorder passes on the reruns of an inquiry, one at a time, and notes their results.
type recorder struct {
	trial.Rerunner
	fixture
	focused bool // a rerun's operations were read
	err     error
}

func (r *recorder) Width() int { return 1 }

func (r *recorder) Run(req trial.Request) *trial.Outcome {
	o := r.Rerunner.Run(req)
	r.focused = r.focused || !req.Events || req.Accesses != nil
	r.Reruns = append(r.Reruns, rerun{Request: describe(req), Events: o.Events})
	return o
}

func (r *recorder) RunAll(list []trial.Input) []trial.Summary {
	results := r.Rerunner.RunAll(list)
	for i, s := range results {
		s.Decisions = nil
		r.Reruns = append(r.Reruns, rerun{Request: describe(trial.Request{Input: list[i]}), Summary: s})
	}
	return results
}

// begin makes the fixture start before the search for a topic.
func (r *recorder) begin(q *inquiry, next report.Topic) {
	old := q.search // it remembers results, which the fixture would lack
	opts := old.Options()
	target := opts.Target
	target.Decisions = nil
	s := state{next, q.failure, q.run, target, old.Plan(), old.Scenario(), old.Made(), old.Expired(), q.Settled, q.evidence, q.explained}
	q.Runs = r
	q.search = s.search(shrink.Options{Rerunner: r, Extent: opts.Extent, Timeout: opts.Timeout})
	q.allow(1, evidenceRuns)
	r.Reruns = nil
	r.State, r.err = clone(s)
}

// search returns a search in the state, without a limit.
func (s *state) search(opts shrink.Options) *shrink.Search {
	opts.Target = s.Target
	opts.Start.Scenario = s.Scenario
	search := shrink.New(opts)
	search.Accept(s.Plan, s.Made)
	if s.Expired {
		expire(search)
	}
	return search
}

// expire lets a search run out of time once.
func expire(s *shrink.Search) {
	s.Allow(shrink.Limit{Deadline: time.Unix(1, 0)})
	s.HasTime()
	s.Allow(shrink.Limit{})
}

// finish writes the fixture and ends the process, since later diagnoses are not scored.
func (r *recorder) finish(q *inquiry, path string) {
	r.Report, r.OutOfTime = explanation(*q.conclude()), q.search.Expired() && !q.search.HasTime()
	d, err := encode(r.fixture, verbatim)
	data, compressErr := d.compress()
	if err = errors.Join(r.err, err, compressErr, os.WriteFile(path, data, 0o666)); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	os.Exit(1)
}

// With DIAGNOSIS_FIXTURE, the first diagnosis of a test binary is recorded in that file.
func init() {
	path := os.Getenv("DIAGNOSIS_FIXTURE")
	if path == "" {
		return
	}
	r, first := new(recorder), topics[0].name
	step := func(s search) []topic { return []topic{{find: []search{s}}} }
	start := step(func(q *inquiry) {
		r.Rerunner = q.Runs
		r.begin(q, first)
	})
	// Evidence about stalls and schedules comes from program counters, which mean nothing in another
	// binary. A fixture with such evidence starts after it.
	i := position(report.Schedule) + 1
	next := topics[i].name
	restart := step(func(q *inquiry) {
		if r.focused || shrink.Stalled(q.search.Made()) > 0 || len(q.run.Holds) > 0 {
			r.begin(q, next)
		}
	})
	finish := step(func(q *inquiry) { r.finish(q, path) })
	topics = slices.Concat(start, topics[:i], restart, topics[i:], finish)
}
