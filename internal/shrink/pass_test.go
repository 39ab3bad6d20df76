package shrink

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// passTests has at least one row for each pass. The type run describes the words.
var passTests = []struct {
	pass    string
	slow    bool
	saving  bool   // the time suffices only for a saved failure
	power   bool   // the faults are power losses
	steps   string // the hosts on which a scenario has a fault at first
	seed    string // the decisions of the seed
	fails   func(run) bool
	message func(run) string
	want    string // the run after the pass
}{
	{pass: "quirks", seed: "quirk:a quirk:b loss:a", fails: needs("loss:a"), want: "loss:a preempted"},
	{pass: "quirks", seed: "quirk:a loss:a", fails: needs("quirk:a"), want: "quirk:a loss:a preempted"},
	{pass: "chaos", slow: true, seed: "fault:a fault:b loss:a", fails: needs("loss:a"), want: "loss:a preempted"},
	{pass: "fault", slow: true, seed: "fault:a fault:b fault:c loss:a", fails: needs("fault:b"), want: "fault:b loss:a preempted"},
	{pass: "kinds", slow: true, seed: "loss:a*6 duplicate:a*6 reorder:a", fails: needs("duplicate:a"), want: "duplicate:a*6 reorder:a"},
	{pass: "names", slow: true, seed: "operation:get*9 operation:put*2", fails: needs("operation:put"), want: "operation:put*2 preempted"},
	{pass: "halve", slow: true, seed: "operation:get*9 operation:put operation:get*22", fails: needs("operation:put"), want: "operation:get operation:put operation:get*2 preempted"},
	{pass: "load", slow: true, seed: "operation:get fault:a operation:get*9", fails: needs("fault:a"), want: "operation:get fault:a operation:get preempted"},
	{pass: "load", slow: true, seed: "operation:get*4 operation:put operation:get*6", fails: needs("operation:put"), want: "operation:get*4 operation:put operation:get preempted"},
	{pass: "noise", slow: true, saving: true, steps: "a", seed: "latency:a*3", fails: needs("crash@a"), want: "crash@a"},
	{pass: "stalls", seed: "stall:a=1ms stall:b=1ms loss:a", fails: needs("loss:a"), want: "loss:a preempted"},
	{pass: "merge", seed: "stall:a=3ms stall:b=2ms", fails: needs("stall:a=3ms stall:b=2ms", "stall:a=5.1ms"), want: "stall:a=5.1ms preempted"},
	{pass: "rounds", seed: "latency:a*9 loss:a loss:b quirk:a fault:a*3 fault:b", fails: needs("loss:b fault:b"), want: "loss:b fault:b"},
	{pass: "rounds", seed: "latency:a latency:b", fails: needs("latency:b preempted"), want: "latency:b preempted"},
	{pass: "script", seed: "fault:a fault:b", fails: needs("fault:b", "crash@b"), want: "crash@b preempted"},
	{pass: "script", power: true, seed: "fault:a", fails: needs("fault:a", "unplug@a", "crash@a"), want: "crash@a preempted"},
	{pass: "weaken", slow: true, power: true, steps: "a b", fails: needs("unplug@a unplug@b", "crash@a unplug@b"), want: "crash@a unplug@b preempted"},
	{pass: "workload", steps: "a", seed: "operation:get operation:put", fails: needs("operation:put crash@a"), want: "operation:put crash@a preempted"},
	{pass: "script", seed: "fault:a", fails: needs("fault:a"), want: "fault:a preempted"},

	// The first loss would suffice, but the message would then name another key.
	{
		pass: "exact", seed: "loss:a loss:b loss:c", fails: needs("loss:a", "loss:b"), want: "loss:b",
		message: func(r run) string {
			return map[bool]string{false: "key1 is lost", true: "key2 is lost"}[r.has("loss:b")]
		},
	},

	// Each drawn crash sets the timing of the next, so the run passes without any one of them.
	{pass: "refocus", seed: chain, fails: needs(chain, "crash@g"), want: "crash@g preempted"},
	{pass: "refocus", seed: chain, fails: needs(chain, "crash@e"), want: "crash@e preempted"},
	{pass: "refocus", seed: chain, fails: needs(chain, "crash@e crash@f"), want: "crash@e crash@f preempted"},
	{pass: "refocus", seed: chain + " loss:a", fails: needs(chain, "crash@g loss:a"), want: "loss:a crash@g preempted"},

	// No step has the effect of these faults, so only drawn ones can be left out.
	{pass: "refocus", seed: chain, fails: needs("fault:b fault:g"), want: "fault:b fault:g preempted"},
	{pass: "refocus", seed: "fault:paused*30 fault:a*4", fails: lasts("fault:a*4"), want: "fault:a*4 preempted"},

	// The first crash does rare damage, which no step repeats. A later one exposes it.
	{pass: "refocus", seed: chain, fails: needs(chain, "fault:a crash@g"), want: "fault:a crash@g preempted"},
}

