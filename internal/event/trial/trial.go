// Package trial defines one run of a test under one seed: how it is requested, and its outcome.
// Package dst implements the [Simulation]; sweeps and diagnosis use it through these types alone.
package trial

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/sched"
)

// A Simulation can be run under any seed.
type Simulation interface {
	Run(seed uint64, how Request) *Outcome
}

// A Request says how to run a seed. The zero Request is a plain run.
type Request struct {
	Input
	Record
	Hooks

	// Deal, if set, is called before each world of a run that records its inputs, and returns their dealer.
	Deal func() draw.Dealer

	Calls *calls.Setup // for a generated workload, or nil

	// Memory, if not 0, is all that the process can spare for the run. It may lower the test's limit.
	Memory int64
}

// A Record says what to record or show of a run. None of it changes the run.
type Record struct {
	Live      bool // print the log as it is written
	Trace     bool // record steps
	Decisions bool // record random decisions
	Inputs    bool // record the test's draws
	Events    bool // record events
	Packets   bool // capture packets
	Points    bool // tally fault points, with their source lines, and errors
	History   bool // record the visits of fault points, and the effects of faults

	NoDecisions bool // do not record random decisions, even if the run follows a plan

	Statements bool           // the visits of fault points have the text of SQL statements
	Accesses   *event.Window  // with Events: record the accesses in it
	Attempt    event.Attempt  // with Events: record the goroutines during it
	Stop       *time.Duration // the virtual time of a breakpoint
}

// Hooks connect a run to its caller, so they cannot be sent to another process. Each is optional.
type Hooks struct {
	// Draws is called before each world of the run, and returns the observer of its draws.
	Draws func() sched.DrawObserver

	// Known reports whether the test sets a failure aside. During the run it is called in kernel context.
	Known func(*event.Failure) bool

	// Listed reports whether earlier seeds of the sweep have had a failure. It is called in kernel context.
	Listed func(*event.Failure) bool

	// Reports says whether a failure of the run will get a report. It is called outside of the world.
	Reports func(*event.Failure) bool

	// Reseed is called first, and returns the seed to run in place of the sweep's.
	Reseed func(seed uint64) uint64

	// Starting is called before the body, outside of the world.
	Starting func(Running)

	// Panicked is called in kernel context when a host's main process panics, even if the test allows
	// that. The message is worded as by the Go runtime, and Detail is the runtime's traceback.
	Panicked func(event.Failure)

	// Recovered is called in kernel context for each runtime error that a host has recovered from
	// without meaning to, in place of failing the seed. Other recovered panics then pass.
	Recovered func(event.Failure)

	// Loading is called outside of the world, around the loading of a directory of Host.CacheDir.
	Loading func(load func())

	// Wrote is called in kernel context with each line of a host's output, which it must not keep.
	Wrote func(host string, line []byte)

	// Exiting is called in kernel context, on the goroutine with which a host's main process calls os.Exit.
	Exiting func(host string, code int)

	// CalledC is called outside of the world if a call of C has stopped the run. It reports whether
	// the run starts again.
	CalledC func(seed uint64, stack string) (again bool)

	// LacksCgo is called outside of the world if a run has failed because cgo is disabled.
	LacksCgo func()

	// Visited is called in kernel context at each fault point, from the start of the run.
	Visited func(*track.Visit, *point.Verdict)

	// Finished is called outside of the world, however the run ended.
	Finished func(*Outcome)

	// Vary is called after each attempt at a seed that did not fail, counted from 0. If it
	// returns a value for Mode.Start, the seed runs again with that. The last run decides.
	Vary func(o *Outcome, attempts int) (start time.Duration, again bool)
}

