package life

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
)

// Under Chaos, nearly every process has an excuse. Whether it has needed that shows only in a control,
// which is a run of the same seed without faults.

// An Exit is a way in which a program fails.
type Exit struct {
	replica string
	status  int
	words   event.Cause // of its last output
}

func (p *Process) exit() Exit {
	return Exit{p.replica, p.End.Code, event.Cause{Wording: event.Gist(p.output.Line)}}
}

// Like reports whether two exits differ at most in names and numbers.
func (e Exit) Like(other Exit) bool {
	return e.replica == other.replica && e.status == other.status && e.words.Like(other.words)
}

// Excused returns the exits that would have failed the seed in a healthy world.
func (s *Supervisor) Excused() (exits []Exit) {
	for _, r := range s.reports {
		if r.excused {
			exits = append(exits, r.process.exit())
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

// Unprovoked returns the exits of a control that nothing excuses. A process cannot have been waiting for
// a host that has never listened.
func (s *Supervisor) Unprovoked() (exits []Exit) {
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
