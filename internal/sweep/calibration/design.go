package calibration

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
)

// A call may block or stop its node by design. The experiments in this file tell that from a bug.

// longestWait is how long a call has to block in order to count as starved, and not as slow.
const longestWait = time.Minute

func hasFailed(m calls.Made) bool { return m.Result == calls.Failed && !m.Closing }

func isBlocked(m calls.Made) bool { return m.Result == calls.Blocked }

// lastCall returns the last call of a run that a script can list. It is zero if there is none.
func lastCall(o *trial.Outcome) calls.Made {
	for _, m := range slices.Backward(o.Calls.Made) {
		if !m.Closing {
			return m
		}
	}
	return calls.Made{}
}

// isByDesign reports whether a call may be meant to hang or to stop its node, given the fewest calls with
// which it does. It is not if that takes an earlier call that fails, or only some of its arguments.
func (c *Calibrator) isByDesign(made []calls.Made, culprit calls.Made) bool {
	if slices.ContainsFunc(made[:len(made)-1], hasFailed) {
		return false
	}
	return len(made) > 1 || culprit.Result == calls.Succeeded || !c.canWorkAlone(culprit.Name)
}

// canWorkAlone reports whether a method has arguments with which it succeeds as the only call of a run that passes.
func (c *Calibrator) canWorkAlone(name string) bool {
	const attempts = 8
	alone := c.Setup
	alone.Profile = new(calls.Profile)
	for _, m := range c.Profile.Methods {
		alone.Profile.Methods = append(alone.Profile.Methods, &calls.Method{Name: m.Name, Works: m.Works, Skip: m.Name != name})
	}
	for seed := uint64(1); seed <= attempts && c.HasTime(); seed++ {
		made := c.Run(seed, alone, nil).Calls.Made
		if len(made) > 0 && made[0].Result == calls.Succeeded && !c.Run(seed, alone, calls.ScriptOf(made[:1])).Failed() {
			return true
		}
	}
	return false
}

// screen records the starved methods of a run. It returns the calls before those began to block, since
// later ones would seem to block by design.
func (c *Calibrator) screen(seed uint64, made []calls.Made) []calls.Made {
	end := len(made)
	for _, o := range c.findStarved(seed, made) {
		name := lastCall(o).Name
		end = min(end, slices.IndexFunc(made, func(m calls.Made) bool { return m.Name == name && isBlocked(m) }))
		if c.starved[name] {
			continue
		}
		c.starved[name] = true
		c.Profile.Method(name).Blocks = false
		cause := o.Calls.Made[slices.IndexFunc(o.Calls.Made, hasFailed)]
		record(c.Profile.Method(cause.Name), starvationOf(name), o)
	}
	return made[:end]
}

func starvationOf(name string) calls.Finding {
	return calls.Finding{Message: name + " gets no response, although it gets one without the earlier calls that have returned errors"}
}

// findStarved looks for calls that block only because earlier ones have failed, as when a refused request
// keeps a slot. It returns a run for each such method, whose last call is the one that blocks.
func (c *Calibrator) findStarved(seed uint64, made []calls.Made) (runs []*trial.Outcome) {
	var suspects []int // the first call of each method that blocks while no object is open
	var withoutFailed []calls.Made
	for i, m := range made {
		isSeen := func(j int) bool { return made[j].Name == m.Name }
		isSuspect := isBlocked(m) && m.IsAlone && slices.ContainsFunc(made[:i], hasFailed) && !slices.ContainsFunc(suspects, isSeen)
		if isSuspect {
			suspects = append(suspects, i)
		}
		if isSuspect || m.Result == calls.Succeeded {
			withoutFailed = append(withoutFailed, m)
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	control := c.Run(seed, c.Setup, calls.ScriptOf(withoutFailed)).Calls.Made
	for _, i := range suspects {
		returns := func(m calls.Made) bool { return !isBlocked(m) && m.Line() == made[i].Line() }
		if !slices.ContainsFunc(control, returns) {
			continue
		}
		o := c.Run(seed, c.Setup, calls.ScriptOf(append(slices.DeleteFunc(slices.Clone(made[:i]), isBlocked), made[i])))
		endsBlocked := func(rerun *trial.Outcome) bool {
			last := lastCall(rerun)
			return !rerun.Failed() && last.Name == made[i].Name && isBlocked(last) && last.Operation != calls.Every
		}
		if !endsBlocked(o) || !c.isStarved(o) {
			continue
		}
		if c.starved[made[i].Name] {
			runs = append(runs, o)
			continue
		}
		// A long poll may block since a failed call has consumed its entry. It then also blocks alone.
		o = c.minimize(o, endsBlocked)
		if c.isStarved(o) {
			runs = append(runs, o)
		}
	}
	return runs
}

// isStarved reports whether the last call of a run blocks for long, and returns without the calls that have failed.
func (c *Calibrator) isStarved(o *trial.Outcome) bool {
	made := o.Calls.Made
	if !slices.ContainsFunc(made, hasFailed) {
		return false
	}
	control := lastCall(c.Run(o.Seed(), c.Setup, calls.ScriptOf(slices.DeleteFunc(slices.Clone(made), hasFailed))))
	if isBlocked(control) || control.Line() != lastCall(o).Line() {
		return false
	}
	patient := c.Setup
	patient.Patience = longestWait
	last := lastCall(c.Run(o.Seed(), patient, calls.ScriptOf(made)))
	hasTimedOut := hasFailed(last) && event.Shape(last.Error) != event.Shape(control.Error) // by a limit of the client's own
	return isBlocked(last) || hasTimedOut
}
