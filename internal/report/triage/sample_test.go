package triage

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// end adds the result of a seed.
func end(s *Sorter, r report.Seed, faults trial.Faults) {
	s.count.Add(r.Verdict)
	for _, x := range r.Samples(faults, 0) {
		s.AddSample(*x)
	}
}

// withSequel returns a sweep of some seeds. The first four lose a write, and then have a wrong sum.
func withSequel(seeds uint64) *Sorter {
	s := New(new(report.Sweep))
	for seed := uint64(1); seed <= seeds; seed++ {
		r := report.Seed{Seed: seed, Verdict: report.Passed}
		if seed <= 4 {
			r.Verdict = report.Failed
			r.Failures = []event.Failure{
				{Kind: event.FailedCheck, Name: "lost", Message: "a write was lost"},
				{Kind: event.FailedCheck, Name: "sum", Message: "the sum is wrong"},
			}
		}
		end(s, r, trial.Faults{Total: 9, Families: point.Crashes})
	}
	return s
}

// diagnoseNext records a result for the first candidate.
func diagnoseNext(s *Sorter, cause *report.Cause, size int) {
	c := s.Candidates()[0]
	s.PutFinding(&report.Finding{Run: report.Run{Seed: c.Seed}, Failure: c.Cause, Cause: cause, Size: size})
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
		s.PutFinding(&report.Finding{Run: report.Run{Seed: sum.Seed}, Failure: sum.Cause, Cause: new(report.Cause), Decisions: decisions, Follows: []event.Cause{lost}})
		if first, later := s.Groups(); len(first)+len(later) != want {
			t.Errorf("with %d decisions: want %d rows, got\n%s", decisions, want, s.Table())
		}
	}
}

// withOneMessage returns a sweep in which each seed has one family of faults, and loses a write.
func withOneMessage(families ...point.Family) *Sorter {
	s := New(new(report.Sweep))
	for i, family := range families {
		seed := uint64(i + 1)
		lost := event.Failure{Kind: event.FailedCheck, Name: "lost", Message: fmt.Sprintf("write %d was lost", seed)}
		end(s, report.Seed{Seed: seed, Verdict: report.Failed, Failures: []event.Failure{lost}}, trial.Faults{Total: 1, Families: family})
	}
	return s
}

func TestSeedsWithoutTheRequiredFaultHaveTheirOwnRow(t *testing.T) {
	s := withOneMessage(point.Crashes, point.DiskErrors, point.Crashes|point.DiskErrors, point.DiskErrors)
	diagnoseNext(s, crash, 1)
	rows, _ := s.Groups()
	if len(rows) != 2 {
		t.Fatalf("want 2 rows, got\n%s", s.Table())
	}
	rest := rows[1]
	if rest.Seeds != 2 || rest.Cause != nil || rest.Mildest != 2 || rest.Message != "write 2 was lost" {
		t.Errorf("want a row for seeds 2 and 4, got\n%s", s.Table())
	}
	if got := s.Unreported(); len(got) != 2 || got[1].Seed != 2 {
		t.Errorf("want a report for each row, got samples %v", got)
	}
}

func TestUnprovenFaultDoesNotSplitRow(t *testing.T) {
	s := withOneMessage(point.Crashes, point.DiskErrors)
	diagnoseNext(s, &report.Cause{Faults: crash.Faults, Unproven: true}, 1)
	if rows, _ := s.Groups(); len(rows) != 1 {
		t.Errorf("want 1 row, got\n%s", s.Table())
	}
}