// Running is a run in progress. Its methods are called by goroutines of its world.
type Running interface {
	// Request returns how the run was requested.
	Request() Request

	// Fatal fails the run with f and ends it, as World.Fatalf does.
	Fatal(f event.Failure)

	// IsKnown is like [Outcome.IsKnown].
	IsKnown(f event.Failure) bool

	// Failing records the blocked goroutines at the moment of a failure that is reported through
	// package testing, and so reaches the outcome only later. It returns the grade of that failure.
	Failing() event.Grade
}

// An Outcome is everything that is known about a finished run.
type Outcome struct {
	*sched.World // its seed, steps, fingerprint, trace and decisions
	Witnessed    witness.Log

	Journal  journal.Journal
	Events   *event.Run  // if requested
	Inputs   []draw.Draw // likewise
	Calls    calls.Log   // of a generated workload
	Failures []event.Failure
	Omitted  int            // failures beyond maxFailures
	messages cause.Messages // of Failures, once they have reached that number
	Gaps     []string       // what hosts needed that is not simulated
	Notices  notice.List
	Notes    []string           // for the report of a failure
	Binaries installed.Manifest // the real files that hosts ran
	Hosts    fmt.Stringer       // a line for each host, with its final state
	Clock    *WallClock         // or nil
	Opaque   bool               // the tests ran in an ordinary executable, whose goroutines and draws are not seen
	Probes   []Reached
	Points   []point.Tally   // if requested
	Errors   *errlog.Set     // likewise
	History  *track.History  // if requested
	Visits   []time.Duration // see Input.Paste
	Taken    *point.Scenario // the steps that Input.Scenario had before the failure, or nil
	CPU      time.Duration   // that a rerun has taken
	Faults   Faults
	Work     Work
	Noticed  int // how often a mutation made a difference

	BlockedAtFailure []sched.Wait // if the first failure is a timeout

	// While the run lasts, the failures that Knows accepts or Focus excludes go to SetAside instead of Failures.
	Knows    func(*event.Failure) bool // see Hooks.Known
	Focus    Focus
	SetAside []event.Failure
	obstacle *event.Failure // the last one that Focus has excluded, if it has ended the run or a process

	// SilentExit says why a process has failed without a fault, if that does not fail the run. It is about the first.
	SilentExit string

	// Ignored holds the violations that oracles have returned to the test. They become failures unless
	// the test has reported an error through testing.T, which only the harness sees.
	Ignored []event.Failure

	Facts
	Packets  bytes.Buffer
	Optional bool // Mode.Thorough has decided on a part of a ready-made check

	HasPlannedInput bool // the test has made one of the draws that the plan replaces

	MemoryLimit int64 // that the run has exceeded, or 0

	Abandoned bool // at Input.Timeout or Input.Horizon, or at the sweep's deadline
	Unsettled bool // that has happened to a control run, so the result may be an artifact
	Forced    bool // Host.Boot killed a process that Input.Change was to spare
	Returned  bool // the body returned
	Skipped   bool // by t.Skip
	Expected  bool // the first failure matches ExpectFailure, or all are known
	Known     bool // all failures match KnownFailure or -dst.known
}

const (
	// maxFailures bounds the failures that are kept. Later ones are often consequences of the first.
	maxFailures = 20
	// maxFurtherCauses bounds those that are kept in addition, because they are like none of the others.
	maxFurtherCauses = 20
)

// Fail records a failure at the current time. During the run it is called in kernel context.
func (o *Outcome) Fail(f event.Failure) {
	f.At = o.Elapsed()
	o.FailAt(f)
}

// NoteFault records that a fault begins. It is called in kernel context.
func (o *Outcome) NoteFault() { o.FirstFault = cmp.Or(o.FirstFault, max(o.Elapsed(), 1)) }

// Diverged records that another run of the seed differed. The note is added to the message.
func (o *Outcome) Diverged(difference error, note string) {
	message, detail, _ := strings.Cut(difference.Error(), "\n")
	o.Fail(event.Failure{Kind: event.Divergence, Message: message + note, Detail: strings.TrimPrefix(detail, "\n")})
}

