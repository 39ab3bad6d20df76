package life

import (
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
)

// Under Chaos, nearly every process has an excuse. Whether it has needed that shows only in a control,
// which is a run of the same seed without faults.

// An Exit is a way in which a program fails.
type Exit struct {
	replica string
	words   cause.Symptom // of its last output

	Status    int
	LastWords string // see [cause.LastWords]
}

func (p *Process) exit() Exit {
	return Exit{p.replica, cause.Symptom{Wording: cause.Gist(p.output.Line)}, p.End.Code, p.output.Words}
}

// Like reports whether two exits differ at most in names and numbers.
func (e Exit) Like(other Exit) bool {
	return e.replica == other.replica && e.Status == other.Status && e.words.Like(other.words)
}

// Excuses change which exits a fault excuses, after a control has shown more.
type Excuses struct {
	Lenient     bool   // excuses do not expire for the processes that a fault has disconnected
	Inexcusable []Exit // that a control has had
}

// Exits are the exits of a run that a control is compared with, or those of the control.
type Exits struct {
	Excused    []Exit // that would have failed the seed in a healthy world
	Unprovoked []Exit // that nothing excuses

	// Doubtful names the hosts whose exits fail the seed although the fault may have caused them. A
	// program can learn only hours later that it has lost a connection.
	Doubtful []string

	// FailedLate names those that have failed at an age at which an excuse could have expired.
	FailedLate []string
}

// Exits returns the exits of a run that is over.
func (s *Supervisor) Exits() Exits {
	exits := Exits{Unprovoked: s.unprovoked(), FailedLate: s.failedLate}
	for _, r := range s.reports {
		if r.excused {
			exits.Excused = append(exits.Excused, r.process.exit())
		}
		if r.expired && r.process.disconnected {
			exits.Doubtful = append(exits.Doubtful, r.Host)
		}
	}
	return exits
}

// noteUnexposed is called when the process ends.
func (p *Process) noteUnexposed(e Ending, c Circumstances) {
	failed := e.ByItself() && e.Failed() && c.Asked == Nothing
	if !failed || p.Exposure != Healthy || c.Late {
		return
	}
	s := p.service.sup
	s.unexposed = append(s.unexposed, p)
	for _, other := range s.services {
		if c.Exposure == Recovery && p.precedes(other) {
			p.awaited = append(p.awaited, other)
		}
	}
}

// unprovoked returns the exits of a control that nothing excuses. A process cannot have been waiting for
// a host that has never listened.
func (s *Supervisor) unprovoked() (exits []Exit) {
	isServer := func(v *Service) bool { return v.server || v.listened() }
	for _, p := range s.unexposed {
		if !p.expected && !slices.ContainsFunc(p.awaited, isServer) {
			exits = append(exits, p.exit())
		}
	}
	return exits
}

// Rejected notes that the test has ended the run with a failure. If it has examined the exit of a host
// that is still down, that was to report it.
func (s *Supervisor) Rejected() {
	for _, v := range s.services {
		v.process.expected = false
	}
}
