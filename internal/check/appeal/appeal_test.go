package appeal

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/recovery"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// An example is a run, and what one appeal makes of it.
type example struct {
	appeal, name string

	in      trial.Input
	run     evidence
	control func(trial.Input) evidence // nil if no control run may be made
	setup   func(*hearing)             // or nil

	want   *trial.Input // nil if the run stands
	notice *notice.Kind // that the appeal gives, or nil
	notes  int          // that it adds to the report
}

var (
	wrong   = event.Failure{Kind: event.FailedCheck, Message: "wrong", At: time.Minute}
	stall   = event.Failure{Kind: event.TimedOut, Message: "stall", At: time.Minute}
	expired = event.Failure{Kind: event.TimedOut, Name: "goal", Message: "expired", At: time.Minute, Waited: time.Second}
	leak    = event.Failure{Kind: event.Leak, Message: "leak", At: time.Minute, Goroutine: 1}
	badStop = event.Failure{Kind: event.EarlyExit, Message: "stop", Host: "a"}
	failing = event.Failure{Kind: event.TimedOut, Message: "failing", At: time.Minute}

	conflict = recovery.ErrorOf("put", "conflict")
	lasting  = &trial.LastingError{Symptom: recovery.Symptom{Error: conflict}, Failure: failing}
	narrowed = []trial.NarrowedMix{{Workload: 1, Subset: `"get"`, Counted: true}}
	repeated = trial.CheckFacts{RepeatedAt: time.Second}
	lastStop = trial.CheckFacts{FailedStop: &badStop, Stopped: []string{"b"}}

	loud = evidence{
		failed: true, failures: []event.Failure{stall},
		Facts: trial.Facts{Traffic: trial.Traffic{Packets: 100}},
	}
)

