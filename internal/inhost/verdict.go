//go:build dstsim

package inhost

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/inhost/stage"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/sched"
)

// A seedState is what is known about the tests of the running seed.
type seedState struct {
	caseLog
	run          trial.Running
	stage        *stage.Stage
	runs         int            // of the test binary
	panic        *event.Failure // that ended the process
	exit         *exitCall      // likewise
	crash        *event.Failure // that ended an ordinary executable
	ordinary     *ordinaryRun   // or nil
	escape       *event.Failure // the call of C that has stopped the run
	refusal      string         // why the tests cannot call C, or ""
	clock        wallClock
	faults       faultRun
	recording    recording
	service      *event.Failure // of the program of -with whose end has ended the process
	writes       lastWrites
	leaks        []event.Failure
	leaksChecked bool
	unset        []string // see wire.Facts
	longStalls   bool     // likewise
	initExit     string   // likewise
	countsAllocs bool     // likewise
	concluded    bool
}

// lengthenStalls gives some seeds longer stalls, unless the user has chosen a bound. The first seeds,
// which may be all that a slow test gets, are ordinary.
func (s *seedState) lengthenStalls() {
	const every = 4
	if w := sched.Current(); !request.Stalls.Set && w.Seed()%every == 0 {
		s.longStalls = w.LengthenStalls(wire.LongStall)
	}
}

func (s *seedState) wrote(host string, line []byte) {
	if host == hostName {
		s.writes.add(sched.CurrentGoroutine(), sched.Current().Elapsed(), line)
	}
}

func (s *seedState) exiting(host string, code int) {
	if host == hostName {
		s.exit = &exitCall{code, sched.CurrentGoroutine(), callers()}
	}
}

// conclude fails or skips the seed, according to the host's output and exit status.
func (s *seedState) conclude(t *testing.T, output string, exit error) {
	if s.concluded = true; s.ordinary != nil {
		s.ordinaryEnded(output, exit)
	}
	if s.runs == 0 && s.service == nil {
		s.initExit = cmp.Or(exit, errors.New("exit status 0")).Error() + "\n" + lastLines(output)
	}
	if exit != nil || !s.allEnded { // TestMain may forgive failures
		s.explain(request.Module)
		s.notePrintedPanic(output)
	}
	if f := s.processFailure(output, exit); f != nil {
		var former *event.Failure
		if s.exit != nil {
			f, former = s.exit.explain(*f, s.writes.of(s.exit.goroutine), request.Module)
		}
		s.blame(*f, cmp.Or(f.Displaced, former), request.Test)
	}
	if f := s.first(request.Focus); f != nil {
		s.run.Fatal(*f)
	}
	if c := s.byName[request.Focus]; request.Focus != "" {
		if c == nil || !c.Passed {
			t.Skip()
		}
	} else if hunting() && s.skipped(strings.Contains(request.Pattern, "/")) {
		t.Skip()
	}
}

// notePrintedPanic makes a panic in the output, such as that of a child process, the reason for
// which a test failed. In a suite it may belong to any subtest, so there only baselines use it.
func (s *seedState) notePrintedPanic(output string) {
	if len(s.failures) == 0 || s.panic != nil || s.crash != nil {
		return
	}
	if f, c := printedPanic(output), s.failures[0]; f != nil && len(s.cases) == 1 {
		c.Failure = f
	} else if f != nil {
		c.Former = f
	}
}

// processFailure returns why the process failed, unless the failures of its tests explain that.
func (s *seedState) processFailure(output string, exit error) *event.Failure {
	switch {
	case s.service != nil:
		return s.service
	case s.crash != nil:
		return s.crash
	case s.panic != nil && hunting():
		return new(panicFailure(s.panic.Message, s.panic.Detail, s.panic.Place))
	case s.runs == 0 && s.panic == nil && printedPanic(output) == nil:
		return new(exited(fmt.Sprintf("the process exited during initialization; last output: %q", text.LastLines(output, 1))))
	case exit != nil && !hunting():
		return new(exited(exit.Error()))
	case s.allEnded && (s.first("") != nil || len(s.raced) > 0 || strings.Contains(output, "testing: race detected outside")):
		return nil
	case exit != nil:
		return new(exitReason(output, exit))
	case !s.allEnded && len(s.cases) > 0:
		return new(exited("the process exited with status 0 during a test"))
	}
	return nil
}

// finish sends the facts of a run whose world has ended.
func (s *seedState) finish(o *trial.Outcome) {
	if !s.concluded && len(o.Failures) > 0 { // the simulator stopped the run
		if f := &o.Failures[0]; s.escape != nil && f.Kind == event.Escape {
			s.escape.At = f.At
			*f = *s.escape
		}
		s.explain(request.Module)
		s.blame(o.Failures[0], nil, request.Test)
	}
	if s.panic != nil && slices.ContainsFunc(parseStack(s.panic.Detail), indexesDescriptorSet) {
		o.Gaps = append(o.Gaps, "host "+hostName+": select: descriptor numbers that fit an fd_set")
	}
	o.Clock = s.clock.describe()
	facts := wire.Facts{Races: s.races(o), Leaks: s.leaks, LeaksChecked: s.leaksChecked, Unset: s.unset, LongStalls: s.longStalls, InitExit: s.initExit, Notes: s.stage.Notes()}
	facts.Start, facts.Crossing = o.Clock.Start, o.Clock.Crossing != nil
	facts.CountsAllocs = s.countsAllocs
	facts.Connections = s.recording.finish()
	o.Opaque, facts.Ordinary = s.ordinary != nil, s.ordinary != nil
	callsC[o.Seed()] = facts.Ordinary
	if s.refusal != "" {
		facts.Unsupported = append(facts.Unsupported, s.refusal)
	}
	if request.Faults != nil && !facts.Ordinary {
		facts.Aftermath = s.faults.result()
		if dir, err := artifact.ReportDir(); err == nil {
			facts.Aftermath.Reports = dir
		}
	}
	for _, c := range s.cases {
		c.Passed = c.Passed && c.Failure == nil
		facts.Cases = append(facts.Cases, c.Case)
	}
	send(wire.Line{Facts: &facts})
}

// races prints the reports of the race detector, adds them to the outcome and returns them.
func (s *seedState) races(o *trial.Outcome) (list []wire.Case) {
	log, err := os.ReadFile(fmt.Sprint(request.RaceLog, ".", os.Getpid()))
	if err != nil { // the first report creates the file
		return nil
	}
	fmt.Fprintf(stdout, "%s", log)
	o.Runaway = true // ends the sweep: the detector reports a race only once in a process
	for i, f := range parseRaces(string(log), request.Module) {
		c := wire.Case{Name: request.Test, Failure: &f}
		if i < len(s.raced) {
			c.Name = s.raced[i]
		}
		o.Fail(f)
		list = append(list, c)
	}
	return list
}

// indexesDescriptorSet reports whether a frame is in a method of an fd_set. Simulated descriptors are beyond its
// end, so it panics before any system call could report that.
func indexesDescriptorSet(f event.Frame) bool {
	return strings.HasPrefix(f.Function, "golang.org/x/sys/unix.(*FdSet).")
}
