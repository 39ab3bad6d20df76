package diagnose

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

func withOneFault() *inquiry {
	q := &inquiry{scene: scene{run: new(event.Run)}}
	q.search = shrink.New(shrink.Options{Target: trial.Summary{Decisions: []sched.Decision{{Choice: sched.ChooseFault}}}})
	return q
}

func TestTimingDoesNotLeadUntestedFaults(t *testing.T) {
	timing := &report.Evidence{Topic: report.Timing, Proof: report.Required, Vague: true}
	for _, expired := range []bool{false, true} {
		q := withOneFault()
		if expired {
			expire(q.search)
		}
		if leads := topicOf(timing).leads(q, timing); leads == expired {
			t.Errorf("expired %t: got leads %t", expired, leads)
		}
	}
}

func TestHeadlineCountsTheKillsOfAStorm(t *testing.T) {
	for hosts, want := range map[string]string{"a b c": "", "c c c c": " Chaos kills c 4 times in all."} {
		q := withOneFault()
		for host := range strings.FieldsSeq(hosts) {
			kill := &event.Injection{Fault: &event.Event{Kind: event.Fault, Class: sched.ClassKill}, Exit: &event.Event{Host: host}}
			q.run.Injections = append(q.run.Injections, kill)
		}
		if got := q.otherFaults(); got != want {
			t.Errorf("with kills of %s: got %q, want %q", hosts, got, want)
		}
	}
}

func TestLineOfOneAmongSeveralFaultsNeedsProof(t *testing.T) {
	stop := point.Step{Place: point.Place{Op: point.Run, Pattern: "main.go:serve+2"}, Action: point.Action{Kind: point.Stop}}
	race := []report.Evidence{{Topic: report.Race, Proof: report.Required}}
	for _, tt := range []struct {
		steps    []point.Step
		evidence []report.Evidence
		want     string
	}{
		{[]point.Step{stop}, nil, "main.go:serve+*"},
		{[]point.Step{stop, stop}, race, "main.go:serve+*"},
		{[]point.Step{stop, stop}, nil, ""},
	} {
		q := &inquiry{evidence: tt.evidence}
		scenario := &point.Scenario{Steps: tt.steps}
		q.search = shrink.New(shrink.Options{Start: shrink.Variant{Plan: *trial.Plan{}.Taking(scenario), Scenario: scenario}})
		if got := q.pointOf(point.Restarts); got != tt.want {
			t.Errorf("%d stops, %d races: got the point %q, want %q", len(tt.steps), len(tt.evidence), got, tt.want)
		}
	}
}
