package life

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// pending reports whether the service is restarting, or has not stayed up yet.
func (v *Service) pending() bool {
	p := v.process
	switch {
	case p.main == NoMain || v.job || v.givenUp:
		return false
	case p.Restarting():
		return true
	case p.End != nil || p.disrupted():
		return false
	case v.silent():
		return true
	case p.main == Function && !v.unstable:
		return p.recovering && p.uptime() < functionTime
	}
	return !p.stayedUp(v.sup.healed)
}

// inTrouble reports whether the service has failed or is silent, and has not come back since.
func (v *Service) inTrouble() bool {
	p := v.process
	wasExcused := v.excused != nil && !v.excused.expected
	isBack := !p.Restarting() && p.stayedUp(0)
	hasFailed := wasExcused && !isBack
	isSilent := p.End == nil && v.silent()
	return v.pending() && (hasFailed || isSilent)
}

// reach returns the service and all that it depends on, also through other hosts.
func (v *Service) reach() []*Service {
	reached := []*Service{v}
	for i := 0; i < len(reached); i++ {
		for _, other := range reached[i].needs() {
			if !slices.Contains(reached, other) {
				reached = append(reached, other)
			}
		}
	}
	return reached
}

// hindered reports whether the service cannot be expected to come back, since the test or a fault keeps it
// or one of its dependencies from working.
func (v *Service) hindered() bool {
	reached := v.reach()
	mayNeedNetwork := len(reached) > 1 || v.process.End != nil
	return mayNeedNetwork && v.sup.World.Faulty() || slices.ContainsFunc(reached, (*Service).isBroken)
}

func (v *Service) isBroken() bool {
	p := v.process
	staysDown := p.End != nil && !p.Restarting() && (p.outage || p.End.Failed())
	isPaused := p.End == nil && p.disrupted()
	hasBadDisk := v.OnBadDisk() || v.sup.hadFault(v.sup.World.Elapsed(), sched.ClassDisk, v.host)
	return staysDown || isPaused || hasBadDisk || v.givenUp
}

// OnBadDisk reports whether the service is not back from an ending that a fault of its disk has excused,
// and that fault lasts.
func (v *Service) OnBadDisk() bool {
	return v.excused != nil && v.excused.onBadDisk && v.inTrouble() && v.sup.World.Damaged(v.host)
}

// Pending reports whether a host has yet to come back and stay up.
func (s *Supervisor) Pending() bool {
	s.Observe()
	return slices.ContainsFunc(s.services, func(v *Service) bool {
		waitsInVain := v.silent() && v.process.age() >= recoveryTime && v.hindered()
		return v.pending() && !waitsInVain
	})
}

// Missing reports whether a host that must come back has yet to do so.
func (s *Supervisor) Missing() bool { return len(s.missing()) > 0 }

// Excusing reports whether a host has yet to come back from an excused ending.
func (s *Supervisor) Excusing() bool {
	return slices.ContainsFunc(s.services, func(v *Service) bool { return v.excused != nil && v.inTrouble() })
}

func (s *Supervisor) missing() (list []*Service) {
	s.Observe()
	for _, v := range s.services {
		if v.inTrouble() && !v.hindered() {
			list = append(list, v)
		}
	}
	return list
}

// GiveUp returns a failure for each host that has not come back, unless that follows from another one.
func (s *Supervisor) GiveUp() (failures []event.Failure) {
	missing := s.missing()
	for _, v := range missing {
		isCause := func(other *Service) bool {
			return slices.Contains(missing, other) && !slices.Contains(other.reach(), v)
		}
		if !slices.ContainsFunc(v.reach(), isCause) {
			failures = append(failures, v.absence())
		}
	}
	for _, v := range missing {
		v.givenUp = true
	}
	return failures
}

// absence returns the failure of a service that has not come back.
func (v *Service) absence() event.Failure {
	p := v.process
	isStuck := p.End == nil && p.age() >= Patience/2
	if v.excused == nil || isStuck {
		return event.Failure{
			Kind: event.TimedOut, Host: v.host, Name: "never listens again",
			Message: fmt.Sprintf("host %s has restarted, and never listens again", v.host),
		}
	}
	r := v.excused.report
	f := r.failure()
	f.Detail = r.history() + "A fault has excused that, but the host has not come back.\n" + f.Detail
	return f
}
