package life

import (
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
)

// A progress says how far a service has come back after Chaos.
type progress uint8

// The stages of progress.
const (
	back    progress = iota // it has stayed up, or is not meant to run
	pending                 // it is restarting, or has not stayed up yet
	missing                 // waiting longer is unlikely to help
)

// progress returns how far the service has come back.
func (v *Service) progress() progress {
	p := v.process
	switch {
	case p.main == NoMain || v.job || p.disrupted() && !p.Restarting():
		return back
	case p.Restarting():
		return pending
	case p.End != nil && p.End.Failed() && !p.Done() && p.Verdict.Seed == Continues:
		return missing
	case p.End != nil:
		return back
	case v.silent() && p.age() >= listenTime:
		return missing
	case p.main == Function && !v.unstable && (!p.recovering || p.uptime() >= functionTime), p.stayedUp(v.sup.healed):
		return back
	}
	return pending
}

// Pending reports whether Faults.Wait has to wait for a host.
func (s *Supervisor) Pending() bool {
	return slices.ContainsFunc(s.services, func(v *Service) bool { return v.progress() == pending })
}

// Missing returns a notice for each host that has not come back.
func (s *Supervisor) Missing() (notices []notice.Notice) {
	for _, v := range s.services {
		switch {
		case v.progress() == back:
		case v.onBadDisk:
			notices = append(notices, notice.ExitOnBadDisk.With(notice.Host(v.host)))
		default:
			notices = append(notices, notice.NotBack.With(notice.Host(v.host)))
		}
	}
	return notices
}