const chain = "fault:a fault:b fault:c fault:d fault:e fault:f fault:g"

// lasts returns the verdicts of a test that fails if a run ends in some words.
func lasts(words string) func(run) bool {
	return func(r run) bool { return strings.HasSuffix(r.String(), words+" preempted") }
}

func TestPasses(t *testing.T) {
	for _, tt := range passTests {
		t.Run(tt.pass, func(t *testing.T) {
			for _, width := range []int{1, 8} {
				f := &fake{decisions: parse(tt.seed), fails: tt.fails, message: tt.message, power: tt.power, width: width}
				scenario := new(point.Scenario)
				for host := range strings.FieldsSeq(tt.steps) {
					scenario.Steps = append(scenario.Steps, afterSync(f.action(host)))
				}
				s := f.search(trial.WholePlan(), scenario.Taken(trial.Plan{}.Taking(scenario).Keep))
				s.opts.Slow = tt.slow
				if tt.saving {
					s.limit = Limit{CPU: 1, Saving: time.Hour, Runs: 100}
				}
				s.opts.Suspects = []string{"pauses"}
				s.listFaults()
				i := slices.IndexFunc(passes, func(p pass) bool { return p.name == tt.pass && p.applies(s) })
				if i < 0 || s.opts.Target.Passed {
					t.Fatal("expected a failing run to which a pass of this name applies")
				}
				s.apply(passes[i])
				_, _, words := f.follow(trial.Input{Plan: &s.plan, Scenario: s.scenario})
				if got := words.String(); got != tt.want {
					t.Errorf("width %d: got %q, want %q (%s)", width, got, tt.want, s.Statistics())
				}
			}
		})
	}
}

func TestEachPassHasATest(t *testing.T) {
	tested := map[string]bool{"list": true, "settle": true} // these make no reruns, and have their own tests
	tested["hold"] = true                                   // it needs a test's draws, as in internal/tests/diagnosis
	tested["calls"] = true                                  // likewise, as in internal/tests/generated
	for _, tt := range passTests {
		tested[tt.pass] = true
	}
	for _, p := range passes {
		if !tested[p.name] {
			t.Errorf("the pass %q has no row in passTests", p.name)
		}
	}
}

// The failure needs every decision, so the search goes on until it reaches the limit.
func TestSettle(t *testing.T) {
	for seed, want := range map[string]int{"fault:a": 50, chain: 30} {
		f := &fake{decisions: parse(seed + " operation:put*200 loss:a*200")}
		f.fails = func(r run) bool { return len(r) > len(f.decisions) && r.has(seed+" preempted") }
		s := f.search(trial.WholePlan(), nil)
		s.opts.Slow = true
		s.limit = Limit{Runs: 30, CPU: 1}
		s.Minimize()
		if s.runs != want || !s.expired || s.settled != (seed != chain) {
			t.Errorf("with %q: got %d reruns, expired %t, settled %t, want %d reruns", seed, s.runs, s.expired, s.settled, want)
		}
	}
}

