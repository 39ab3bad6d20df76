package sweep

import (
	"bytes"
	"runtime/debug"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// A mark is a byte after the recorded State that stands for a common change of it. Encoding and
// writing the State twice for each seed would take 5% of the time of a short one. Marks are white
// space for JSON, and are stored through a mapping of the file.
type mark byte

const (
	seedStarted mark = '\t' // the next seed is running
	seedPassed  mark = '\r' // the next seed is plain, and has the effort of the one before
)

const minMarks = 256 // that fit after a State

// An effort is what the test's own code has done in a seed. Often it is the same in each.
type effort struct {
	Work   trial.Work
	Faults point.Family
}

// isPlain reports whether r adds only a pass and its effort to a State.
func (r *Result) isPlain() bool {
	isBare := len(r.Probes)+len(r.Notices) == 0 && r.Faults.Total == 0
	return r.Run.Verdict == report.Passed && !r.Run.Saved && !r.Run.CutShort && isBare
}

// applyMarks applies the marks of a line to its State.
func (s *Sweep) applyMarks(line []byte) {
	for _, m := range line[bytes.LastIndexByte(line, '}')+1:] {
		switch mark(m) {
		case seedStarted:
			seed, _ := s.Seeds.At(s.Done)
			s.Phase, s.Current = Running, report.Run{Seed: seed}
		case seedPassed:
			s.Phase = Idle
			s.Done++
			s.Count.Add(report.Passed)
			s.Count.Work.Add(s.Latest.Work)
			s.Count.Passing.Add(trial.Faults{})
			s.Count.AddPassed(s.Latest.Faults, 1)
		}
	}
}

// enterByMark is like [Sweep.Enter] for a change that m stands for. Done is the number of seeds that
// were done before it.
func (s *Sweep) enterByMark(p Phase, m mark, done uint64) {
	if done == s.recordedDone && s.record.mark(m, &s.slot) {
		s.Phase, s.recordedDone = p, s.Done
	} else {
		s.Enter(p)
	}
}

// mark adds a mark to the line in a slot, and reports whether it could.
func (r *record) mark(m mark, s *slot) (ok bool) {
	if r == nil || s.used == s.size || s.at+int64(s.size) > int64(len(r.mapped)) {
		return false
	}
	// The store faults if there is no memory for the page.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { _ = recover() }()
	r.mapped[s.at+int64(s.used)] = byte(m)
	s.used++
	return true
}
