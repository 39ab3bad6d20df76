package triage_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/sweep/planner"
)

type sweep struct {
	*triage.Sorter
	count *report.Sweep
}

func newSweep() sweep {
	count := new(report.Sweep)
	return sweep{Sorter: triage.New(count), count: count}
}

// next returns the seed that is diagnosed next.
func (s sweep) next() planner.Job {
	job, _ := planner.Next(s.Subjects(), planner.Budget{Sweeping: true, Shrink: time.Hour, Timeout: planner.Never})
	return job
}

// end adds the result of a seed.
func end(s sweep, r report.Seed, faults trial.Faults) {
	s.count.Add(r.Verdict)
	for _, x := range r.Samples(faults, 0) {
		s.AddSample(x)
	}
}

// withSequel returns a sweep of some seeds. The first four lose a write, and then have a wrong sum.
func withSequel(seeds uint64) sweep {
	s := newSweep()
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
func diagnoseNext(s sweep, needs *cause.Requirements, size int) {
	c := s.next()
	s.PutFinding(&report.Finding{Run: report.Run{Seed: c.Seed}, Failure: c.Symptom, Cause: needs, Size: size})
}

var crash = &cause.Requirements{Faults: point.Needs{{Family: point.Crashes}}}

func TestRetryPrecedesLaterFailure(t *testing.T) {
	s := withSequel(5)
	for _, step := range []struct {
		cause *cause.Requirements
		size  int
		later bool // is the next candidate
	}{{nil, 9, false}, {crash, 4, false}, {crash, 1, true}} {
		diagnoseNext(s, step.cause, step.size)
		if c := s.next(); c.Later() != step.later {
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

// One setting of a test may enable two bugs, so that neither ever shows without the other.
func TestFailuresOfOneRunAreJoinedOnlyByAFault(t *testing.T) {
	for needs, want := range map[*cause.Requirements]int{crash: 1, {}: 2} {
		for _, seeds := range []uint64{5, 100} {
			s := withSequel(seeds)
			lost := s.next().Symptom
			diagnoseNext(s, needs, 0)
			if got := countRows(s); seeds == 100 && got != want {
				t.Errorf("%v, before the second diagnosis: want %d rows, got\n%s", needs, want, s.Table())
			}
			sum := s.Subjects()[1].Samples[0]
			s.PutFinding(&report.Finding{Run: report.Run{Seed: sum.Seed}, Failure: sum.Symptom, Cause: needs, Follows: []cause.Symptom{lost}})
			if countRows(s) != want {
				t.Errorf("%v: want %d rows, got\n%s", needs, want, s.Table())
			}
		}
	}
}

func countRows(s sweep) int {
	first, later := s.Groups()
	return len(first) + len(later)
}

func TestCommonErrorJoinsOnlySpecificCauses(t *testing.T) {
	const refused, damaged = "dial tcp 10.0.0.2:80: connect: connection refused", "the header of the index is empty"
	for _, c := range []struct {
		lastError string
		faults    point.Needs
		inputs    [2][]string
		rows      int
	}{
		{lastError: damaged, faults: crash.Faults, rows: 1},
		{lastError: damaged, rows: 2},
		{lastError: refused, faults: crash.Faults, rows: 2},
		{lastError: refused, rows: 2},
		{lastError: damaged, inputs: [2][]string{{"a_test.go:1"}, {"a_test.go:2", "a_test.go:1"}}, rows: 1},
		{lastError: damaged, inputs: [2][]string{{"a_test.go:1"}, {"a_test.go:2"}}, rows: 2},
		{lastError: refused, inputs: [2][]string{{"a_test.go:1"}, {"a_test.go:1"}}, rows: 2},
	} {
		s := newSweep()
		for i, check := range []string{"get", "put"} {
			f := event.Failure{Kind: event.FailedCheck, Name: check, Text: check + ": " + c.lastError}
			end(s, report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: []event.Failure{f}}, trial.Faults{Families: point.Crashes})
			diagnoseNext(s, &cause.Requirements{Faults: c.faults, Error: cause.LastError(&f), Inputs: c.inputs[i]}, 1)
		}
		if countRows(s) != c.rows {
			t.Errorf("with %+v, got\n%s", c, s.Table())
		}
	}
}

func TestConsequenceOfPanicHasNoRow(t *testing.T) {
	panics := event.Failure{Kind: event.Panic, Host: "server", Name: "nil map", Message: "host server panicked: nil map"}
	recovered := panics
	recovered.Recovered = true
	refused := event.Failure{Kind: event.FailedCheck, Text: "get: connect: connection refused", Message: "get: connect: connection refused"}
	timeout := event.Failure{Kind: event.TimedOut, Message: `"it serves" still false after 1m0s`}
	for name, c := range map[string]struct {
		first, later event.Failure
		rows         int
	}{
		"a refused connection":      {panics, refused, 1},
		"a wait":                    {panics, timeout, 1},
		"a call on the dead host":   {panics, event.Failure{Kind: event.Panic, Name: "down", Message: "the test itself panicked"}, 1},
		"a wait after an exit":      {event.Failure{Kind: event.EarlyExit, Host: "server", Message: "it exited"}, timeout, 1},
		"the response of a handler": {recovered, refused, 1},
		"a wrong result":            {panics, event.Failure{Kind: event.FailedCheck, Message: "a payment is gone"}, 2},
		"the panic of a peer":       {panics, event.Failure{Kind: event.Panic, Host: "peer", Name: "bad index", Message: "bad index"}, 2},
		"a process that survives":   {recovered, timeout, 2},
		"an outage before a panic":  {refused, panics, 2},
	} {
		s := newSweep()
		failures := []event.Failure{c.first, c.later}
		end(s, report.Seed{Seed: 1, Verdict: report.Failed, Failures: failures}, trial.Faults{})
		end(s, report.Seed{Seed: 2, Verdict: report.Failed, Failures: failures[:1]}, trial.Faults{})
		if countRows(s) != c.rows || !strings.Contains(s.Table(), c.later.Message) {
			t.Errorf("%s: want %d rows that name both failures, got\n%s", name, c.rows, s.Table())
		}
	}
}

// withOneMessage returns a sweep in which each seed has one family of faults, and loses a write.
func withOneMessage(families ...point.Family) sweep {
	s := newSweep()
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
	diagnoseNext(s, &cause.Requirements{Faults: crash.Faults, Unproven: true}, 1)
	if rows, _ := s.Groups(); len(rows) != 1 {
		t.Errorf("want 1 row, got\n%s", s.Table())
	}
}

// A vague cause resembles any other, but is no evidence that two clear ones are the same.
func TestVagueCauseDoesNotJoinClearOnes(t *testing.T) {
	pause := &cause.Requirements{Faults: point.Needs{{Family: point.Pauses}}}
	unproven := &cause.Requirements{Faults: crash.Faults, Unproven: true}
	both := &cause.Requirements{Faults: slices.Concat(crash.Faults, pause.Faults)}
	for name, test := range map[string]struct {
		causes []*cause.Requirements
		rows   int
	}{
		"unproven, then two causes":    {[]*cause.Requirements{unproven, pause, crash}, 2},
		"both faults, then two causes": {[]*cause.Requirements{both, pause, crash}, 2},
		"unproven, then one cause":     {[]*cause.Requirements{unproven, pause, pause}, 1},
	} {
		const faults = point.Crashes | point.Pauses
		s := withOneMessage(faults, faults, faults)
		failure := s.next().Symptom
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
	s := newSweep()
	for i, x := range []struct {
		message string
		faults  point.Family
	}{
		{"start: the log has no header", point.Crashes},
		{"restore: the log has no header", point.DiskErrors},
		{"restore: the log has no header", point.Crashes},
	} {
		name, _, _ := strings.Cut(x.message, ":")
		failure := event.Failure{Kind: event.FailedCheck, Name: name, Text: x.message, Message: x.message}
		end(s, report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: []event.Failure{failure}}, trial.Faults{Total: 1, Families: x.faults})
	}
	diagnoseNext(s, &cause.Requirements{Faults: crash.Faults, Line: "log.go:1", Error: "the log has no header"}, 1)
	diagnoseNext(s, &cause.Requirements{Faults: point.Needs{{Family: point.DiskErrors}}}, 1)
	if rows, _ := s.Groups(); len(rows) != 2 || rows[0].Seeds != 2 {
		t.Errorf("want seeds 1 and 3 in the first of 2 rows, got\n%s", s.Table())
	}
}

// A partition can stand in for a pause in many bugs, but the seeds that have only that may have another.
func TestSeedWithOnlySimilarFaultIsDiagnosed(t *testing.T) {
	families := slices.Repeat([]point.Family{point.Pauses, point.Pauses | point.Crashes, point.Pauses | point.DiskErrors}, 6)
	const lost = point.Partitions | point.LostData
	s := withOneMessage(append(families, lost, lost)...)
	diagnoseNext(s, &cause.Requirements{Faults: point.Needs{{Family: point.Pauses}}}, 1)
	if c := s.next(); c.Families != lost {
		t.Fatalf("the next candidate has the faults %b, want %b", c.Families, lost)
	}
	diagnoseNext(s, &cause.Requirements{Faults: point.Needs{{Family: point.LostData}}}, 1)
	if rows, _ := s.Groups(); len(rows) != 2 || rows[1].Seeds != 2 {
		t.Errorf("want both seeds with lost data in the second of 2 rows, got\n%s", s.Table())
	}
}

func TestCrashDoesNotStandInForGracefulStop(t *testing.T) {
	restart := &cause.Requirements{Faults: point.Needs{{Family: point.Restarts}}}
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
	diagnoseNext(s, &cause.Requirements{Faults: point.Needs{{Family: point.DiskErrors}}}, 1)
	if first, later := s.Groups(); len(first)+len(later) != 2 {
		t.Errorf("want a row for seed 1 and one for the others, got\n%s", s.Table())
	}
}

func TestFaultsDoNotSplitALeak(t *testing.T) {
	for kind, want := range map[event.FailureKind]int{event.Leak: 1, event.FailedCheck: 3} {
		s := newSweep()
		failures := []event.Failure{{Kind: kind, Place: event.Frame{Function: "m.dial"}, Name: "connection", Message: "a connection is open"}}
		for i, family := range []point.Family{point.Crashes, point.Connections, point.DiskErrors} {
			seed := report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: failures}
			end(s, seed, trial.Faults{Total: 1, Families: family})
			needs := &cause.Requirements{Faults: point.Needs{{Family: family}}}
			s.PutFinding(&report.Finding{Run: report.Run{Seed: seed.Seed}, Failure: cause.Of(&failures[0]), Cause: needs})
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
		{"log.go:1", "cannot open an empty index", 1},
	} {
		s := withOneMessage(point.DiskErrors, point.LostData)
		diagnoseNext(s, &cause.Requirements{Faults: point.Needs{{Family: point.DiskErrors}}, Line: "log.go:1", Error: unreadable}, 1)
		diagnoseNext(s, &cause.Requirements{Faults: point.Needs{{Family: point.LostData}}, Line: second.line, Error: second.lastError}, 1)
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
		diagnoseNext(s, &cause.Requirements{Faults: crash.Faults, Line: "users.go:1"}, 1)
		needs := &cause.Requirements{Faults: point.Needs{{Family: point.Crashes}, {Family: second.further}}, Line: second.line}
		s.PutFinding(&report.Finding{Run: report.Run{Seed: 2}, Failure: s.Findings()[0].Failure, Cause: needs})
		if rows, _ := s.Groups(); len(rows) != second.rows {
			t.Errorf("with %+v, got\n%s", second, s.Table())
		}
	}
}

func TestRowListsEachTrigger(t *testing.T) {
	s := withOneMessage(point.DiskErrors, point.LostData, point.LostData|point.Partitions)
	for i, family := range []point.Family{point.DiskErrors, point.LostData} {
		needs := &cause.Requirements{Faults: point.Needs{{Family: family}}, Line: "log.go:1", Error: "the log has a bad record"}
		diagnoseNext(s, needs, i+1)
	}
	s.Reports = []*report.Report{{
		Seed:      1,
		Failures:  []event.Failure{{Kind: event.FailedCheck, Name: "lost", Message: "write 1 was lost"}},
		Diagnosis: &report.Diagnosis{Cause: s.Findings()[0].Cause},
	}}
	if got, want := s.Table(), "requires disk-error, or lost-data\n"; !strings.Contains(got, want) {
		t.Errorf("want a row with %q, got\n%s", want, got)
	}
}
