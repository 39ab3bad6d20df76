package sweep

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// A Finding is the result of a diagnosis. It is recorded before that begins, so that one which ends
// the process is not repeated.
type Finding struct {
	Run
	Failure event.Cause  // of the run
	Faults  point.Family // likewise

	Cause     *report.Cause `json:",omitempty"` // nil unless minimization has found it
	Size      int           `json:",omitempty"` // the faults of Chaos in the minimized run
	Decisions int           `json:",omitempty"` // of any kind in that run
	Follows   []event.Cause `json:",omitempty"` // the ignored failures that the minimized run still has
}

// explains reports whether a seed can have the finding's cause. A cause with a line has one message.
func (f *Finding) explains(m member) bool {
	return m.faults.Covers(f.Cause.Faults.Families()) && (f.Cause.Line == "" || wordsOf(f.Failure) == m.words)
}

// matches reports whether a seed has the very faults of the finding's cause, and not only similar ones.
func (f *Finding) matches(m member) bool { return f.Cause.Faults.Families()&^m.faults == 0 }

// admits reports whether a seed has the faults that the finding's cause is known to require.
func (f *Finding) admits(m member) bool {
	return f.Cause.Unproven || m.faults.Covers(f.Cause.Faults.Families())
}

// AddFinding records a finding, in place of an earlier one for the same run and failure.
func (s *Sweep) AddFinding(f Finding) { s.add(entry{Finding: &f}) }

func (s *Sweep) applyFinding(f *Finding) {
	s.findings = slices.DeleteFunc(s.findings, func(old *Finding) bool { return old.Run == f.Run && old.Failure == f.Failure })
	s.findings = append(s.findings, f)
}

// findingsByGroup returns the findings under the names of their groups.
func (s *Sweep) findingsByGroup() map[event.Cause][]*Finding {
	all := map[event.Cause][]*Finding{}
	for _, f := range s.findings {
		name := s.nameOf(f.Failure)
		all[name] = append(all[name], f)
	}
	return all
}

// HasCause reports whether a diagnosis has found a cause for about the message of a failure.
func (s *Sweep) HasCause(c event.Cause) bool {
	return slices.ContainsFunc(s.findingsByGroup()[s.nameOf(c)], func(f *Finding) bool { return f.Cause != nil })
}

// FaultFree returns the value of [trial.Mode.Ignore] for the failures that are known to need no fault,
// apart from those that could be taken for a given one.
func (s *Sweep) FaultFree(except *event.Failure) string {
	var failures []event.Failure
	for _, f := range s.findings {
		if f.Cause == nil || len(f.Cause.Faults) > 0 || f.Failure.Key == except.Cause().Key {
			continue
		}
		for _, message := range s.groupOf(f.Failure).texts {
			if event.Gist(message) != event.Gist(except.Message) {
				failures = append(failures, event.Failure{Message: message})
			}
		}
	}
	return Ignoring(failures)
}

// findingFor returns the first of some findings that fits a seed best, or nil if it has the faults of none.
func findingFor(m member, findings []*Finding) *Finding {
	criteria := []func(*Finding) bool{
		func(f *Finding) bool { return f.Run == Run{Seed: m.seed} },
		func(f *Finding) bool { return f.explains(m) && f.matches(m) },
		func(f *Finding) bool { return f.explains(m) },
		func(f *Finding) bool { return f.admits(m) },
	}
	for _, fits := range criteria {
		if i := slices.IndexFunc(findings, fits); i >= 0 {
			return findings[i]
		}
	}
	return nil
}

// withError returns a finding whose cause has a line, ends in an error, and requires only some of the
// given faults. It returns nil if there is none.
func (s *Sweep) withError(lastError string, faults point.Family) *Finding {
	for _, f := range s.findings {
		specific := f.Cause != nil && f.Cause.Line != "" && f.Cause.Error != ""
		if specific && f.Cause.Error == lastError && faults.Covers(f.Cause.Faults.Families()) {
			return f
		}
	}
	return nil
}
