package planner

import (
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep/setting"
)

// subject returns a row with a seed of one second for each number of faults.
func subject(name string, faults ...int) triage.Subject {
	row := triage.Subject{Seeds: uint64(len(faults))}
	for i, n := range faults {
		row.Samples = append(row.Samples, report.Sample{
			Seed: uint64(i + 1), Symptom: cause.Symptom{Identity: event.Identity{Kind: event.FailedCheck, Subject: name}}, Message: name,
			Verdict: report.Failed, Steps: 1000, Took: time.Second, Faults: n, Families: point.Crashes,
		})
	}
	return row
}

// diagnosed adds a finding for the next seed of a row.
func diagnosed(row triage.Subject, needs *cause.Requirements, size int) triage.Subject {
	x := row.Samples[len(row.Findings)]
	f := &report.Finding{Run: report.Run{Seed: x.Seed}, Failure: x.Symptom, Faults: x.Families, Cause: needs, Size: size}
	row.Findings = append(slices.Clone(row.Findings), f)
	return row
}

var crash = &cause.Requirements{Faults: point.Needs{{Family: point.Crashes}}}

// budget returns a -dst.budget of which a minute has been spent on 60 seeds.
func budget(cpu time.Duration) Budget {
	return Budget{
		Sweeping: true, CPU: cpu, Shrink: setting.Unset, Timeout: Never, Until: Never,
		Ran: 60, Used: time.Minute, Spent: Spent{SeedTime: time.Minute},
	}
}

func TestNextSeed(t *testing.T) {
	type rows = []triage.Subject
	fresh := subject("lost", 5, 6, 7, 8, 9)
	explained := diagnosed(fresh, crash, 1)
	later := subject("sum", 1)
	later.Later = true
	presumed := subject("sum", 1)
	presumed.Presumed = true
	lacksFault := diagnosed(subject("lost", 5, 6, 7), crash, 1)
	lacksFault.Samples[2].Families = point.DiskErrors
	for name, c := range map[string]struct {
		rows    rows
		message string
		seed    uint64
		reason  Reason
	}{
		"the cheapest seed":                {rows{fresh, subject("stale", 2)}, "stale", 1, FirstOfMessage},
		"a new message before a retry":     {rows{diagnosed(fresh, nil, 9), subject("stale", 20)}, "stale", 1, FirstOfMessage},
		"a retry before a later failure":   {rows{later, diagnosed(fresh, nil, 9)}, "lost", 2, Retry},
		"a clearer run before that":        {rows{later, diagnosed(fresh, crash, 4)}, "lost", 2, Unexplained},
		"a seed without the fault":         {rows{later, lacksFault}, "lost", 3, Unexplained},
		"a later failure before a check":   {rows{explained, later}, "sum", 1, Sequel},
		"a presumed cause is only checked": {rows{presumed}, "sum", 1, Confirm},
		"a large row gets a second seed":   {rows{explained}, "lost", 2, Confirm},
		"a small one does not":             {rows{diagnosed(subject("lost", 5, 6), crash, 1)}, "", 0, 0},
	} {
		job, _ := Next(c.rows, budget(time.Hour))
		if job.Message != c.message || job.Seed != c.seed || job.Reason != c.reason {
			t.Errorf("%s: got seed %d of %q for reason %d, want %+v", name, job.Seed, job.Message, job.Reason, c)
		}
	}
}

