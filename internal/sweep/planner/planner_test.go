package planner

import (
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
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
	const fixed = (2*fullRuns + fixedRuns) * time.Second
	one := []triage.Subject{subject("lost", 5)}
	two := append(slices.Clone(one), subject("stale", 6))
	off := budget(0)
	off.Shrink = 0
	for name, c := range map[string]struct {
		rows   []triage.Subject
		budget Budget
		ok     bool
		cpu    time.Duration
		tight  bool
	}{
		"no flag":                     {one, budget(0), true, maxDiagnosis, false},
		"all that the seeds leave":    {one, budget(11 * time.Minute), true, 10*time.Minute - fixed, false},
		"half of it, for two":         {two, budget(21 * time.Minute), true, 10*time.Minute - fixed, false},
		"two thirds if time is short": {two, budget(2 * time.Minute), true, 40*time.Second - fixed, true},
		"too little to finish":        {one, budget(80 * time.Second), true, 20*time.Second - fixed, true},
		"nothing is left":             {one, budget(time.Minute), false, 0, false},
		"-dst.shrink=0":               {one, off, false, 0, false},
	} {
		job, ok := Next(c.rows, c.budget)
		if l := job.Limit; ok != c.ok || l.CPU != c.cpu || l.Saving != 0 || l.Tight != c.tight {
			t.Errorf("%s: got %+v, %t", name, l, ok)
		}
	}
}

func TestSeedsComeFirst(t *testing.T) {
	const fixed = (2*fullRuns + fixedRuns) * time.Second
	const fifth, rest = 2*time.Minute - fixed, 9*time.Minute - fixed
	const usual = (usualRuns + 2*fullRuns) * time.Second
	type rows = []triage.Subject
	lost := subject("lost", 5, 6, 7, 8, 9)
	panicked := subject("panic", 1, 2, 3, 4, 5)
	panicked.Explained = true
	for name, c := range map[string]struct {
		rows        rows
		spent       time.Duration
		shrink      time.Duration
		message     string
		cpu, saving time.Duration
	}{
		"a fifth":                           {rows{lost}, 0, setting.Unset, "lost", fifth, fifth},
		"only the file after the fifth":     {rows{lost}, 2 * time.Minute, setting.Unset, "lost", 1, usual},
		"only the file of a panic":          {rows{panicked}, 0, setting.Unset, "panic", 1, fifth},
		"no second seed of a panic":         {rows{diagnosed(panicked, crash, 1)}, 0, setting.Unset, "", 0, 0},
		"a second seed within the fifth":    {rows{diagnosed(lost, crash, 1)}, 0, setting.Unset, "lost", fifth, fifth},
		"no second seed after the fifth":    {rows{diagnosed(lost, nil, 9)}, 2 * time.Minute, setting.Unset, "", 0, 0},
		"-dst.shrink asks for all the rest": {rows{panicked}, 2 * time.Minute, time.Hour, "panic", rest, 0},
	} {
		b := budget(10 * time.Minute)
		b.SeedsLeft, b.Diagnosis, b.Shrink = 1<<30, c.spent, c.shrink
		job, _ := Next(c.rows, b)
		if job.Message != c.message || job.Limit.CPU != c.cpu || job.Limit.Saving != c.saving {
			t.Errorf("%s: got %q with %+v", name, job.Message, job.Limit)
		}
	}
	if job, _ := Next(rows{panicked, lost}, budget(time.Hour)); job.Message != "lost" {
		t.Errorf("got %q first, want the row that its facts do not explain", job.Message)
	}
}

func TestAreDue(t *testing.T) {
	failed := []triage.Subject{subject("lost", 5)}
	done := []triage.Subject{diagnosed(failed[0], crash, 1)}
	done[0].Reported = true
	for name, c := range map[string]struct {
		rows             []triage.Subject
		cpu, start, used time.Duration
		round            time.Duration
		want             bool
	}{
		"no failure":               {nil, 10 * time.Minute, 0, 9 * time.Minute, 0, false},
		"nothing to do":            {done, 10 * time.Minute, 0, 9 * time.Minute, 0, false},
		"the end of the budget":    {nil, 10 * time.Minute, 0, 10 * time.Minute, 0, true},
		"before half of it":        {failed, 10 * time.Minute, 0, 4 * time.Minute, 0, false},
		"after half of it":         {failed, 10 * time.Minute, 0, 5 * time.Minute, 0, true},
		"before half of the rest":  {failed, 10 * time.Minute, 6 * time.Minute, 7 * time.Minute, 0, false},
		"after half of the rest":   {failed, 10 * time.Minute, 6 * time.Minute, 8 * time.Minute, 0, true},
		"early in a long sweep":    {failed, 10 * time.Hour, 0, time.Minute, time.Minute, false},
		"after minutes of a sweep": {failed, 10 * time.Hour, 0, time.Hour, time.Hour, true},
	} {
		b := budget(c.cpu)
		b.RoundStart, b.Used = c.start, c.used
		b.RoundTime = c.round
		b.SeedsLeft = 1 << 30
		if got := AreDue(func() []triage.Subject { return c.rows }, b); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
