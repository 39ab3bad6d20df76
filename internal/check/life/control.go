package life

import (
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
)

// Under Chaos, most processes with dependencies have an excuse. Whether it has needed that shows only in a control,
// which is a run of the same seed without faults.

// An Exit is a way in which a program fails.
type Exit struct {
	replica string
	status  int
	reason  string
}

func (p *Process) exit() Exit {
	reason := p.output.Line
	if p.End.Cause != Exited {
		reason = p.End.Text
	}
	return Exit{p.replica, p.End.Code, reason}
}

// Like reports whether two exits differ at most in names and values.
func (e Exit) Like(other Exit) bool {
	return e.replica == other.replica && e.status == other.status && cause.Alike(e.reason, other.reason)
}

// Exits are the exits of a run that a control is compared with, or those of the control.
type Exits struct {
	Excused    []Exit // by trouble other than a disk error
	Unprovoked []Exit // that nothing excuses
}

// Exits returns the exits of a run that is over.
func (s *Supervisor) Exits() (exits Exits) {
	for _, r := range s.reports {
		if r.needsControl {
			exits.Excused = append(exits.Excused, r.process.exit())
		}
	}
	for _, p := range s.unprovoked {
		if !p.expected {
			exits.Unprovoked = append(exits.Unprovoked, p.exit())
		}
	}
	return exits
}

// SilentExit returns why a finished process has failed, if no fault has provoked that and the seed goes on.
// Otherwise it returns "".
func (p *Process) SilentExit() string {
	if p.Verdict.Seed != Continues || !slices.Contains(p.service.sup.unprovoked, p) {
		return ""
	}
	if p.End.Cause != Exited {
		return p.End.Text
	}
	return Status(p.End.Code, p.End.Signal) + ": " + p.output.Reason
}

// Rejected notes that the test has ended the run with a failure. If it has examined the exit of a host
// that is still down, that was to report it.
func (s *Supervisor) Rejected() {
	for _, v := range s.services {
		v.process.expected = false
	}
}
