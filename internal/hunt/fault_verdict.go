package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/hunt/onefault"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
)

// A doubt is a run with a fault that shows neither a bug nor its absence.
type doubt struct {
	subject    *subject
	point      wire.Point
	fault      wire.Fault
	reason     string
	incomplete bool // otherwise it is only a notice
}

// A verdict is what the runs of some faults show.
type verdict struct {
	sightings []sighting
	doubts    []doubt
}

// A confirmation is the result of the experiments on a suspected leak or hang. It is zero if the leak has
// ended with time.
type confirmation struct {
	stands     bool
	doubt      string
	incomplete bool
}

// judge adds what the run of one fault shows. Runs has those of the point's other faults too.
func (v *verdict) judge(ctx context.Context, s *subject, p wire.Point, f wire.Fault, runs map[wire.FaultKind]*seed, confirm func(sighting) confirmation) {
	run := runs[f.Kind]
	found := s.rules.Judge(runOf(run))
	if len(found) == 0 && run.Aftermath != nil && run.Aftermath.Busy && !s.clean.Busy { // the work may end
		run = s.run(ctx, wire.Faults{Fault: f, Patience: longPatience})
		found = s.rules.Judge(runOf(run))
	}
	gap := s.rules.Gap(runOf(run))
	if f.Kind == wire.Lost {
		twice, unclear := s.rules.JudgePair(p, runOf(runs[wire.Reset]), runOf(run))
		found = append(found, twice...)
		gap = cmp.Or(gap, unclear)
	}
	if f.Kind == wire.Replay && len(found) == 0 && runOf(run).FailsOnItsOwn() {
		found = append(found, onefault.FailsOnDuplicate(p, s.declaration()))
	}
	for _, finding := range found {
		x := sighting{finding, s, p, f, run}
		if c := confirm(x); c.stands {
			v.sightings = append(v.sightings, x)
		} else if c.doubt != "" {
			v.doubts = append(v.doubts, doubt{s, p, f, c.doubt, c.incomplete})
		}
	}
	if gap != "" && len(found) == 0 {
		v.doubts = append(v.doubts, doubt{s, p, f, describeGap(gap, run), gap.Suspicious()})
	}
}

func describeGap(gap onefault.Gap, run *seed) string {
	if message := runOf(run).Failure.Message; gap == onefault.Stopped && message != "" {
		return message
	}
	return string(gap)
}

// confirm checks that a leak outlasts the long patience, and the calls that a failed test has skipped.
func (x sighting) confirm(ctx context.Context) confirmation {
	if x.Overdue != nil {
		return x.confirmOverdue(ctx)
	}
	if x.Consequence != onefault.Leak {
		return confirmation{stands: true}
	}
	rules, faults := x.subject.rules, wire.Faults{Fault: x.fault, Patience: longPatience}
	again := x.subject.run(ctx, faults)
	found := rules.Judge(runOf(again))
	i := slices.IndexFunc(found, x.SameCause)
	if gap := rules.Gap(runOf(again)); i < 0 && gap != "" {
		return confirmation{doubt: fmt.Sprintf("cannot confirm that %s: %s", x.Clause, describeGap(gap, again)), incomplete: true}
	} else if i < 0 {
		earlier := rules.Judge(runOf(x.run))
		if k := slices.IndexFunc(found, func(f onefault.Finding) bool { return !slices.ContainsFunc(earlier, f.SameCause) }); k >= 0 {
			return confirmation{doubt: fmt.Sprintf("%s, but only %v after the test", found[k].Clause, longPatience)}
		}
		return confirmation{}
	}
	faults.Continue = true
	if rules.SkipsCleanup(runOf(again)) && found[i].ReleasedIn(runOf(x.subject.run(ctx, faults))) {
		return confirmation{doubt: x.Place.Func() + " leaves its cleanup to a later call, which the failed test skips"}
	}
	if rules.MayReleaseLater(found[i], runOf(again)) {
		return confirmation{doubt: x.Clause + ", unless a call that the failed test skips releases it; defer that call"}
	}
	return confirmation{stands: true}
}

// confirmOverdue checks that a call which has outlasted the test's timeout is neither slow nor idle.
func (x sighting) confirmOverdue(ctx context.Context) confirmation {
	rules := x.subject.rules
	patient := wire.Faults{Fault: x.fault, Hold: hangTime, Continue: true, Patience: longPatience}
	patient.FindLost = runOf(x.run).LastWait()
	if !rules.StillOverdue(x.Finding, runOf(x.subject.run(ctx, patient))) {
		return confirmation{doubt: string(onefault.TimedOut)}
	}
	// A program that polls may exceed a limit in so long a run, which does not clear it.
	patient.Hold = longBackoff
	later := runOf(x.subject.run(ctx, patient))
	if rules.Gap(later) != onefault.Stopped && !rules.StillOverdue(x.Finding, later) {
		return confirmation{doubt: string(onefault.TimedOut)}
	}
	return confirmation{stands: true}
}

// addDoubts adds an omission or a notice for each reason, with the first run that has it. Omissions
// are also separate for each test.
func (r *Result) addDoubts(all []doubt) {
	for len(all) > 0 {
		d, before := all[0], len(all)
		var tests []string
		all = slices.DeleteFunc(all, func(e doubt) bool {
			same := e.reason == d.reason && (!d.incomplete || e.subject == d.subject)
			if same && !slices.Contains(tests, e.subject.name) {
				tests = append(tests, e.subject.name)
			}
			return same
		})
		s, runs := d.subject, text.Count(before-len(all), "run")
		rerun := s.pkg.rerunFault(s.request(), d.fault)
		if d.incomplete {
			message := fmt.Sprintf("no verdict in %s, first when %s: %s\nrerun: %s", runs, s.describeFault(d.point, d.fault.Kind), d.reason, rerun)
			r.omit(ci.Omission{Reason: ci.Unfinished, Package: s.pkg.ImportPath, Test: s.name, Message: message})
		} else {
			r.notice("in %s, %s\n    first: %s\n    in: %s", runs, d.reason, rerun, listTests(tests))
		}
	}
}