// A vague cause resembles any other, but is no evidence that two clear ones are the same.
func TestVagueCauseDoesNotJoinClearOnes(t *testing.T) {
	pause := &report.Cause{Faults: point.Needs{{Family: point.Pauses}}}
	unproven := &report.Cause{Faults: crash.Faults, Unproven: true}
	both := &report.Cause{Faults: slices.Concat(crash.Faults, pause.Faults)}
	for name, test := range map[string]struct {
		causes []*report.Cause
		rows   int
	}{
		"unproven, then two causes":    {[]*report.Cause{unproven, pause, crash}, 2},
		"both faults, then two causes": {[]*report.Cause{both, pause, crash}, 2},
		"unproven, then one cause":     {[]*report.Cause{unproven, pause, pause}, 1},
	} {
		const faults = point.Crashes | point.Pauses
		s := withOneMessage(faults, faults, faults)
		failure := s.Candidates()[0].Cause
		for i, cause := range test.causes {
			s.PutFinding(&report.Finding{Run: report.Run{Seed: uint64(i + 1)}, Failure: failure, Cause: cause, Size: 1})
		}
		if rows, _ := s.Groups(); len(rows) != test.rows {
			t.Errorf("%s: want %d rows, got\n%s", name, test.rows, s.Table())
		}
	}
}

// The crash has another message only because another node has met the damage first.
func TestSeedsWithoutTheRequiredFaultJoinRowWithTheirError(t *testing.T) {
	s := New(new(report.Sweep))
	for i, x := range []struct {
		message string
		faults  point.Family
	}{
		{"start: the log has no header", point.Crashes},
		{"restore: the log has no header", point.DiskErrors},
		{"restore: the log has no header", point.Crashes},
	} {
		name, _, _ := strings.Cut(x.message, ":")
		failure := event.Failure{Kind: event.FailedCheck, Check: name, Message: x.message}
		end(s, report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: []event.Failure{failure}}, trial.Faults{Total: 1, Families: x.faults})
	}
	diagnoseNext(s, &report.Cause{Faults: crash.Faults, Line: "log.go:1", Error: "the log has no header"}, 1)
	diagnoseNext(s, &report.Cause{Faults: point.Needs{{Family: point.DiskErrors}}}, 1)
	if rows, _ := s.Groups(); len(rows) != 2 || rows[0].Seeds != 2 {
		t.Errorf("want seeds 1 and 3 in the first of 2 rows, got\n%s", s.Table())
	}
}

// A partition can stand in for a pause in many bugs, but the seeds that have only that may have another.
func TestSeedWithOnlySimilarFaultIsDiagnosed(t *testing.T) {
	families := slices.Repeat([]point.Family{point.Pauses, point.Pauses | point.Crashes, point.Pauses | point.DiskErrors}, 6)
	const lost = point.Partitions | point.LostData
	s := withOneMessage(append(families, lost, lost)...)
	diagnoseNext(s, &report.Cause{Faults: point.Needs{{Family: point.Pauses}}}, 1)
	if c := s.Candidates()[0]; c.Families != lost {
		t.Fatalf("the next candidate has the faults %b, want %b", c.Families, lost)
	}
	diagnoseNext(s, &report.Cause{Faults: point.Needs{{Family: point.LostData}}}, 1)
	if rows, _ := s.Groups(); len(rows) != 2 || rows[1].Seeds != 2 {
		t.Errorf("want both seeds with lost data in the second of 2 rows, got\n%s", s.Table())
	}
}

func TestCrashDoesNotStandInForGracefulStop(t *testing.T) {
	restart := &report.Cause{Faults: point.Needs{{Family: point.Restarts}}}
	s := withOneMessage(point.Restarts, point.Crashes)
	diagnoseNext(s, restart, 1)
	if rows, _ := s.Groups(); len(rows) != 2 {
		t.Errorf("want a row for the crash, got\n%s", s.Table())
	}
	diagnoseNext(s, crash, 1) // any end of the process will do
	if rows, _ := s.Groups(); len(rows) != 1 {
		t.Errorf("want 1 row after both diagnoses, got\n%s", s.Table())
	}
}

func TestConsequenceFollowsSeedWithoutTheRequiredFault(t *testing.T) {
	s := withSequel(100)
	diagnoseNext(s, &report.Cause{Faults: point.Needs{{Family: point.DiskErrors}}}, 1)
	if first, later := s.Groups(); len(first)+len(later) != 2 {
		t.Errorf("want a row for seed 1 and one for the others, got\n%s", s.Table())
	}
}

