// Package calibration learns how the methods of a client behave without faults, and stores that in a
// file. A generated workload depends only on its seed and this file.
package calibration

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
)

// Calibration ends once it has made leastRuns, and the last quietRuns have taught it nothing.
const (
	leastRuns = 60
	quietRuns = 50
)

// A Calibrator improves a profile by runs of its test.
type Calibrator struct {
	calls.Setup

	// Run runs a seed without faults, up to its first failure. The script may be nil.
	Run      func(seed uint64, setup calls.Setup, script *calls.Script) *trial.Outcome
	IsKnown  func(message string) bool // reports whether the user has accepted a failure
	HasTime  func() bool
	MostRuns uint64

	runs        uint64
	isDone      bool
	earlier     map[string]calls.Method // the file's, by their names
	tallies     map[string]*tally       // likewise
	dropped     []string                // describes what the file had that no longer applies
	unexplained []calls.Finding         // that minimization has left with many calls
	stopped     map[string]string       // why a method has got the mark "stops" or "skip"
	starved     map[string]bool         // the methods that block after calls that have failed
}

// ErrNoWorkload is the result of [Calibrator.Calibrate] for a test that generates no calls.
var ErrNoWorkload = errors.New("the test has no workload of package autocall")

// Calibrate keeps the marks and arguments of the profile. It forgets the findings, and so finds again
// those that have not been fixed.
func (c *Calibrator) Calibrate() error {
	c.earlier = map[string]calls.Method{}
	c.tallies = map[string]*tally{}
	c.stopped = map[string]string{}
	c.starved = map[string]bool{}
	for _, m := range c.Profile.Methods {
		c.earlier[m.Name] = *m
		m.Findings = nil
	}
	if err := c.listMethods(); err != nil {
		return err
	}
	lastNews := uint64(0)
	for !c.isDone && c.HasTime() {
		c.runs++
		isNews, err := c.study(c.runs)
		if err != nil {
			return err
		}
		if isNews {
			lastNews = c.runs
		}
		c.isDone = c.runs >= min(max(leastRuns, lastNews+quietRuns), c.MostRuns)
	}
	c.conclude()
	return nil
}

// listMethods fits the profile to the client, by a run without calls.
func (c *Calibrator) listMethods() error {
	o := c.Run(1, c.Setup, new(calls.Script))
	switch {
	case o.Failed():
		return failsAnyway(o)
	case len(o.Calls.Methods) == 0:
		return ErrNoWorkload
	}
	for _, stale := range o.Calls.Stale {
		m := c.Profile.Method(stale.Method)
		m.Works = slices.DeleteFunc(m.Works, func(call calls.Call) bool { return call.Arguments() == stale.Arguments })
		c.dropped = append(c.dropped, fmt.Sprintf("%s%s: %v", stale.Method, stale.Arguments, stale.Err))
	}
	for _, m := range c.Profile.Methods {
		if !slices.Contains(o.Calls.Methods, m.Name) {
			c.dropped = append(c.dropped, "the method "+m.Name)
		}
	}
	var methods []*calls.Method
	for _, name := range o.Calls.Methods {
		methods = append(methods, cmp.Or(c.Profile.Method(name), &calls.Method{Name: name}))
		c.tallies[name] = &tally{errors: map[string]int{}}
	}
	c.Profile.Methods = methods
	return nil
}

func failsAnyway(o *trial.Outcome) error {
	f := o.Failures[0]
	if f.Kind == event.ToolError {
		return errors.New(f.Message)
	}
	return fmt.Errorf("expected a test that passes without faults and generated calls, found this failure in seed %d: %s", o.Seed(), f.Message)
}

// search is like Run, but a known panic fails the run too. As a finding, it lets later runs get past its calls.
func (c *Calibrator) search(seed uint64, script *calls.Script) *trial.Outcome {
	o := c.Run(seed, c.Setup, script)
	o.Known = o.Known && o.Failures[0].Kind != event.Panic
	return o
}

// study learns from one seed, and reports whether that has brought news.
func (c *Calibrator) study(seed uint64) (isNews bool, err error) {
	o := c.search(seed, nil)
	for name, reason := range o.Calls.Unfit {
		c.tallies[name].unfit = reason
	}
	if !o.Failed() {
		return c.learn(c.screen(seed, o.Calls.Made)), nil
	}
	made := slices.Clone(c.screen(seed, o.Calls.Made[:o.Calls.Sound]))
	if c.hasSeen(o) {
		return c.learn(made), nil
	}
	// A crash is not to be blamed on a call that merely came last.
	target := shrink.New(shrink.Options{Target: o.Summary()})
	smallest := c.minimize(o, func(rerun *trial.Outcome) bool { return target.Fails(rerun.Summary()) })
	culprits := smallest.CallsToFailure()
	if len(calls.Names(culprits)) == 0 {
		if c.IsKnown(smallest.Failures[0].Message) {
			return c.learn(made), nil
		}
		return false, failsAnyway(smallest)
	}
	isSuspect := func(m calls.Made) bool { return m.Operation == suspect(smallest).Operation }
	isNews = c.learn(slices.DeleteFunc(made, isSuspect))
	if len(culprits) > 2*shrink.FewCalls { // it is probably a race, which a sweep can explain
		c.unexplained = append(c.unexplained, findingOf(o.Failures[0]))
		return isNews, nil
	}
	return c.blame(smallest) || isNews, nil
}