// FailAt records a failure at f.At, after those that are recorded already.
func (o *Outcome) FailAt(f event.Failure) { o.Insert(len(o.Failures), f) }

// Insert records a failure at f.At, and at an index of Failures.
func (o *Outcome) Insert(index int, f event.Failure) {
	f = o.withExit(f)
	if o.IsKnown(f) {
		if len(o.SetAside) < maxFailures {
			o.SetAside = append(o.SetAside, f)
		}
		return
	}
	if len(o.Failures) >= maxFailures && !o.addCause(f) {
		o.Omitted++
		return
	}
	o.Failures = slices.Insert(o.Failures, index, f)
	if o.Events != nil {
		i := len(o.Events.Events)
		for i > 0 && o.Events.Events[i-1].At > f.At {
			i--
		}
		o.Events.Events = slices.Insert(o.Events.Events, i, &event.Event{Kind: event.Check, At: f.At, Text: f.Message, Line: f.Place.String()})
	}
}

// Note adds a line to the report of a failure, unless it has that line.
func (o *Outcome) Note(line string) {
	if !slices.Contains(o.Notes, line) {
		o.Notes = append(o.Notes, line)
	}
}

// addCause reports whether f, which is beyond maxFailures, is kept for its cause.
func (o *Outcome) addCause(f event.Failure) bool {
	if len(o.Failures) >= maxFailures+maxFurtherCauses {
		return false
	}
	if o.messages.Examples == nil {
		for _, old := range o.Failures {
			o.messages.Add(cause.ExampleOf(&old))
		}
	}
	return o.messages.Add(cause.ExampleOf(&f))
}

// IsKnown reports whether f is to be set aside. During the run it is called in kernel context.
func (o *Outcome) IsKnown(f event.Failure) bool {
	return o.IsAccepted(f) || o.Focus.Excludes(new(o.withExit(f)))
}

// withExit returns f with the exit that may have caused it.
func (o *Outcome) withExit(f event.Failure) event.Failure {
	if o.SilentExit != "" && cause.ShowsOutage(&f) {
		f.AfterExit = o.SilentExit
	}
	return f
}

// IsAccepted reports whether the test itself sets f aside.
func (o *Outcome) IsAccepted(f event.Failure) bool {
	endsSweep := o.Runaway && !o.Livelock
	return o.Knows != nil && f.Kind != event.ToolError && !endsSweep && o.Knows(new(o.withExit(f)))
}

// EndKnown stops setting failures aside. If the run has no others, they become its failures.
func (o *Outcome) EndKnown() {
	o.Known = len(o.Failures) == 0 && len(o.SetAside) > 0
	endsRun := o.CutShort()
	for _, f := range o.SetAside {
		if (endsRun || f.EndsProcess()) && !o.IsAccepted(f) {
			o.obstacle = &f
		}
	}
	o.Knows, o.Focus = nil, Focus{}
	if o.Known {
		for _, f := range o.SetAside {
			o.FailAt(f)
		}
		o.SetAside = nil
	}
}

// Failed reports whether the run has a failure that is not known.
func (o *Outcome) Failed() bool { return len(o.Failures) > 0 && !o.Known }

// Repeats reports whether reruns can be compared with the run's first failure. A data race is only
// reported once, and does not affect the failures before it. An escape that no host has made is a mistake in
// the test, or comes from the real process at a time that the seed does not decide.
func (o *Outcome) Repeats() bool {
	spoils := func(f event.Failure) bool {
		isFromOutside := f.Kind == event.Escape && f.Host == ""
		return isFromOutside || !f.Kind.Repeats() && f.Kind != event.Race
	}
	return o.Failures[0].Kind.Repeats() && !slices.ContainsFunc(o.Failures, spoils)
}

// RanAway reports whether a livelock, a spin or a resource limit has ended the run. Its reruns are
// slow, and those that real time ends stop at different steps.
func (o *Outcome) RanAway() bool {
	return o.Runaway || slices.ContainsFunc(o.Failures, func(f event.Failure) bool { return f.Kind == event.Runaway })
}

