package life

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Fault is one of Chaos or of the test. The network reports its own faults, by their effect on the
// packets of each dependency, and the machines report pauses.
type Fault struct {
	Class sched.Class
	Hosts []string
	Slows bool        // it narrows the link of its host
	Lasts func() bool // reports whether it is still in effect; nil once it has ended

	seen time.Duration // when it was last in effect
}

// Fault notes that a fault begins.
func (s *Supervisor) Fault(f Fault) {
	f.seen = s.World.Elapsed()
	s.faults = append(s.faults, f)
}

// Observe notes which faults are still in effect. It is called before each boot and verdict, since the
// end of a scripted fault goes unreported.
func (s *Supervisor) Observe() {
	for i := range s.faults {
		f := &s.faults[i]
		switch {
		case f.Lasts == nil:
		case f.Lasts():
			f.seen = s.World.Elapsed()
		default:
			f.Lasts = nil
		}
	}
}

// hadFault reports whether a fault of a class has affected all of some hosts after the given time.
func (s *Supervisor) hadFault(since time.Duration, class sched.Class, hosts ...string) bool {
	return slices.ContainsFunc(s.faults, func(f Fault) bool { return f.Class == class && f.affects(since, hosts...) })
}

// affects leaves out a setting that the test has made at the given time, as a process was booting.
func (f Fault) affects(since time.Duration, hosts ...string) bool {
	isSpared := func(host string) bool { return !slices.Contains(f.Hosts, host) }
	return (f.Lasts != nil || f.seen > since) && !slices.ContainsFunc(hosts, isSpared)
}

// troubled reports whether something after the given time gives the service's process a reason to fail:
// its own disk or clock was faulty, it was paused, or one of its dependencies was unreachable or failing.
func (v *Service) troubled(since time.Duration) bool {
	search := troubleSearch{visited: []*Service{v}, since: since - recoveryTime}
	return search.troubled(v, since)
}

// A troubleSearch follows the dependencies of a process.
type troubleSearch struct {
	visited []*Service
	since   time.Duration // from when the trouble of another host counts
}

func (t *troubleSearch) troubled(v *Service, since time.Duration) bool {
	s := v.sup
	now := s.World.Elapsed()
	since = max(since, 0)
	wasPaused := v.machine.Pauses().Running(since, now) < now-since
	if wasPaused || s.hadFault(since, sched.ClassDisk, v.host) || s.hadFault(since, sched.ClassClock, v.host) {
		return true
	}
	for _, d := range v.machine.Stack().Dependencies() {
		// Hosts start in any order, so a refusal is no fault, and explains only an exit that follows it.
		wasRefused := d.Refused >= max(since, now-stableTime)
		slows := func(f Fault) bool { return f.Slows && (f.affects(since, v.host) || f.affects(since, d.Host)) }
		wasUnreachable := d.Hindered >= since || s.hadFault(since, sched.ClassConnection, v.host, d.Host) || slices.ContainsFunc(s.faults, slows)
		if wasRefused || wasUnreachable || t.failing(s.byHost[d.Host]) {
			return true
		}
	}
	return false
}

// failing reports whether a dependency, which is nil for a name server or a NAT, may have failed its clients.
func (t *troubleSearch) failing(v *Service) bool {
	if v == nil || slices.Contains(t.visited, v) {
		return false
	}
	t.visited = append(t.visited, v)
	p := v.process
	wasDown := p.End != nil || p.disrupted() || p.follows && p.servingSince() > t.since
	return wasDown || v.sup.hadFault(t.since, point.ClassCustom, v.host) || t.troubled(v, t.since)
}

// DiskFault notes that the process's disk is faulty at this moment.
func (p *Process) DiskFault(rots bool) {
	p.diskFailed, p.diskRotted = new(p.service.sup.World.Elapsed()), p.diskRotted || rots
}

// BadDisk reports whether a past fault of its disk still allows the process to stop. Rot does not
// expire, since the process may read the damaged data at any time.
func (p *Process) BadDisk() bool {
	v := p.service
	return p.diskRotted || p.diskFailed != nil && v.machine.Pauses().Running(*p.diskFailed, v.sup.World.Elapsed()) <= diskTime
}

// HadBadDisk reports whether the process's disk has ever been faulty.
func (p *Process) HadBadDisk() bool { return p.diskFailed != nil }
