package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/sched"
)

const (
	repeatTime   = 10 * time.Minute // outlasts the usual leases and retry delays
	repeatSteps  = 3000             // that even a short run may spend on it
	shortestWait = 2 * time.Minute  // after the workloads, that needs no notice
)

// awaitRepeats lets the world idle if an oracle has observed effects that must not repeat, as a job
// does when its lease expires. Hosts that poll make idle time costly, so the wait also ends when it has
// added a tenth to the run's steps.
func (w *Checker) awaitRepeats() {
	sched.Enter()
	needed := slices.ContainsFunc(w.out.Witnessed.Oracles, func(o witness.Oracle) bool { return o.MayRepeat != nil && o.MayRepeat() })
	sched.Leave()
	if !needed {
		return
	}
	steps, duration := w.sw.Steps()+max(w.sw.Steps()/10, repeatSteps), min(repeatTime, (w.Limit-w.sw.Elapsed())/4)
	for waited := time.Duration(0); waited < duration && w.sw.Steps() < steps; {
		pause := min(max(waited/4, time.Second), duration-waited)
		time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
		waited += pause
	}
	sched.Enter()
	defer sched.Leave()
	recent := func(c *Clients) bool { return w.sw.Elapsed()-c.end < shortestWait }
	if w.sw.Steps() >= steps && slices.ContainsFunc(w.workloads, recent) {
		w.Warn(notice.OracleWaitCutShort.With(shortestWait))
	}
}

// ConcludeOracles reports what the test's own calls of its oracles have missed, when the run is over.
func (w *Checker) ConcludeOracles() {
	for _, o := range w.out.Witnessed.Oracles {
		place := event.Innermost(event.ProgramStack(o.Stack))
		var violations []error
		if o.Violations != nil {
			violations = o.Violations()
		}
		w.facts.Violated = w.facts.Violated || len(violations) > 0
		if o.Hosts != nil {
			w.checkOracleHosts(place, o.Hosts(), len(violations) > 0)
		}
		if len(violations) > 1 {
			w.revealViolations(place, violations[0], violations[1:])
		}
		if w.out.Returned {
			w.concludeOracle(place, o.Conclude())
		}
	}
}

// checkOracleHosts reports an unknown host. That is the first failure if the oracle is violated,
// since the intended host may have excused the violation.
func (w *Checker) checkOracleHosts(place event.Frame, names []string, violated bool) {
	i := slices.IndexFunc(names, func(name string) bool { return w.Host(name) == nil })
	if i < 0 {
		return
	}
	f := event.Failure{
		Kind: event.FailedCheck, Place: place, Name: "unknown host", At: w.out.Elapsed(),
		Message: fmt.Sprintf("%v: MayLose or MayLoseInCrash: expected a host, found %q; use the name given to World.Host", place, names[i]),
	}
	var later []event.Failure
	if violated && len(w.out.Failures) > 0 {
		later, w.out.Failures = w.out.Failures, nil
		f.At = later[0].At
	}
	w.out.FailAt(f)
	w.out.Failures = append(w.out.Failures, later...)
}

// revealViolations reports the hidden violations of a check if the returned one is a known failure.
// They get the prefix that the test gave to that one, since a pattern may rely on it.
func (w *Checker) revealViolations(place event.Frame, returned error, hidden []error) {
	f := violation(place, "", returned)
	known := w.out.IsKnown(f) // SetAside lacks those of testing.T
	prefix := ""
	for _, aside := range w.out.SetAside {
		if before, _, ok := strings.Cut(aside.Text, f.Text); ok {
			place, prefix, known = aside.Place, before, true
		}
	}
	if !known {
		return
	}
	for _, err := range hidden {
		w.out.Fail(violation(place, prefix, err))
	}
}

// violation returns the failure for an error of an oracle that the test has not reported.
func violation(place event.Frame, prefix string, err error) event.Failure {
	f := event.Failure{Kind: event.FailedCheck, Place: place, Text: prefix + err.Error()}
	f.Message = place.String() + ": " + f.Text
	return f.Reporting("", err)
}

func (w *Checker) concludeOracle(place event.Frame, c witness.Conclusion) {
	violated := func(when string, err error) event.Failure {
		w.facts.Violated = true
		return violation(place, when+": ", err)
	}
	switch {
	case c.Violation != nil:
		w.out.Fail(violated("after the oracle's last check", c.Violation))
	case c.Returned != nil:
		f := violated("the test ignored the error of the oracle's last check", c.Returned)
		if !w.mayHaveReportedViolation() {
			w.out.Ignored = append(w.out.Ignored, f)
		}
	case c.Undecided:
		w.Warn(notice.WorkloadUndecided.With().Detailed(fmt.Sprintf("the oracle at %v gave up; use fewer clients or more keys", place)))
	}
	w.Probe(trial.Site{Kind: probing.Oracle, Name: place.String()}, c.Checked)
	if c.Checked && c.Informed {
		w.out.Work.Compared += uint64(c.Compared) //nolint:gosec // a count
	}
	if c.Checked {
		w.Probe(trial.Site{Kind: probing.OracleCheck, Name: place.String()}, c.Informed)
	}
}

// mayHaveReportedViolation reports whether the seed has failed, or a check of the test has had a known
// failure. The test may report a violation in its own words.
func (w *Checker) mayHaveReportedViolation() bool {
	isCheck := func(f event.Failure) bool { return f.Kind == event.FailedCheck || f.Kind == event.TimedOut }
	return len(w.out.Failures) > 0 || slices.ContainsFunc(w.out.SetAside, isCheck)
}