// CutShort reports whether a known failure ended the run before all of its checks were made.
func (o *Outcome) CutShort() bool { return o.Known && !o.Returned }

// A Summary is the part of an outcome that a search needs, small enough to send between processes.
// In the zero Summary the run has neither passed nor failed: it was skipped, cut short or lost.
type Summary struct {
	Passed    bool
	Symptom   cause.Symptom     // of the first failure
	Kind      event.FailureKind // likewise
	Message   string            // likewise; see [cause.Summary]
	At        time.Duration     // likewise
	Loop      []event.Frame     // likewise
	Spin      bool              // likewise
	Follows   bool              // that is a consequence of one that was set aside
	Hindered  bool              // it was itself set aside, but may have kept the run from showing its Focus
	Expected  bool
	Forced    bool
	Abandoned bool
	Hurried   bool          // see Facts
	WaitBegan time.Duration // likewise
	Waited    time.Duration // the longest wait of a run that has passed
	Steps     uint64
	CPU       time.Duration
	Taken     *point.Scenario
	Decisions []sched.Decision // up to the first failure, if recorded; may be omitted for a Future
}

// FailsLike reports whether a rerun has the failure of a target, and not merely as the consequence of another.
func (s *Summary) FailsLike(target *Summary) bool {
	isOwn := !s.Hindered && (!s.Follows || target.Follows)
	return isOwn && s.Expected == target.Expected && (s.Symptom.Same(target.Symptom) || s.SharesLoop(target))
}

// SharesLoop reports whether two runs are stuck in one loop. It is chance which of its lines they report.
func (s *Summary) SharesLoop(other *Summary) bool {
	if len(s.Loop) == 0 || len(other.Loop) == 0 {
		return s.Spin && other.Spin
	}
	return slices.Contains(s.Loop, other.Loop[0]) && slices.Contains(other.Loop, s.Loop[0])
}

// Summary summarizes the outcome.
func (o *Outcome) Summary() Summary {
	if o.Unsettled {
		return Summary{Steps: o.Steps(), CPU: o.CPU}
	}
	if f := o.obstacle; f != nil && !o.Failed() {
		return Summary{Symptom: cause.Of(f), Message: cause.Summary(f.Message), At: f.At, Hindered: true, Hurried: o.Hurried, Steps: o.Steps(), CPU: o.CPU}
	}
	if !o.Failed() {
		passed := !o.Skipped && !o.Abandoned && !o.CutShort()
		return Summary{Passed: passed, Abandoned: o.Abandoned, Waited: o.LongestWait, Steps: o.Steps(), CPU: o.CPU}
	}
	f := &o.Failures[0]
	causesIt := func(earlier event.Failure) bool { return earlier.At <= f.At && cause.IsConsequence(f, &earlier) }
	late := func(d sched.Decision) bool { return d.At > sched.Epoch+int64(f.At) }
	return Summary{
		Symptom: cause.Of(f), Kind: f.Kind, Message: cause.Summary(f.Message), At: f.At, Loop: f.Loop, Spin: f.IsSpin(),
		Follows:  slices.ContainsFunc(o.SetAside, causesIt),
		Expected: o.Expected, Forced: o.Forced, Steps: o.Steps(), CPU: o.CPU,
		Abandoned: o.Abandoned, Hurried: o.Hurried, WaitBegan: o.WaitBegan, Taken: o.Taken,
		Decisions: slices.DeleteFunc(slices.Clone(o.Decisions()), late),
	}
}

// A Rerunner runs one seed of a test again, without output and without affecting its verdict.
type Rerunner interface {
	// Run runs a request in this process.
	Run(Request) *Outcome
	// RunAll runs at most Width inputs at the same time.
	RunAll([]Input) []Summary
	// Width returns how many inputs can run at the same time now. It is at least 1.
	Width() int
}