// Each fault that a search removes buys further reruns.
func TestSearchGoesOnWhileItGains(t *testing.T) {
	const fruitless = 25
	for needed, want := range map[string]int{"fault:a fault:b fault:c": 3, "": 123} {
		f := &fake{decisions: parse("fault:x*40 fault:a fault:x*40 fault:b fault:x*40 fault:c")}
		f.fails = func(r run) bool { return len(r) > len(f.decisions) || needed != "" && r.has(needed) }
		s := f.search(trial.WholePlan(), nil)
		s.opts.Slow = true
		s.limit = Limit{Fruitless: fruitless, CPU: 1}
		s.Minimize()
		if s.ChaosFaults() != want || (s.runs > fruitless) != (needed != "") {
			t.Errorf("needing %q: got %d faults after %d reruns, want %d", needed, s.ChaosFaults(), s.runs, want)
		}
	}
}

// The failure needs every operation, so time runs out after the faults.
func TestIsolated(t *testing.T) {
	for runs, want := range map[int]bool{1: false, 15: true} {
		f := &fake{decisions: parse("fault:a fault:x*2 operation:put*200")}
		f.fails = func(r run) bool { return r.has("fault:a") && len(r) > 200 }
		s := f.search(trial.WholePlan(), nil)
		s.limit = Limit{Runs: runs, CPU: 1}
		s.Minimize()
		if !s.expired || s.isolated() != want {
			t.Errorf("after %d reruns: got expired %t, isolated %t (%s)", runs, s.expired, s.isolated(), s.Statistics())
		}
	}
}

// Later operations repair the damage, unless the seed's other faults keep them away.
func TestRefocusShortensLoad(t *testing.T) {
	f := &fake{decisions: parse(chain + " operation:get*30 operation:repair")}
	f.fails = func(r run) bool { return r.has(chain) || r.has("crash@g") && !r.has("operation:repair") }
	s := f.search(trial.WholePlan(), nil)
	s.opts.Slow = true
	s.refocus(briefly)
	if s.ChaosFaults() != 1 {
		t.Errorf("got %s, want one fault", s.Statistics())
	}
}

func TestStatistics(t *testing.T) {
	f := &fake{decisions: parse("quirk:a fault:a fault:b loss:a"), fails: needs("fault:b", "crash@b")}
	s := f.search(trial.WholePlan(), nil)
	s.Minimize()
	const want = "faults=2->1 others=2->0 reruns=10 quirks=1/1 noise=1/1 fault=1/4 loss=1/1 script=1/3"
	if got := s.Statistics(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestShortenStalls(t *testing.T) {
	f := &fake{decisions: parse("stall:a=40ms")}
	f.fails = func(r run) bool { return parse(r[0])[0].Delay > 1234*time.Microsecond }
	s := f.search(trial.WholePlan(), nil)
	s.ShortenStalls()
	if got := Stalled(s.made); got != 1300*time.Microsecond {
		t.Errorf("got a stall of %v, want 1.3ms", got)
	}
}

// The run passes without its crash, but only under its own timing.
func TestRemoveShifter(t *testing.T) {
	for name, shifts := range map[string]bool{"shifter": true, "cause": false} {
		f := &fake{decisions: parse("fault:a latency:a")}
		f.fails = func(r run) bool { return r.has("fault:a") || shifts && r.has("latency:a preempted") }
		s := f.search(trial.WholePlan(), nil)
		s.plan = Only(s.plan, sched.ChooseLatency, nil)
		if found := s.RemoveShifter(); found != shifts || (s.ChaosFaults() == 0) != shifts {
			t.Errorf("%s: got %t, with %d faults left", name, found, s.ChaosFaults())
		}
	}
}
