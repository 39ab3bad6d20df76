package shrink

import (
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// Each crash sets the timing of the next, so the run passes without any one of them. A scenario
// needs only the crashes of some hosts, and the last crash is not among them.
func TestIsolatesTheFaultsThatMatter(t *testing.T) {
	hosts := []string{"x", "x", "x", "x", "x", "a", "b", "x"}
	faults := decisions(len(hosts), sched.ChooseFault)
	failure := event.Failure{Kind: event.FailedCheck, Message: "lost write", At: time.Hour}
	history := func(hosts []string) *track.History {
		h := new(track.History)
		for i, host := range hosts {
			v := track.Visit{Visit: point.Visit{Host: host, After: true, Op: point.Sync, Subject: "/log"}, Site: new(track.Site)}
			v.Site.Subject = v.Subject
			h.Visits = append(h.Visits, v)
			h.Acts = append(h.Acts, &track.Act{
				Action: point.Action{Kind: point.Crash, Origin: "crashes", Hosts: []string{host}, For: time.Second}, Decision: faults[i], Visits: i + 1,
			})
		}
		return h
	}
	for _, needed := range [][]string{{"a"}, {"b"}, {"a", "b"}} {
		s := &Search{Width: func() int { return 1 }, Plan: *sched.Whole(), Made: faults}
		s.HasTime = func() bool { return true }
		s.Target = trial.Summary{Key: failure.Key(), Message: failure.Message}
		s.RunHere = func(req trial.Request) *trial.Outcome {
			crashed := hosts
			if req.Scenario != nil {
				crashed = crashedHosts(req.Scenario)
			}
			return &trial.Outcome{World: sched.New(1), Failures: []event.Failure{failure}, History: history(crashed)}
		}
		s.RunAll = func(list []trial.Input) []trial.Summary {
			failed := s.Target
			failed.Taken = stepsOf(list[0].Scenario)
			crashed := crashedHosts(failed.Taken)
			failed.Decisions = Of(sched.ChooseFault, list[0].Plan.Keep)
			spared := func(host string) bool { return !slices.Contains(crashed, host) }
			if drawnFaults(failed.Decisions) == len(faults) || len(failed.Decisions) == len(crashed) && !slices.ContainsFunc(needed, spared) {
				return []trial.Summary{failed}
			}
			return []trial.Summary{{Passed: true}}
		}
		if s.Minimize(); !slices.Equal(crashedHosts(s.Scenario), needed) || s.Faults() != len(needed) {
			t.Errorf("got %d faults, with steps for %v, want only steps for %v", s.Faults(), crashedHosts(s.Scenario), needed)
		}
	}
}

func crashedHosts(s *point.Scenario) (hosts []string) {
	for i := 0; s != nil && i < len(s.Steps); i++ {
		hosts = append(hosts, s.Steps[i].Hosts...)
	}
	return hosts
}

// stepsOf returns the steps that a scenario takes if each cue stays on its own host.
func stepsOf(s *point.Scenario) *point.Scenario {
	if s == nil || s.Cues == nil {
		return s
	}
	taken := new(point.Scenario)
	for _, cue := range s.Cues {
		cue.Place = point.Place{Host: cue.Victim(), After: true, Op: point.Sync, Pattern: "/log"}
		taken.Steps = append(taken.Steps, cue.Step)
	}
	return taken
}
