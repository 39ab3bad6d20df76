package harness

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A comparison is the note for all reports of a failure that one of its seeds has not repeated.
type comparison struct {
	symptom cause.Symptom
	note    string
}

// comparisonOf returns the note for a failure, or "" if none of its seeds has been compared.
func (se *session) comparisonOf(symptom cause.Symptom) string {
	for _, c := range se.comparisons {
		if c.symptom.Same(symptom) {
			return c.note
		}
	}
	return ""
}

// addComparison gives a report the note for its failure, if there is one.
func (se *session) addComparison(rep *report.Report) {
	if note := se.comparisonOf(rep.Symptom()); note != "" && !slices.Contains(rep.Notes, note) {
		rep.Notes = append(rep.Notes, note)
	}
}

// compareOnce compares runs of an input that has not repeated a failure, unless another input with
// that failure has been compared. The reports of the failure get the result.
func (dg *diagnoser) compareOnce(in input, symptom cause.Symptom) {
	mayBeNearLimit := symptom.Kind == event.Runaway // see diagnose.ErrNearLimit
	if mayBeNearLimit || !symptom.Kind.Repeats() || dg.comparisonOf(symptom) != "" || len(dg.comparisons) >= maxReports {
		return
	}
	defer dg.sweep.Enter(dg.sweep.Phase)
	dg.sweep.Enter(sweep.Diagnosing)
	note := fmt.Sprintf("seed %d does not repeat: %s", in.Seed, dg.runner.compareRuns(in.Seed, dg.request(in)))
	dg.comparisons = append(dg.comparisons, comparison{symptom: symptom, note: note})
	for _, rep := range dg.sweep.Reports {
		if rep.Symptom().Same(symptom) {
			dg.addComparison(rep)
			dg.sweep.AddReport(rep)
		}
	}
}

// repeats reports whether a run has the failure that its seed has had in a worker.
func (r *run) repeats(remote *sweep.Result) bool {
	if r.result.Run.Verdict != report.Failed {
		return false
	}
	isComparable := func(f event.Failure) bool { return f.Kind.Repeats() }
	there := slices.IndexFunc(remote.Run.Failures, isComparable)
	here := slices.IndexFunc(r.out.Failures, isComparable)
	if there < 0 || here < 0 {
		return there < 0
	}
	theirs, ours := &remote.Run.Failures[there], &r.out.Failures[here]
	mayBeNearLimit := theirs.Kind == event.Runaway || ours.Kind == event.Runaway
	return mayBeNearLimit || cause.Of(theirs).Same(cause.Of(ours))
}

// departsFrom reports whether a run has other steps than the one in a worker. A limit may end either at any step.
func (r *run) departsFrom(remote *sweep.Result) bool {
	isRunaway := func(f event.Failure) bool { return f.Kind == event.Runaway }
	ranAway := r.out.RanAway() || slices.ContainsFunc(remote.Run.Failures, isRunaway)
	return !ranAway && r.out.Fingerprint() != remote.Run.Fingerprint
}

// endUnrepeated records and reports the failure of a worker's run, which the local run of its seed
// has not had. Nothing of the local run is shown but its verdict.
func (h *harness) endUnrepeated(t *testing.T, local *run, remote *sweep.Result) {
	s := h.sweep
	h.end(remote)
	testbin.FailRecorded(t)
	if testing.Verbose() { // package testing has printed the log already
		fmt.Fprintln(t.Output(), "any output above is from a second run of the seed, not from the one that failed")
	}
	fmt.Fprint(t.Output(), text.Printable(string(remote.Output)))

	rep := h.reporter.reportOfWorker(local, remote)
	first := s.IsNew(rep.Symptom()) && len(s.Reports) < maxReports
	h.diagnoser.compareOnce(local.input, rep.Symptom())
	h.addComparison(rep)
	if first {
		// The worker has sent too little for the usual text.
		format := func() string { return rep.Block() + "\n\n" + text.Printable(rep.Failures[0].Detail) }
		h.reporter.writeFilesWith(t, local.input, rep, format)
		s.AddReport(rep)
	}
	h.console.announce(t, rep, first && !remote.Announced)
}

// reportOfWorker returns the report of a worker's run, whose failure the local run has not had.
func (rp *reporter) reportOfWorker(local *run, remote *sweep.Result) *report.Report {
	note := "this run was in a worker; in the test process the seed passed"
	switch {
	case remote.Run.Failures[0].Kind == event.Runaway && !remote.Busy:
		note = diagnose.ErrNearLimit.Error()
	case len(local.out.Failures) > 0:
		note = "this run was in a worker; in the test process the seed had another failure: " + cause.Summary(local.out.Failures[0].Message)
	}
	return &report.Report{
		Package: testbin.Package(), Test: rp.test.Name, Seed: local.Seed, Ran: rp.sweep.Count.Ran,
		Failures: remote.Run.Failures, Gaps: remote.Run.Gaps, Profile: remote.Run.Profile,
		LogTail: remote.LogTail, Rerun: rp.commandsOf(local.input).Rerun, Notes: []string{note},
	}
}
