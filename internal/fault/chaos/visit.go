package chaos

import (
	"cmp"

	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
)

// A site is what the engine knows about a fault point.
type site struct {
	host    *activity
	targets targets
	latest  int64               // when a message last passed it
	custom  []targets           // for each of Config.Custom, so that their number is not limited by kindBits
	callers map[uint64]*targets // for a change of a file: see [track.Tracker.Caller]
}

// targets are those before and after a point.
type targets struct {
	sides  [2]target
	caller uint64        // or 0
	custom *custom.Fault // the only kind that they have, or nil
}

// maxCallers limits the callers that a point tells apart.
const maxCallers = 64

// targetsOf returns those of a visit. One file may hold a log and a vote, so its changes have targets
// for each caller.
func (e *Engine) targetsOf(s *site, v *track.Visit) *targets {
	both := &s.targets
	if v.Op&point.Changes != 0 {
		caller := e.points.Caller()
		// Few appends reach the end of a page, and a disk error does lasting damage only to those. So
		// they count as another caller.
		allocates := v.Op == point.Write && !v.Call.Fits
		if !v.After && (allocates || v.Call.Straddles || v.Call.FillsPage) {
			caller++
		}
		if s.callers == nil {
			s.callers = map[uint64]*targets{}
		}
		if s.callers[caller] == nil && len(s.callers) < maxCallers {
			s.callers[caller] = &targets{caller: caller}
		}
		both = cmp.Or(s.callers[caller], both)
	}
	return both
}

// offerTargets offers a visit to the target on its side of the point.
func (e *Engine) offerTargets(both *targets, h Host, v *track.Visit, verdict *point.Verdict) {
	t := &both.sides[pick(v.After, 1, 0)]
	if t.visits == nil {
		e.beginTarget(t, v)
	}
	if seen := &t.seen[pick(v.Connection != nil, 0, 1)]; !*seen {
		*seen = true
		e.addKinds(t, both, h, v)
	}
	e.offerTarget(t, h, v, verdict)
}

// An activity is what the engine knows about the points of one host.
type activity struct {
	Host
	done     [2]point.Op // the operations that it has begun, and completed
	boot     int         // of its latest visit
	booted   int64       // when it made the first visit of that boot
	triggers []*trigger
	onDisk   func(point.Op, *point.Verdict) // is called before each write and fsync, or is nil
	onChange func(*point.Verdict)           // is called before each change of a file, or is nil
}

func (e *Engine) activityOf(h Host) *activity {
	a := e.activities[h]
	if a == nil {
		a = &activity{Host: h}
		e.activities[h] = a
	}
	return a
}

// host returns the host with a name, or nil.
func (e *Engine) host(name string) Host { return e.world.Host(name) }

// Visit is called when a host is at a fault point, and may inject a fault there.
func (e *Engine) Visit(v *track.Visit, verdict *point.Verdict) {
	if v.Err != 0 {
		e.diskFailed(v)
		return
	}
	s, side := e.sites.at(v.Index), pick(v.After, 1, 0)
	if s.host == nil {
		s.host = e.activityOf(e.host(v.Host))
		for _, c := range e.config.Custom {
			s.custom = append(s.custom, targets{custom: c})
		}
	}
	if s.host.boot != v.Boot {
		s.host.boot = v.Boot
		s.host.booted = e.sim.Now()
	}
	if s.host.done[side]&v.Op == 0 { // the workload may have begun to use another facility
		s.host.done[side] |= v.Op
		e.adaptMix()
	}
	if v.After && v.Op&point.Network != 0 {
		e.offerMessage(s, v)
	} else if !v.After && s.host.onDisk != nil {
		s.host.onDisk(v.Op, verdict)
	}
	if s.host.onChange != nil && !v.After && v.Op&point.Changes != 0 {
		s.host.onChange(verdict)
	}
	if v.Op == point.Send && !v.After {
		e.sim.Sending()
	}
	if len(e.steps) == 0 && len(e.casting.cues) > 0 {
		e.offerCue(v)
	}
	if len(e.steps) > 0 {
		e.offerStep(v, verdict)
	}
	e.offerTargets(e.targetsOf(s, v), s.host.Host, v, verdict)
	for i := range e.config.Custom {
		both := &s.custom[i]
		if v.Op&point.All != 0 || v.About == both.custom.Name {
			e.offerTargets(both, s.host.Host, v, verdict)
		}
	}
}

// diskFailed records a call that a faulty disk has failed as an effect of that fault.
func (e *Engine) diskFailed(v *track.Visit) {
	h := e.host(v.Host)
	for _, f := range e.active {
		if f.holds(h, disk) {
			f.site = v.Site
			f.acted(point.Action{Kind: point.Fail, Err: v.Err})
		}
	}
}