// examples has, for each appeal, a run that it acts on and a twin that it leaves alone.
var examples = []example{{
	appeal: "unprovoked exit", name: "also without faults",
	run: exited(life.Exits{Excused: []life.Exit{{}}}), control: always(exited(life.Exits{Unprovoked: []life.Exit{{}}})),
	want: under(trial.Terms{Inexcusable: []life.Exit{{}}}),
}, {
	appeal: "unprovoked exit", name: "only after a fault",
	run: exited(life.Exits{Excused: []life.Exit{{}}}), control: always(evidence{}),
}, {
	appeal: "usual traffic", name: "as loud without faults",
	run: loud, control: always(evidence{Facts: trial.Facts{Traffic: trial.Traffic{Packets: 60}}}),
	want: under(trial.Terms{Quiet: trial.AllowNoise}),
}, {
	appeal: "usual traffic", name: "the new cluster is as loud at times",
	run: loud, control: always(evidence{Facts: trial.Facts{Traffic: trial.Traffic{MaxPackets: 100}}}),
	want: under(trial.Terms{Quiet: trial.AllowNoise}),
}, {
	appeal: "usual traffic", name: "another failure during the wait",
	run: evidence{failed: true, failures: []event.Failure{wrong}, Facts: loud.Facts},
}, {
	appeal: "usual traffic", name: "quiet without faults",
	run: loud, control: always(evidence{Facts: trial.Facts{Traffic: trial.Traffic{Packets: 40}}}),
}, {
	appeal: "stop order", name: "only after another host",
	run: checked(lastStop, badStop), control: always(evidence{}),
	want: under(trial.Terms{Spared: []string{"a"}}),
}, {
	appeal: "stop order", name: "also without the other stops",
	run: checked(lastStop, badStop), control: always(checked(trial.CheckFacts{FailedStop: &badStop}, badStop)),
}, {
	appeal: "stop order", name: "as the first",
	run: checked(trial.CheckFacts{FailedStop: &badStop}, badStop),
}, {
	appeal: "finalizers", name: "they may end the goroutines",
	run:  checked(trial.CheckFacts{DoubtfulLeak: true}, leak),
	want: under(trial.Terms{Finalizers: true}),
}, {
	appeal: "finalizers", name: "the program has none",
	run: checked(trial.CheckFacts{}, leak),
}, {
	appeal: "repetition by NoLeaks", name: "a failure in it",
	run:   checked(repeated, wrong),
	notes: 1,
}, {
	appeal: "repetition by NoLeaks", name: "it has exceeded a limit",
	run:  checked(repeated, event.Failure{Kind: event.Runaway, Message: "limit", At: time.Hour}),
	want: under(trial.Terms{NoRepetitions: true}), notice: notice.LeakNotRepeated,
}, {
	appeal: "repetition by NoLeaks", name: "it has imitated the test's faults",
	run:  checked(trial.CheckFacts{RepeatedAt: time.Second, UntimelyFaults: true}, wrong),
	want: under(trial.Terms{CalmRepetitions: true}),
}, {
	appeal: "repetition by NoLeaks", name: "its faults have failed a check after a leak",
	run:  checked(trial.CheckFacts{RepeatedAt: time.Second, UntimelyFaults: true}, leak, wrong),
	want: under(trial.Terms{CalmRepetitions: true}),
}, {
	appeal: "repetition by NoLeaks", name: "the leak itself",
	run: checked(repeated, leak),
}, {
	appeal: "narrowed mix", name: "the subset stalls without faults",
	run: checked(trial.CheckFacts{Narrowed: narrowed}, stall), control: always(checked(trial.CheckFacts{}, stall)),
	want: under(trial.Terms{FullMix: true}),
}, {
	appeal: "narrowed mix", name: "the other operations end the wait",
	run: checked(trial.CheckFacts{Narrowed: narrowed}, expired), control: resumed(),
	want: under(trial.Terms{FullMix: true}),
}, {
	appeal: "narrowed mix", name: "the wait outlasts the other operations",
	run: checked(trial.CheckFacts{Narrowed: narrowed}, expired), control: resumed(expired),
	notes: 1,
}, {
	appeal: "narrowed mix", name: "another deadline ends the longer wait",
	run: checked(trial.CheckFacts{Narrowed: narrowed}, expired), control: resumed(stall),
	want: under(trial.Terms{FullMix: true}),
}, {
	appeal: "narrowed mix", name: "the subset works without faults",
	run: checked(trial.CheckFacts{Narrowed: narrowed}, stall), control: always(checked(trial.CheckFacts{Complete: true})),
}, {
	appeal: "narrowed mix", name: "a wrong result that gets no report",
	run: checked(trial.CheckFacts{Narrowed: []trial.NarrowedMix{{Workload: 1}}}, wrong),
}, {
	appeal: "usual error", name: "also without faults",
	run:     checked(trial.CheckFacts{Lasting: lasting}, failing),
	control: always(checked(trial.CheckFacts{Complete: true, Errors: recovery.Errors{conflict: 1}})),
	want:    under(trial.Terms{Usual: recovery.Errors{conflict: 1}}),
}, {
	appeal: "usual error", name: "only after a fault",
	run: checked(trial.CheckFacts{Lasting: lasting}, failing), control: always(checked(trial.CheckFacts{Complete: true})),
}, {
	appeal: "start time", name: "a pass",
	setup: variesStart,
	want:  &trial.Input{Mode: trial.Mode{Start: time.Hour}},
}, {
	appeal: "start time", name: "a failure",
	run: checked(trial.CheckFacts{}, wrong), setup: variesStart,
}}

func checked(facts trial.CheckFacts, failures ...event.Failure) evidence {
	return evidence{Facts: trial.Facts{Checks: facts}, failures: failures, failed: len(failures) > 0}
}

func exited(exits life.Exits, failures ...event.Failure) evidence {
	return evidence{Facts: trial.Facts{Exits: exits}, failures: failures, failed: len(failures) > 0}
}

func under(terms trial.Terms) *trial.Input { return &trial.Input{Terms: terms} }

func always(e evidence) func(trial.Input) evidence {
	return func(trial.Input) evidence { return e }
}

// resumed returns control runs that stall, except that the one with resumed mixes has these failures.
func resumed(failures ...event.Failure) func(trial.Input) evidence {
	return func(in trial.Input) evidence {
		if in.Terms.MakesUp {
			return checked(trial.CheckFacts{Resumed: true, GoalReached: len(failures) == 0}, failures...)
		}
		return checked(trial.CheckFacts{}, stall)
	}
}

func variesStart(h *hearing) {
	h.vary = func(*trial.Outcome, int) (time.Duration, bool) { return time.Hour, true }
}

