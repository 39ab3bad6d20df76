package merge

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
)

// An attempt holds what one shard has written about one sweep. A shard that is requeued makes several.
type attempt struct {
	report.Plan
	path     string
	shard    uint64 // from 1, or 0 if the sweep is not divided
	isFormer bool   // it is from a release that wrote no plans and no samples
	started  bool   // it has begun a seed
	exited   bool   // its process has run all tests

	done     dialect.Seeds // in the order of their entries, until close
	verdicts []verdict     // of the seeds that have not passed
	samples  []*report.Sample
	pending  []*report.Sample // of a seed that has yet to end
	saved    []*report.Seed   // the runs of saved failures that have failed
	fixed    []uint64         // the seeds of those that have passed
	replayed bool             // one of those still applies

	findings []*report.Finding
	reports  []*report.Report
	points   *report.Points
	summary  *report.Sweep // nil if the shard was killed
}

type verdict struct {
	seed uint64
	report.Verdict
}

func (a *attempt) add(e *report.Entry) {
	switch {
	case e.Started != nil:
		a.started = true
	case e.Sample != nil:
		a.pending = append(a.pending, e.Sample)
	case e.Ended != nil:
		a.addRun(e.Ended)
	case e.Finding != nil:
		a.findings = append(a.findings, e.Finding)
	case e.Report != nil:
		e.Report.Sampled = a.symptomOf(e.Report)
		a.reports = append(a.reports, e.Report)
	case e.Points != nil:
		a.points = e.Points
	case e.Sweep != nil:
		a.summary = e.Sweep
	}
}

// symptomOf returns the symptom that the attempt has recorded for a report's failure, or nil.
func (a *attempt) symptomOf(r *report.Report) *cause.Symptom {
	var recorded []cause.Symptom
	for _, f := range a.findings {
		if f.Run == (report.Run{Seed: r.Seed, Saved: r.Saved}) {
			recorded = append(recorded, f.Failure)
		}
	}
	for _, x := range a.samples {
		if x.Seed == r.Seed && r.Saved == "" {
			recorded = append(recorded, x.Symptom)
		}
	}
	own := r.Symptom()
	i := slices.IndexFunc(recorded, func(s cause.Symptom) bool {
		return s.Kind == own.Kind && s.Place.String() == own.Place.String()
	})
	if i < 0 || slices.Contains(recorded, own) {
		return nil
	}
	return &recorded[i]
}

func (a *attempt) addRun(r *report.Seed) {
	if r.Saved {
		a.replayed = a.replayed || r.Verdict == report.Passed && r.Replay != report.Lost
		if isFailure(r.Verdict) && len(r.Failures) > 0 {
			a.saved = append(a.saved, r)
		} else if r.Verdict == report.Passed {
			a.fixed = append(a.fixed, r.Seed)
		}
		return
	}
	if !a.hasSamplesOf(r.Seed) {
		a.pending = append(a.pending, r.Samples(trial.Faults{}, 0)...)
	}
	a.end(r.Seed, r.Verdict)
}

func isFailure(v report.Verdict) bool { return v == report.Failed || v == report.Crashed }

func (a *attempt) hasSamplesOf(seed uint64) bool {
	return len(a.pending) > 0 && a.pending[len(a.pending)-1].Seed == seed
}

// end adds a seed with its pending samples.
func (a *attempt) end(seed uint64, v report.Verdict) {
	if last := len(a.done) - 1; last >= 0 && seed > 0 && a.done[last].Hi == seed-1 {
		a.done[last].Hi = seed
	} else {
		a.done = append(a.done, dialect.Span{Lo: seed, Hi: seed})
	}
	if v == report.Passed {
		return
	}
	a.verdicts = append(a.verdicts, verdict{seed, v})
	var others []*report.Sample // of another process that shares the file
	for _, x := range a.pending {
		if x.Seed == seed {
			a.samples = append(a.samples, x)
		} else {
			others = append(others, x)
		}
	}
	a.pending = others
}

// close completes the attempt after its last entry. Brief results have no passing seeds, but seeds end in
// order, so the summary or the last entry tells which have run. A summary also shows lost entries.
func (a *attempt) close() {
	a.done = dialect.Seeds{}.With(a.done)
	n := a.summary
	if last := len(a.done) - 1; a.Brief && n == nil && last >= 0 {
		a.done = a.done.With(a.Seeds.Slice(0, a.Seeds.Upto(a.done[last].Hi)))
	}
	if n == nil || a.Diagnosis {
		return
	}
	lacksNone := uint64(len(a.verdicts)) >= n.Failed+n.Known+n.Skipped+n.Expected
	if a.Brief && lacksNone {
		a.done = a.done.With(a.Seeds.Slice(0, n.Ran))
	}
	if a.done.Len() < n.Ran {
		n.Incomplete = cmp.Or(n.Incomplete, "because entries have been lost")
	}
}

// isComplete reports whether the shard has done all that it was to do.
func (a *attempt) isComplete() bool { return a.summary != nil && a.summary.Incomplete == "" }

// ending returns a clause about an attempt that is not complete.
func (a *attempt) ending() string {
	if a.summary == nil {
		return "killed, still running or truncated"
	}
	return "stopped " + a.summary.Incomplete
}
