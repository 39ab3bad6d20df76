package chaos

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// A fault at a line of code interrupts the process, and stalls the goroutine that is at that line. So
// the other goroutines get ahead of it just when much is happening.
var (
	pauseAtLine = &aim{point.Run, 0, 1, onTarget, func(f *fault, d *sched.Stream, _ *scene) {
		lengths := f.pauseSpan()
		length := f.e.drawLength(d, lengths)
		if lengths != briefPauses {
			length = f.prolong(length)
		}
		f.pause(length)
		f.drawStall(d, point.Pause, f.duration)
	}}
	slowStart  = &aim{point.Run, 0, 1, isStarting, pauseAtLine.draw}
	stopAtLine = &aim{point.Run, 0, 1, onTarget, func(f *fault, d *sched.Stream, _ *scene) {
		downtime := f.duration
		f.begin = f.restart(downtime)
		f.drawStall(d, point.Stop, downtime)
	}}
	crashAtLine     = killAtLine(point.Crash)
	powerLossAtLine = killAtLine(point.PowerLoss)
)

// isStarting reports whether the visit is of a target whose process has only just begun.
func isStarting(e *Engine, h Host, v *track.Visit) bool {
	age := e.sim.Elapsed() // the first process may be older than the engine
	if v.Boot > 1 {
		age = time.Duration(e.sim.Now() - e.activityOf(h).booted)
	}
	return age < e.length(quickRestart) && e.IsTarget(h)
}

func killAtLine(how point.Kind) *aim {
	return &aim{point.Run, 0, 1, onTarget, func(f *fault, d *sched.Stream, _ *scene) {
		downtime := f.duration
		f.interrupt(nil, how, f.order, downtime)
		f.drawStall(d, how, downtime)
	}}
}

// pauseSpan returns the range of lengths for a pause at a line.
func (f *fault) pauseSpan() span {
	switch {
	case f.e.had == onlyPauses:
		return deposingPauses
	case f.leadsToCrash():
		return briefPauses
	}
	return usualPauses
}

// maxStall returns the bound on stalls, which is zero if the test has excluded them, and the longest
// stall that may begin now.
func (e *Engine) maxStall() (bound, now time.Duration) {
	if !e.stalls() {
		return 0, 0
	}
	return e.sim.MaxStall()
}

// drawStall sets the action of a fault at a line.
func (f *fault) drawStall(d *sched.Stream, kind point.Kind, length time.Duration) {
	bound, longest := f.e.maxStall()
	shortest := bound / 2   // the others may have to save something first
	if kind == point.Stop { // a quick shutdown is over before a long stall
		shortest = bound / 256
	}
	stall := between(d, shortest, bound)
	if kind != point.Pause { // a pause breaks the bound anyway
		stall = min(stall, longest)
	}
	f.action = point.Action{Kind: kind, Hosts: f.Hosts, For: length, Stall: stall}
}

// mayStallAndEnd is a precondition. Without a stall, a process that ends at a line leaves the same state
// as at its next system call.
func mayStallAndEnd(e *Engine) bool {
	bound, _ := e.maxStall()
	return oneMayFail(e) && bound > 0
}

func mayStallAndLosePower(e *Engine) bool { return mayStallAndEnd(e) && mayLosePower(e) }

func (k *kind) atLines() bool { return k.aim != nil && k.aim.before == point.Run }

func (k *kind) atAnyLine() bool { return k.atLines() && k.aim != slowStart }

func (k *kind) pausesAtLines() bool { return k.aim == pauseAtLine }

// shareAtLines returns the share that gives a run so many faults at lines, whatever its pace.
func (e *Engine) shareAtLines(faults float64) float64 {
	return faults * float64(e.profile.interval) / (aimedShare * float64(e.config.Until))
}

// admitAtLine reports whether a fault at a line may begin, given for how long its host has not been there.
func (f *fault) admitAtLine(absence time.Duration) bool {
	e := f.e
	if f.kind.aim == stopAtLine {
		return true
	}
	sparesStartup := e.profile.sparesStartup || !e.profile.isMain(f.kind)
	if age := e.sim.Now() - e.activityOf(f.order[0]).booted; sparesStartup && age < int64(e.length(startup)) {
		return false // a process that is starting has many rare lines, and no state that could become stale
	}
	return f.kind.aim != pauseAtLine || f.admitPause(absence)
}

