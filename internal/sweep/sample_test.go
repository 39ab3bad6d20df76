package sweep

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// withSequel returns a sweep of some seeds. The first four lose a write, and then have a wrong sum.
func withSequel(seeds uint64) *Sweep {
	s := New(Plan{})
	for seed := uint64(1); seed <= seeds; seed++ {
		r := &Result{Run: report.Seed{Seed: seed, Verdict: report.Passed}, Faults: trial.Faults{Total: 9, Families: point.Crashes}}
		if seed <= 4 {
			r.Run.Verdict = report.Failed
			r.Run.Failures = []event.Failure{
				{Kind: event.FailedCheck, Name: "lost", Message: "a write was lost"},
				{Kind: event.FailedCheck, Name: "sum", Message: "the sum is wrong"},
			}
		}
		s.End(r)
	}
	return s
}

// diagnoseNext records a result for the first candidate.
func diagnoseNext(s *Sweep, cause *report.Cause, size int) {
	c := s.Candidates()[0]
	s.AddFinding(Finding{Run: Run{Seed: c.Seed}, Failure: c.Cause, Cause: cause, Size: size})
}

var crash = &report.Cause{Faults: point.Needs{{Family: point.Crashes}}}

func TestRetryPrecedesLaterFailure(t *testing.T) {
	s := withSequel(5)
	for _, step := range []struct {
		cause *report.Cause
		size  int
		later bool // is the next candidate
	}{{nil, 9, false}, {crash, 4, false}, {crash, 1, true}} {
		diagnoseNext(s, step.cause, step.size)
		if c := s.Candidates()[0]; c.Later() != step.later {
			t.Fatalf("after a run with %d faults, the next candidate is %q", step.size, c.Message)
		}
	}
}

// If most seeds have the first failure, any other one follows it by chance.
func TestConsequenceSharesRow(t *testing.T) {
	for seeds, want := range map[uint64]int{100: 1, 5: 2} {
		s := withSequel(seeds)
		diagnoseNext(s, crash, 1)
		if first, later := s.Groups(); len(first)+len(later) != want {
			t.Errorf("of %d seeds: want %d rows, got\n%s", seeds, want, s.Table())
		}
	}
}

func TestBugsWithoutFaultsAreJoinedOnlyBySmallRuns(t *testing.T) {
	for decisions, want := range map[int]int{2: 1, 150: 2} {
		s := withSequel(5)
		lost := s.Candidates()[0].Cause
		diagnoseNext(s, new(report.Cause), 0)
		sum := s.Candidates()[0]
		s.AddFinding(Finding{Run: Run{Seed: sum.Seed}, Failure: sum.Cause, Cause: new(report.Cause), Decisions: decisions, Follows: []event.Cause{lost}})
		if first, later := s.Groups(); len(first)+len(later) != want {
			t.Errorf("with %d decisions: want %d rows, got\n%s", decisions, want, s.Table())
		}
	}
}