func TestAppeals(t *testing.T) {
	for _, e := range examples {
		t.Run(e.appeal+"/"+e.name, func(t *testing.T) {
			i := slices.IndexFunc(appeals, func(a appeal) bool { return a.name == e.appeal })
			if i < 0 {
				t.Fatal("the table has no such appeal")
			}
			h := &hearing{Settler: new(Settler), first: e.in, in: e.in, run: e.run, out: new(trial.Outcome)}
			h.control = func(_ uint64, in trial.Input) evidence {
				if e.control == nil {
					t.Fatalf("unexpected control run: %+v", in)
				}
				return e.control(in)
			}
			if e.setup != nil {
				e.setup(h)
			}
			if got := appeals[i].decide(h); !reflect.DeepEqual(got, e.want) {
				t.Errorf("got the replacement\n%+v\nwant\n%+v", got, e.want)
			}
			var got, want []notice.ID
			for _, n := range slices.Concat(h.setAside, h.out.Notices) {
				got = append(got, n.ID)
			}
			if e.notice != nil {
				want = append(want, e.notice.ID)
			}
			if !slices.Equal(got, want) || len(h.out.Notes) != e.notes {
				t.Errorf("got the notices %v and the notes %q, want %v and %d", got, h.out.Notes, want, e.notes)
			}
		})
	}
}

func TestEachAppealHasTwins(t *testing.T) {
	for _, a := range appeals {
		found := map[bool]bool{}
		for _, e := range examples {
			if e.appeal == a.name {
				found[e.want != nil || e.notice != nil || e.notes > 0] = true
			}
		}
		if len(found) < 2 {
			t.Errorf("%s: expected an example that it acts on, and one that it leaves alone", a.name)
		}
	}
}

// usualErrors runs a program whose errors need the appeal "usual error", and counts its control runs.
type usualErrors struct {
	controls []trial.Input
	abandon  bool
}

func (*usualErrors) run(seed uint64, r trial.Request) *trial.Outcome {
	o := &trial.Outcome{World: sched.New(seed)}
	if r.Terms.Usual[conflict] == 0 {
		o.Failures = []event.Failure{failing}
		o.Checks.Lasting = lasting
	}
	return o
}

func (l *usualErrors) control(seed uint64, r trial.Request) *trial.Outcome {
	l.controls = append(l.controls, r.Input)
	o := &trial.Outcome{World: sched.New(seed), Abandoned: l.abandon}
	o.Checks = trial.CheckFacts{Complete: true, Errors: recovery.Errors{conflict: 1}}
	return o
}

func TestRerunsShareControlRuns(t *testing.T) {
	var l usualErrors
	s := Settler{Control: l.control}
	for salt := range uint64(3) {
		if s.Settle(7, trial.Request{Input: trial.Input{Plan: &trial.Plan{Plan: sched.Plan{Salt: salt}}}}, l.run).Failed() {
			t.Fatal("the run was not replaced")
		}
	}
	if len(l.controls) != 1 {
		t.Errorf("three runs of a seed made %d control runs, want 1", len(l.controls))
	}
	s.Settle(8, trial.Request{}, l.run)
	if len(l.controls) != 2 {
		t.Error("another seed has made no control run of its own")
	}
}

func TestAbandonedControlRunDecidesNothing(t *testing.T) {
	l := usualErrors{abandon: true}
	s := Settler{Control: l.control}
	r := trial.Request{Input: trial.Input{Timeout: time.Second}}
	if got := s.Settle(7, r, l.run).Summary(); got.Passed || got.Message != "" {
		t.Errorf("got %+v, want neither a pass nor a failure", got)
	}
	if got := l.controls[0].Timeout; got != time.Second {
		t.Errorf("the control run has the timeout %v, want that of the request", got)
	}
	l.abandon = false
	if !s.Settle(7, r, l.run).Summary().Passed {
		t.Error("the abandoned control run was cached")
	}
}

func TestEndlessAppealIsAnError(t *testing.T) {
	var l usualErrors
	s := Settler{Control: l.control}
	ignoresTerms := func(seed uint64, _ trial.Request) *trial.Outcome { return l.run(seed, trial.Request{}) }
	failures := s.Settle(7, trial.Request{}, ignoresTerms).Failures
	if last := failures[len(failures)-1]; last.Kind != event.ToolError {
		t.Errorf("got the failure %+v, want an error of dst", last)
	}
}