// admitPause reports whether a pause at a line may begin.
//
// The rare lines, such as those of an election, run when another fault has used up the limit Down. A pause
// at one of them therefore ends the other faults. It also delays new ones, since it shows a bug only if
// the other hosts get ahead in the meantime. In a run with only pauses, every line counts as rare.
func (f *fault) admitPause(absence time.Duration) bool {
	e := f.e
	f.displaces = e.had == onlyPauses || mayReplicate(e) && absence > e.length(rareVisit)
	return f.displaces || !slices.ContainsFunc(e.active, func(other *fault) bool { return other.kind == f.kind })
}

// watchLines makes the lines of h fault points if the run has faults for them.
func (e *Engine) watchLines(h Host) {
	drawn := slices.ContainsFunc(e.aiming.kinds, func(k *aimedKind) bool { return k.atLines() && e.share(k.kind) > 0 })
	scripted := e.plansStep(func(s point.Step) bool { return s.Op == point.Run })
	if (drawn || scripted) && !e.stopped && e.IsTarget(h) {
		h.WatchLines(scripted)
	}
}

// stallAt makes f, which interrupts a process, keep the goroutine of a visit there as its action says.
func (f *fault) stallAt(v *track.Visit, verdict *point.Verdict) {
	f.action.Stall = f.e.points.Stall(f.action.Stall)
	a := f.action
	effect, end := f.begin, f.end
	delay, rest := a.StallTimes()
	stall := delay + rest
	h := f.e.sites.at(v.Index).host.Host
	switch {
	case h.OwnsLocks():
	case a.Kind == point.Stop: // without a handler, the signal ends the process at once
		delay += longRunOut
		stall += longRunOut
	case a.Kind.Kills():
		kill := effect
		effect = func() {
			h.SetStalls(false) // until its next boot
			f.e.runOut(h, func() { f.apply(kill) })
		}
	}
	wake := func() {}
	f.begin = func() {
		wake = sync.OnceFunc(verdict.Suspend())
		f.act = f.acted(a)
		f.e.points.Held(a)
		f.after(delay, effect)
		f.after(stall, wake)
		if a.Kind == point.Pause {
			f.after(a.For, end)
		}
	}
	f.end = func() {
		end()
		wake()
		f.e.woken = wakeup{h, f.e.sim.Now()}
	}
	if a.Kind == point.Pause {
		f.duration = stall
	}
	if a.Stall > 0 {
		f.describeStall(v)
	}
}

func (f *fault) describeStall(v *track.Visit) {
	where := pick(v.Op == point.Run, "at "+v.Subject, "that "+v.Site.Predicate())
	length := text.Span(f.action.Stall)
	switch kind := f.action.Kind; {
	case kind.Kills():
		verb := pick(kind == point.PowerLoss, "lose power", "crash")
		f.plan = fmt.Sprintf("%s will %s once its goroutine %s has stalled for %v", f.order[0], verb, where, length)
		f.Text += fmt.Sprintf(" after its goroutine %s had stalled for %v", where, length)
	case kind == point.Stop:
		f.Text += fmt.Sprintf(" while its goroutine %s stalled for %v", where, length)
		f.plan = f.Text
	default:
		f.Text += fmt.Sprintf(", and its goroutine %s woke %v after the others", where, length)
		f.plan = f.Text
	}
}

// A wakeup is the end of a fault that has held a goroutine.
type wakeup struct {
	host Host
	at   int64
}

// passesOver reports whether a run with only pauses saves its time for a better visit of a line.
//
// A pause changes most if its host has a role of its own, such as the leader's, so it avoids the
// lines that other hosts are running too, for a while. It also avoids a host that has just woken,
// whose late goroutine would otherwise be paused at one line after another.
func (e *Engine) passesOver(t *target, h Host, v *track.Visit) bool {
	if e.had != onlyPauses {
		return false
	}
	now := e.sim.Now()
	idle := time.Duration(now - max(e.woken.at, e.start))
	if idle > e.length(election) {
		return false
	}
	if h == e.woken.host && idle < e.length(startup) {
		return true
	}
	return slices.ContainsFunc(e.aiming.lines[v.Subject], func(other *target) bool {
		return other != t && time.Duration(now-other.latest) < e.length(shortTimeout)
	})
}
