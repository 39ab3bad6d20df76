package planner

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
)

const (
	maxResolved = 3 // the seeds of one row whose causes are found, unless others lack their faults
	maxAttempts = 6 // the seeds of one row that are diagnosed

	clearSize = 3 // a run with more faults is worth the attempt to find a clearer one

	// seedsPerAttempt is the size of a row, for each of its diagnoses so far, from which a further
	// seed may show a second cause.
	seedsPerAttempt = 5
)

// A Reason says what a diagnosis is for.
type Reason int

// The reasons, from the most urgent.
const (
	FirstOfMessage Reason = iota
	Retry                 // the earlier seeds were not minimized far enough
	Unexplained           // the causes of its message so far are unclear, or the seed lacks their faults or words
	Sequel                // the failure has followed another, whose consequence it may be
	Confirm               // the seed differs from the earlier ones, but may well have their cause; it is optional
)

// A Task is the diagnosis of a sample.
type Task struct {
	report.Sample
	Reason    Reason
	First     bool // of its row, which has no saved failure yet
	Explained bool // its row needs no diagnosis to be understood
	Spare     bool // another seed can follow, if this one keeps many faults
	Screen    bool // it is diagnosed only if it needs its faults
}

// urgency is the task's reason, or a later one for a runaway, whose reruns are slowest.
func (t Task) urgency() Reason {
	if t.Symptom.Kind == event.Runaway {
		return max(t.Reason, Unexplained)
	}
	return t.Reason
}

// compareTasks puts urgent tasks first, and among those the ones whose facts explain nothing.
func compareTasks(a, b Task) int {
	rank := func(t Task) Reason {
		if t.Explained {
			return 2*t.urgency() + 1
		}
		return 2 * t.urgency()
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), report.CompareSamples(&a.Sample, &b.Sample))
}

// candidate returns the seed of a row that is diagnosed next, if the row needs another.
func candidate(row triage.Subject) (Task, bool) {
	t, ok := nextSeed(row)
	switch {
	case t.Reason <= Retry && row.Presumed:
		t.Reason = Confirm
		ok = ok && len(row.Findings) == 0
	case row.Later:
		t.Reason = max(t.Reason, Sequel)
	}
	t.First = len(row.Findings) == 0 && t.Reason != Confirm
	t.Explained = row.Explained
	return t, ok
}

// nextSeed is like candidate, but ignores the other rows.
func nextSeed(row triage.Subject) (Task, bool) {
	findings := row.Findings
	tried := func(x report.Sample) bool {
		return slices.ContainsFunc(findings, func(f *report.Finding) bool { return f.Run == report.Run{Seed: x.Seed} })
	}
	samples := slices.DeleteFunc(slices.Clone(row.Samples), func(x report.Sample) bool { return !x.IsDiagnosable() || tried(x) })
	resolved := slices.DeleteFunc(slices.Clone(findings), func(f *report.Finding) bool { return f.Cause == nil })
	spare := len(samples) > 1 && samples[1].Later() == samples[0].Later() && len(findings)+1 < maxAttempts
	switch {
	case len(samples) == 0 || len(findings) >= maxAttempts:
		return Task{}, false
	case len(findings) == 0:
		return Task{Sample: samples[0], Reason: FirstOfMessage, Spare: spare}, true
	case len(resolved) == 0:
		return Task{Sample: samples[0], Reason: Retry, Spare: spare}, true
	}
	// lacking returns the index of the first sample that no cause fits, or -1.
	lacking := func(fits func(*report.Finding, report.Sample) bool) int {
		return slices.IndexFunc(samples, func(x report.Sample) bool {
			return !slices.ContainsFunc(resolved, func(f *report.Finding) bool { return fits(f, x) })
		})
	}
	enough := len(resolved) >= maxResolved
	if i := lacking(explains); i >= 0 && !enough {
		return Task{Sample: samples[i], Reason: Unexplained}, true
	}
	if !slices.ContainsFunc(resolved, isClear) && !enough {
		return Task{Sample: samples[0], Reason: Unexplained}, true
	}
	if i := lacking(matches); i >= 0 {
		return Task{Sample: samples[i], Reason: Confirm}, true
	}
	if !slices.ContainsFunc(resolved, needsMoreThanInputs) {
		// Any seed fits such a cause, so a bug that needs a fault can hide behind it.
		i := slices.IndexFunc(samples, func(x report.Sample) bool { return x.Faults > 0 })
		return Task{Sample: samples[max(i, 0)], Reason: Confirm, Screen: true}, i >= 0
	}
	dissimilar := func(x report.Sample) bool {
		return !slices.ContainsFunc(findings, func(f *report.Finding) bool { return f.Faults.Broad() == x.Families.Broad() })
	}
	i := max(slices.IndexFunc(samples, dissimilar), 0)
	return Task{Sample: samples[i], Reason: Confirm}, !enough && row.Seeds >= seedsPerAttempt*uint64(len(findings))
}

func explains(f *report.Finding, x report.Sample) bool {
	return f.Explains(&x)
}

func matches(f *report.Finding, x report.Sample) bool { return f.Matches(x.Families) }

func needsMoreThanInputs(f *report.Finding) bool {
	return len(f.Cause.Inputs) == 0 || !f.Cause.IsFaultFree()
}

// isClear reports whether a diagnosis has found a cause with few faults.
func isClear(f *report.Finding) bool { return f.Cause != nil && f.Size <= clearSize }
