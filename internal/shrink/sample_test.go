package shrink

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

func TestActsOnOneHost(t *testing.T) {
	act := func(kind point.Kind, hosts ...string) *track.Act {
		return &track.Act{Action: point.Action{Kind: kind, Hosts: hosts}}
	}
	acts := []*track.Act{
		act(point.PowerLoss, "a", "b"), act(point.Stop, "a"), act(point.Pause, "a"), act(point.Crash, "b"),
		act(point.Partition), act(point.Pause, "a"), act(point.Pause, "c"),
	}
	if got := victimOf("the sum is wrong", acts); got != "c" {
		t.Errorf("got the victim %q of a failure without a host", got)
	}
	m := &sampler{acts: acts, size: len(acts), victim: victimOf("host a panicked", acts)}
	if got := m.lastOnVictim(3); !slices.Equal(got, []*track.Act{acts[1], acts[2], acts[5]}) {
		t.Errorf("got the last acts on a %v", got)
	}
	if got := m.afterRestart(3); !slices.Equal(got, []*track.Act{acts[0], acts[1], acts[5]}) {
		t.Errorf("got the restarts of a %v", got)
	}
}

// A store writes each second. Every fifth write has another caller, and the last of those fails.
func TestCueKeepsCallerOfFailedCall(t *testing.T) {
	const usual, rare = 1, 2
	site := new(track.Site)
	site.Subject = "/log"
	var visits []track.Visit
	for i := range 10 {
		v := track.Visit{Visit: point.Visit{Host: "a", Op: point.Write, Subject: "/log"}, Site: site, Caller: usual}
		v.At = time.Duration(i+1) * time.Second
		if i%5 == 4 {
			v.Caller = rare
		}
		visits = append(visits, v)
	}
	failed := &track.Act{Action: point.Action{Kind: point.Fail}, Site: site, At: 10 * time.Second, Visits: len(visits)}
	m := &sampler{visits: visits, rest: time.Second}
	cue := m.cues([]*track.Act{failed})[0]
	if cue.Caller != rare || cue.Delay != 5*time.Second || cue.Wait != 10*time.Second {
		t.Errorf("got a cue for caller %d after %v, which waits for %v", cue.Caller, cue.Delay, cue.Wait)
	}
}

// A cutter is a fake whose passing runs are abandoned if they have a horizon.
type cutter struct {
	*fake
	horizons []time.Duration
}

func (c *cutter) RunAll(list []trial.Input) []trial.Summary {
	results := c.fake.RunAll(list)
	for i, in := range list {
		c.horizons = append(c.horizons, in.Horizon)
		if results[i].Passed && in.Horizon > 0 && in.Horizon < noHorizon {
			results[i] = trial.Summary{Abandoned: true}
		}
	}
	return results
}

func TestOnlyAttemptsHaveAHorizon(t *testing.T) {
	c := &cutter{fake: &fake{decisions: parse("fault:x*9 fault:a"), fails: needs("fault:a")}}
	s := c.search(trial.WholePlan(), nil)
	s.opts.Rerunner = c
	s.opts.Slow = true
	s.opts.Target.At = 12 * time.Second
	s.listFaults()
	faults := Of(sched.ChooseFault, s.made)
	s.refocus(0)
	// The last fault is at 9s, and the failure follows 3s later.
	if want := 17 * time.Second; len(c.horizons) == 0 || c.horizons[0] != want {
		t.Fatalf("got the horizons %v, want %v", c.horizons, want)
	}
	trimmed := Only(s.plan, sched.ChooseFault, faults[:5])
	if !s.Run(trial.Input{Plan: &trimmed, Scenario: new(point.Scenario)}).Passed {
		t.Error("a run that was abandoned as an attempt gets no verdict later")
	}
}

func TestAbandonedRerunsCountLess(t *testing.T) {
	var e effort
	e.add(trial.Summary{Steps: 1000}, 5000)
	e.add(trial.Summary{Steps: 500, Abandoned: true}, 5000)
	e.add(trial.Summary{Steps: 2000, Abandoned: true}, 5000)
	if e.fruitless != 2.5 {
		t.Errorf("got %v reruns, want 2.5", e.fruitless)
	}
}

func TestSpinAtAnotherLineIsTheSameFailure(t *testing.T) {
	at := func(name string, line int) trial.Summary {
		f := event.Failure{Kind: event.Runaway, Name: name, Place: event.Frame{Function: fmt.Sprint("m.f", line)}}
		return trial.Summary{Symptom: cause.Of(&f), Spin: f.IsSpin()}
	}
	spin := New(Options{Target: at(event.Spin, 1)})
	if !spin.Fails(at(event.Spin, 2)) || spin.Fails(at("livelock", 2)) {
		t.Error("expected a spin to match any other spin, but no livelock elsewhere")
	}
}

func TestLivelockAtAnotherLineOfItsLoop(t *testing.T) {
	at := func(lines ...int) trial.Summary {
		r := trial.Summary{Symptom: cause.Of(&event.Failure{Kind: event.Runaway, Name: "livelock", Place: event.Frame{Function: fmt.Sprint("m.f", lines[0])}})}
		for _, line := range lines {
			r.Loop = append(r.Loop, event.Frame{Line: line})
		}
		return r
	}
	s := New(Options{Target: at(1, 2)})
	if !s.Fails(at(2, 1)) || s.Fails(at(3, 1)) || s.Fails(at(3, 4)) {
		t.Error("expected a livelock to match only one whose place is in its loop, and the reverse")
	}
}

func TestOnlyOutagesAreProlongedAndWithinABound(t *testing.T) {
	m := &sampler{rest: time.Minute, longest: 5 * time.Second, random: sched.NewStream(1, "test")}
	cues := make([]point.Cue, 2)
	cues[0].Action = point.Action{Kind: point.Pause, For: time.Second}
	cues[1].Action = point.Action{Kind: point.Late, For: time.Second}
	cues[1].Delay = 2 * time.Second
	for range 50 {
		m.prolong(cues)
	}
	if cues[0].For != 5*time.Second || cues[1].Delay != 6*time.Second || cues[1].For != time.Second {
		t.Errorf("got a pause for %v, and after %v a datagram that is %v late", cues[0].For, cues[1].Delay, cues[1].For)
	}
}