func TestEndOfPeerAndResetAreOneCauseOfALeak(t *testing.T) {
	for kind, want := range map[event.FailureKind]int{event.Leak: 2, event.FailedCheck: 3} {
		s := New(new(report.Sweep))
		failures := []event.Failure{{Kind: kind, Name: "dial", Message: "a connection is open"}}
		for i, family := range []point.Family{point.Crashes, point.Connections, point.DiskErrors} {
			seed := report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: failures}
			end(s, seed, trial.Faults{Total: 1, Families: family})
			cause := &report.Cause{Faults: point.Needs{{Family: family}}}
			s.PutFinding(&report.Finding{Run: report.Run{Seed: seed.Seed}, Failure: failures[0].Cause(), Cause: cause})
		}
		if rows, _ := s.Groups(); len(rows) != want {
			t.Errorf("%s: want %d rows, got\n%s", kind, want, s.Table())
		}
	}
}

// A write that is not atomic is damaged by a disk error as well as by a power loss.
func TestDamageAtOneLineSharesRow(t *testing.T) {
	const unreadable = "the log has a bad record"
	for _, second := range []struct {
		line, lastError string
		rows            int
	}{
		{"log.go:1", unreadable, 1},
		{"index.go:2", unreadable, 2},
		{"log.go:1", "cannot open an empty index", 2},
		{"log.go:1", "", 2},
	} {
		s := withOneMessage(point.DiskErrors, point.LostData)
		diagnoseNext(s, &report.Cause{Faults: point.Needs{{Family: point.DiskErrors}}, Line: "log.go:1", Error: unreadable}, 1)
		diagnoseNext(s, &report.Cause{Faults: point.Needs{{Family: point.LostData}}, Line: second.line, Error: second.lastError}, 1)
		if rows, _ := s.Groups(); len(rows) != second.rows {
			t.Errorf("with %+v, got\n%s", second, s.Table())
		}
	}
}

// Many tests restart a host at their end, so that any damage to a file also requires a crash.
func TestDiskErrorElsewhereHasItsOwnRow(t *testing.T) {
	for _, second := range []struct {
		further point.Family
		line    string
		rows    int
	}{
		{point.DiskErrors, "orders.go:2", 2},
		{point.DiskErrors, "users.go:1", 1},
		{point.Partitions, "orders.go:2", 1},
	} {
		s := withOneMessage(point.Crashes, point.Crashes|second.further)
		diagnoseNext(s, &report.Cause{Faults: crash.Faults, Line: "users.go:1"}, 1)
		cause := &report.Cause{Faults: point.Needs{{Family: point.Crashes}, {Family: second.further}}, Line: second.line}
		s.PutFinding(&report.Finding{Run: report.Run{Seed: 2}, Failure: s.findings[0].Failure, Cause: cause})
		if rows, _ := s.Groups(); len(rows) != second.rows {
			t.Errorf("with %+v, got\n%s", second, s.Table())
		}
	}
}

func TestRowListsEachTrigger(t *testing.T) {
	s := withOneMessage(point.DiskErrors, point.LostData, point.LostData|point.Partitions)
	for i, family := range []point.Family{point.DiskErrors, point.LostData} {
		cause := &report.Cause{Faults: point.Needs{{Family: family}}, Line: "log.go:1", Error: "the log has a bad record"}
		diagnoseNext(s, cause, i+1)
	}
	s.Reports = []*report.Report{{
		Seed:      1,
		Failures:  []event.Failure{{Kind: event.FailedCheck, Name: "lost", Message: "write 1 was lost"}},
		Diagnosis: &report.Diagnosis{Cause: s.findings[0].Cause},
	}}
	if got, want := s.Table(), "requires disk-error, or lost-data\n"; !strings.Contains(got, want) {
		t.Errorf("want a row with %q, got\n%s", want, got)
	}
}