// hasSeen reports whether minimizing a run would only repeat what is known about its failure.
func (c *Calibrator) hasSeen(o *trial.Outcome) bool {
	finding := findingOf(o.Failures[0])
	hasPanic := func(name string) bool { return finding.Place != "" && has(c.Profile.Method(name).Findings, finding) }
	return has(c.unexplained, finding) || slices.ContainsFunc(calls.Names(o.CallsToFailure()), hasPanic)
}

// minimize returns a run that fails like another, with the few calls that it needs.
func (c *Calibrator) minimize(failed *trial.Outcome, fails func(*trial.Outcome) bool) *trial.Outcome {
	const mostReruns = 100
	reruns := 0
	smallest := failed
	shrink.FewestCalls(calls.ScriptOf(failed.CallsToFailure()).Calls, func(list []calls.Call) bool {
		if reruns == mostReruns || !c.HasTime() {
			return false
		}
		reruns++
		o := c.search(failed.Seed(), &calls.Script{Calls: list})
		if !fails(o) {
			return false
		}
		smallest = o
		return true
	})
	return smallest
}

// suspect returns the call that has caused a failure. That is the last one, unless it only waits for the
// result of an earlier one, as Recv does on a stream, or for a lock that an earlier one has kept.
func suspect(o *trial.Outcome) calls.Made {
	f, made := o.Failures[0], o.CallsToFailure()
	isVictim := func(m calls.Made) bool {
		return (f.Locking || f.Kind == event.Hang) && (m.Result == calls.Running || m.Result == calls.Blocked)
	}
	hasData := func(v calls.Value) bool { return v.Kind != calls.Reference || v.Text != calls.Context }
	for _, m := range slices.Backward(made) {
		mayCause := m.Receiver == calls.Client || slices.ContainsFunc(m.Args, hasData)
		if mayCause && !m.Closing && !isVictim(m) {
			return m
		}
	}
	return made[0]
}

// blame records the failure of a minimized run, and reports whether it is news.
func (c *Calibrator) blame(o *trial.Outcome) bool {
	f, made := o.Failures[0], o.CallsToFailure()
	hung := slices.IndexFunc(made, func(m calls.Made) bool { return m.Result == calls.Running && !m.CanEnd })
	if f.Kind == event.TimedOut && hung >= 0 && !f.Locking && c.isByDesign(made, made[hung]) {
		c.Profile.Method(made[hung].Name).Skip = true
		c.stopped[made[hung].Name] = "it never returns, and has neither a context nor a Close"
		return true
	}

	// A call may well stop a node, but it must not leave one that neither serves nor refuses requests.
	m := c.Profile.Method(suspect(o).Name)
	isWedged := o.Calls.Unready.Blocked && !o.Calls.Unready.HasExited
	if f.Kind == event.TimedOut && o.Calls.Unready.Error != "" && !isWedged && (m.Stops || c.isByDesign(made, suspect(o))) {
		m.Skip = m.Stops // a restart has not helped
		m.Stops = !m.Skip
		c.stopped[m.Name] = "the node is not ready afterwards: " + o.Calls.Unready.Error
		return true
	}

	return record(m, findingOf(f), o)
}

// record adds a finding to a method, with the calls of its run. It reports whether the finding is news.
func record(m *calls.Method, finding calls.Finding, o *trial.Outcome) bool {
	if has(m.Findings, finding) {
		return false
	}
	finding.Calls = append([]string{fmt.Sprintf(seedLine, o.Seed())}, calls.Listing(o.CallsToFailure())...)
	m.Findings = append(m.Findings, finding)
	return true
}

// findingOf identifies a panic by two frames, since the first may be a helper that many callers share.
func findingOf(f event.Failure) calls.Finding {
	const identifying = 2
	finding := calls.Finding{Message: cause.Summary(f.Message)}
	if f.Kind == event.TimedOut && len(f.Stack) > 0 {
		finding.Message += fmt.Sprintf("; it is blocked in %s (%v)", f.Stack[0].Func(), f.Stack[0])
	}
	if f.Kind != event.Panic {
		return finding
	}
	var frames []string
	for _, frame := range f.Stack[:min(len(f.Stack), identifying)] {
		frames = append(frames, frame.Func()+" "+frame.String())
	}
	finding.Place = strings.Join(frames, ", from ")
	return finding
}

// has reports whether a list has a finding. The message of a panic may quote any argument.
func has(list []calls.Finding, f calls.Finding) bool {
	return slices.ContainsFunc(list, func(old calls.Finding) bool {
		return old.Place == f.Place && (f.Place != "" || cause.Alike(old.Message, f.Message))
	})
}

// Recheck makes the calls of some findings again, and describes the failures that they still cause.
func (c *Calibrator) Recheck(findings []calls.Finding) ([]string, error) {
	var remaining []calls.Finding
	for _, f := range findings {
		seed, script, err := parseListing(f.Calls)
		if err != nil {
			return nil, err
		}
		o := c.Run(seed, c.Setup, script)
		var found []calls.Finding
		if o.Failed() {
			found = append(found, findingOf(o.Failures[0]))
		} else {
			for _, starved := range c.findStarved(seed, o.Calls.Made) {
				found = append(found, starvationOf(lastCall(starved).Name))
			}
		}
		for _, again := range found {
			again.Calls = f.Calls
			remaining = append(remaining, again)
		}
	}
	return c.describe(remaining), nil
}
