package life

import (
	"slices"
	"time"
)

const (
	// excuseTime is how long a process may take to give up after its last trouble. TCP alone retries
	// for a quarter of an hour, and the process may add retries of its own.
	excuseTime = 30 * time.Minute

	watchInterval = time.Minute // the precision of excuseTime
)

// Watch notes that the world stays as it is until the given time. The end of a scripted fault goes
// unreported, and so does a hiccup, so the supervisor has to look for them as time passes.
func (s *Supervisor) Watch(until time.Duration) {
	if until < s.watched+watchInterval {
		return
	}
	s.watched = until
	disrupted := func(v *Service) bool { return v.process.disrupted() }
	faulty := s.World.Faulty() || slices.ContainsFunc(s.troubled, disrupted)
	for _, v := range s.services {
		p := v.process
		if p.End != nil {
			continue
		}
		p.observeHiccups()
		if faulty && p.Exposure >= Fault {
			p.exposedAt = until
		}
	}
}

// Stumble notes that the process uses a broken connection, which was opened at the given time.
func (p *Process) Stumble(opened time.Duration) {
	p.disconnected = p.disconnected || p.Exposure >= Fault && opened <= p.exposedAt
}

// expired reports whether the process's exposure is too old to excuse an exit.
func (p *Process) expired() bool {
	s := p.service.sup
	if p.Exposure == Healthy || s.Lenient && p.disconnected {
		return false
	}
	return s.World.Elapsed()-p.exposedAt > excuseTime
}

// blamesOldRot reports whether the process has failed, and only rot of long ago excuses that. The
// damage lasts, so this excuse cannot expire.
func (p *Process) blamesOldRot(c Circumstances) bool {
	failed := p.End.ByItself() && p.End.Failed() && c.Asked == Nothing
	return failed && p.diskRotted && p.service.sup.World.Elapsed()-*p.diskFailed > excuseTime
}
