package sweep

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/story"
	"github.com/dstkit/dst/sched"
)

// A Request says how a seed is to run. The zero Request asks for nothing but the run.
type Request struct {
	Schedule string // how the next goroutine is chosen; "" is as the seed says
	Live     bool   // what happens is shown as it comes

	Trace     bool // keep the steps, …
	Decisions bool // … what was drawn, …
	Events    bool // … what happened, …
	Packets   bool // … and the packets

	Plan     *sched.Plan     // to follow, or nil
	Bytes    []byte          // by which a fuzzing engine changes what is drawn
	Future   uint64          // if not 0, what is drawn after From is drawn anew: another way for each number
	From     int64           // virtual time
	Mutation Mutation        // what is wrong on purpose, or None
	Stop     []time.Duration // virtual times at which a debugger is to stop

	Flags *Flags // of the test, whose verdict counts when the body returns; or nil
}

// An Outcome is what came of a run, and what there is to tell of it.
type Outcome struct {
	*sched.World // the run: its seed, steps, fingerprint, trace and decisions

	Journal  journal.Journal
	Events   *story.Recorder // nil unless somebody wants to know
	Failures []Failure
	expected []Failure    // moved here from Failures if they match Options.Expect
	Unsaid   int          // failures beyond those
	Gaps     []string     // what hosts asked for that is not simulated
	Hosts    fmt.Stringer // a line for each, with its state at the end
	Probes   []Reached    // that the run came across
	Noticed  int          // how often a mutation made a difference

	Packets    bytes.Buffer
	CaptureErr error  // why packets are missing, there or in a capture of the test's own
	captured   string // the file that has them

	Runaway  bool    // a resource limit ended the run, so repeating it is expensive
	Returned bool    // the body did
	Told     Verdict // what the test's flags said then
}

// A Failure is one thing that went wrong in a run.
type Failure struct {
	At    int64  // virtual time
	Text  string // what went wrong
	Stack string // where, or ""
	whole bool   // the stack is no stack, but what was found, and has to be read whole
}

// failedByT is the text of a failure reported through testing.T. Its Stack holds the test's log.
const failedByT = "t.Error, t.Fail or the like was called"

// message returns the failure in the test's own words.
func (f *Failure) message() string {
	if f.Text == failedByT && f.Stack != "" {
		return strings.TrimSpace(f.Stack)
	}
	return f.Text
}

// maxFailures bounds how many failures of one run are kept. The first is what
// matters; those that follow are often its consequences.
const maxFailures = 20

// Fail keeps a failure. During the run it is called in kernel context.
func (o *Outcome) Fail(text, stack string) {
	if len(o.Failures) == maxFailures {
		o.Unsaid++
		return
	}
	o.Failures = append(o.Failures, Failure{At: o.Now(), Text: text, Stack: stack})
	if o.Events != nil {
		o.Events.Fails(o.Now()-sched.Epoch, text)
	}
}
