// Package witness connects the oracles of package oracle with the world in which they were created.
// It keeps that package free of the simulator's machinery, since oracles also work outside of simulations.
package witness

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/sched"
)

// A World is a simulation as an oracle sees it.
type World interface {
	Witnessed() *Log
	Failf(format string, args ...any) // is called outside kernel context
}

// Current returns the world of the calling goroutine, or nil.
func Current() World {
	sw := sched.Current()
	if sw == nil {
		return nil
	}
	w, _ := sw.Owner.(World) // a test of package sched has none
	return w
}

// A Log holds the oracles of a run, and the faults so far that may excuse a loss. It is used in kernel
// context, or after the run.
type Log struct {
	Oracles     []Oracle
	Crashes     []Crash
	PowerLosses []Crash // without their Pauses
}

// An Oracle is one of package oracle that was created in a world.
type Oracle struct {
	Stack     []uintptr         // of its creation
	MayRepeat func() bool       // reports whether mere waiting may violate it; may be nil
	Hosts     func() []string   // returns the hosts that a checked oracle relies on; may be nil
	Conclude  func() Conclusion // is called outside of the world, when the run is over

	// Violations returns the error of the last check, and then those that it took precedence over.
	// It is called like Conclude, and may be nil.
	Violations func() []error
}

// A Conclusion is the state of an oracle at the end of a run.
type Conclusion struct {
	Checked   bool  // the test has called Check or Compare
	Informed  bool  // such a call had a result or an effect to judge
	Returned  error // the violation that the last such call has returned
	Violation error // that arose after the last call, and that nothing can undo
	Undecided bool  // the search for a violation gave up
	Compared  int   // the operations that it has recorded and checked
}

// A Mention is an ID or a value that a violation is about.
type Mention struct {
	Text     string
	From, To time.Duration // of the operations that had it
	Missing  bool          // the violation is that it has been lost
}

// Mentions is the target with which [errors.As] takes them from a violation, in the order of their
// last operations.
type Mentions []Mention

func (m Mentions) Error() string { return fmt.Sprint([]Mention(m)) }

// A Crash is the abrupt end of a host's process, at a time since the world began.
type Crash struct {
	Host   string
	At     time.Duration
	Pauses Pauses // of the process
}

// Pauses are the times at which a process was paused and resumed, in turn.
type Pauses []time.Duration

// Set records whether the process is paused from now on.
func (p *Pauses) Set(now time.Duration, paused bool) {
	if paused == (len(*p)%2 == 0) {
		*p = append(*p, now)
	}
}

// Running returns for how long the process could run between from and now.
func (p Pauses) Running(from, now time.Duration) time.Duration {
	running := now - from
	for i := 0; i < len(p); i += 2 {
		resumed := now
		if i+1 < len(p) {
			resumed = p[i+1]
		}
		running -= max(0, resumed-max(p[i], from))
	}
	return running
}
