package event

import (
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/sched"
)

// A Goroutine is the state of a blocked goroutine.
type Goroutine struct {
	Reason string        // as in a stack dump of the Go runtime: "chan send"
	Since  time.Duration // when it last ran
	Stack  []Frame       // in the program
	Call   string        // the function of the standard library that the program called, such as an HTTP request
	Task   bool          // it runs a function passed to Host.Do or Host.Go
	Idle   bool          // it sleeps, accepts connections, or is in a call of package dst
	Usual  bool          // a goroutine was resting at the same place before the first fault, if events are recorded
	Socket *Socket       // that it is blocked on, if events are recorded; or nil
	Parent uint32        // the goroutine that started it, if that is alive and events are recorded
	Inlets []Inlet       // that it was the last to read from, if events are recorded
	Rhythm Rhythm        // of its place, if events are recorded
}

// A Rhythm describes the waits of a host's goroutines at one stack that ended, and after which the same
// goroutine came back to wait again. It is zero if none was seen.
type Rhythm struct {
	Longest time.Duration // of those waits
	Latest  time.Duration // when a goroutine last came back
}

// GoroutineOf converts the scheduler's view of a goroutine.
func GoroutineOf(w *sched.Wait, task bool) *Goroutine {
	g := &Goroutine{Reason: w.State, Since: time.Duration(w.Since - sched.Epoch), Task: task}
	g.Idle = w.State == "sleep" || w.State == "select (no cases)"
	for _, f := range w.Stack {
		if FrameOf(f).InProgram() {
			g.Stack = append(g.Stack, FrameOf(f))
		} else if len(g.Stack) == 0 {
			g.Idle = g.Idle || f.Function == "internal/poll.(*FD).Accept" || strings.HasPrefix(f.Function, dst+".")
			g.Call = FrameOf(f).Func()
		}
	}
	if strings.HasPrefix(g.Call, "runtime.") || strings.HasPrefix(g.Call, "sync.") { // Reason says as much
		g.Call = ""
	}
	return g
}

// Locking reports whether g is blocked on a mutex.
func (g *Goroutine) Locking() bool {
	return strings.HasPrefix(g.Reason, "sync.") && strings.HasSuffix(g.Reason, "Lock")
}

// Sending reports whether g is blocked on a send to a channel.
func (g *Goroutine) Sending() bool { return strings.HasPrefix(g.Reason, "chan send") }

// Receiving reports whether g is blocked on a receive from a channel, or in a select.
func (g *Goroutine) Receiving() bool {
	return strings.HasPrefix(g.Reason, "chan receive") || g.Reason == "select"
}

// Suspicion ranks goroutines by how likely they are stuck rather than idle. An idle goroutine
// selects, receives or reads, and usually does so in a loop of a library.
func (g *Goroutine) Suspicion() (rank int) {
	if len(g.Stack) == 0 || g.Idle {
		return 0
	}
	if g.Locking() || g.Sending() {
		rank += 3
	} else if strings.HasPrefix(g.Reason, "sync.") {
		rank++
	}
	if slices.ContainsFunc(g.Stack, Frame.InMainModule) {
		rank += 2
	}
	if g.Task {
		rank += 3
	}
	return rank
}