func TestLimitOfJob(t *testing.T) {
	const fixed = (fullRuns + fixedRuns) * time.Second
	one := []triage.Subject{subject("lost", 5)}
	two := append(slices.Clone(one), subject("stale", 6))
	spent := budget(time.Minute)
	spent.Real = time.Second
	off := budget(0)
	off.Shrink = 0
	for name, c := range map[string]struct {
		rows   []triage.Subject
		budget Budget
		ok     bool
		cpu    time.Duration
		turn   diagnose.Turn
		tight  bool
	}{
		"no flag":                     {one, budget(0), true, maxDiagnosis, diagnose.Provisional, false},
		"all that is left":            {one, budget(11 * time.Minute), true, 10*time.Minute - fixed, diagnose.Provisional, false},
		"half of it, for two":         {two, budget(21 * time.Minute), true, 10*time.Minute - fixed, diagnose.Provisional, false},
		"two thirds if time is short": {two, budget(2 * time.Minute), true, 40*time.Second - fixed, diagnose.Provisional, true},
		"too little to finish":        {one, budget(80 * time.Second), true, 20*time.Second - fixed, diagnose.Only, true},
		"only a page":                 {one, budget(time.Minute), true, 0, diagnose.Only, false},
		"and no second one":           {one, spent, false, 0, diagnose.Only, false},
		"-dst.shrink=0":               {one, off, false, 0, diagnose.Only, false},
	} {
		job, ok := Next(c.rows, c.budget)
		if l := job.Limit; ok != c.ok || l.CPU != c.cpu || l.Turn != c.turn || l.Tight != c.tight {
			t.Errorf("%s: got %+v, %t", name, l, ok)
		}
	}
}

func TestNextTurnOfAMessage(t *testing.T) {
	type turn struct {
		faults, fruitless int
		cpu               time.Duration
	}
	nearlyDone := turn{4, 30, time.Second}
	stuck := turn{4, 300, time.Second}
	hopeless := turn{10, maxFruitless, time.Second}
	costly := turn{10, 30, 5 * time.Minute}
	for name, c := range map[string]struct {
		turns []turn // of the first seeds
		fresh []int  // the faults of the others
		seed  uint64
		kind  diagnose.Turn
	}{
		"a small run continues":          {[]turn{stuck, nearlyDone}, []int{30}, 2, diagnose.Provisional},
		"a stuck one makes way":          {[]turn{stuck}, []int{30}, 2, diagnose.Provisional},
		"the only seed continues":        {[]turn{stuck}, nil, 1, diagnose.Provisional},
		"fruitless reruns end the turns": {[]turn{hopeless}, []int{30}, 1, diagnose.Closing},
		"one of two equals is closed":    {[]turn{hopeless, hopeless}, nil, 1, diagnose.Closing},
		"much of the budget ends them":   {[]turn{costly}, []int{30}, 1, diagnose.Closing},
		"a smaller seed still gets one":  {[]turn{hopeless}, []int{2}, 2, diagnose.Provisional},
	} {
		row := subject("lost", append(slices.Repeat([]int{50}, len(c.turns)), c.fresh...)...)
		b := budget(10 * time.Minute)
		for i, past := range c.turns {
			row = diagnosed(row, nil, 0)
			checkpoint := &shrink.Checkpoint{Faults: past.faults, Fruitless: past.fruitless}
			b.Postponed = Postpone(b.Postponed, Job{Task: Task{Sample: row.Samples[i]}}, checkpoint, past.cpu)
		}
		rows := []triage.Subject{row}
		job, _ := Next(rows, b)
		if job.Seed != c.seed || job.Limit.Turn != c.kind {
			t.Errorf("%s: got turn %d of seed %d", name, job.Limit.Turn, job.Seed)
		}
		b.Postponed = Postpone(b.Postponed, job, nil, time.Second)
		if _, again := Next(rows, b); again && c.kind == diagnose.Closing {
			t.Errorf("%s: a job follows the closing turn", name)
		}
	}
}

func TestAreDue(t *testing.T) {
	failed := []triage.Subject{subject("lost", 5)}
	for name, c := range map[string]struct {
		rows      []triage.Subject
		cpu, used time.Duration
		round     time.Duration
		want      bool
	}{
		"no failure":               {nil, 10 * time.Minute, 9 * time.Minute, 0, false},
		"the end of the budget":    {nil, 10 * time.Minute, 10 * time.Minute, 0, true},
		"before half of it":        {failed, 10 * time.Minute, 4 * time.Minute, 0, false},
		"after half of it":         {failed, 10 * time.Minute, 5 * time.Minute, 0, true},
		"early in a long sweep":    {failed, 10 * time.Hour, time.Minute, time.Minute, false},
		"after minutes of a sweep": {failed, 10 * time.Hour, time.Hour, time.Hour, true},
	} {
		b := budget(c.cpu)
		b.Used = c.used
		b.RoundTime = c.round
		b.SeedsLeft = 1 << 30
		if got := AreDue(c.rows, b); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
