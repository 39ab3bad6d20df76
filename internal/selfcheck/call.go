package selfcheck

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/server"
)

// A Call is a write or a read of the service.
type Call struct {
	Name      string
	IsRead    bool
	NotAtomic bool // so only a power loss after its answer disturbs it

	// Do makes the call, unless it calls [Turn.Skip].
	Do func(*Turn) Result
}

// A Turn is one execution of a call.
type Turn struct {
	Context context.Context
	ID      int // the same in all runs of a plan, and different for each of its calls

	lab     *Lab
	visible []*outcome
	lacks   string // see [Turn.Skip]
}

// Earlier returns the result of the latest call with a name that has succeeded. Disturbed calls do not see
// each other's, so that they send the same requests in every order.
func (t *Turn) Earlier(name string) (r Result, ok bool) {
	server.Atomically(func() {
		t.lab.asked[name] = true
		for _, o := range slices.Backward(t.visible) {
			if o.call.Name == name && !o.failed() {
				r, ok = o.Result, true
				return
			}
		}
	})
	return r, ok
}

// Skip ends a call that lacks something from an earlier answer. It does not return.
func (t *Turn) Skip(lacks string) {
	t.lacks = lacks
	runtime.Goexit()
}

// A Result is what a call has returned.
type Result struct {
	Value  any
	Answer answer.Node // what is compared
	Error  string      // or "" if it has succeeded
}

// ResultOf converts the results of a call. Of an error, only the innermost one that it wraps is compared,
// since the others add addresses and the like.
func ResultOf(value any, err error) Result {
	if err == nil {
		return Result{Value: value, Answer: answer.Of(value)}
	}
	innermost := err
	for errors.Unwrap(innermost) != nil {
		innermost = errors.Unwrap(innermost)
	}
	r := failure(innermost.Error())
	r.Error = "error: " + err.Error()
	return r
}

func failure(message string) Result {
	part := answer.Of(message).Named("error")
	return Result{Answer: answer.Node{Kind: answer.Record, Parts: []answer.Node{part}}, Error: message}
}

// An outcome is a call that has begun.
type outcome struct {
	Result
	call       *Call
	start, end time.Duration
	hasEnded   bool
	wasSkipped bool // for lack of an earlier answer

	text        string // see [Lab.text]
	maskVersion int    // of that text
}

func (o *outcome) ended() bool    { return o.hasEnded }
func (o *outcome) failed() bool   { return o.Error != "" }
func (o *outcome) timedOut() bool { return o.end-o.start >= timeout }

// begin starts a call that may use the answers of some others.
func (l *Lab) begin(c *Call, id int, visible []*outcome) *outcome {
	o := &outcome{call: c, start: l.now()}
	if l.isOver() {
		l.end(o, failure("not made"))
		return o
	}
	spawn := l.world.Go
	if l.Client != nil {
		spawn = l.Client.Go
	}
	spawn(func() {
		ctx, cancel := context.WithTimeout(context.Background(), timeout) //dst:ignore wallclock virtual: it runs in a world
		defer cancel()
		turn := &Turn{Context: ctx, ID: id, lab: l, visible: visible}
		var result *Result
		defer server.Atomically(func() {
			if result == nil {
				o.wasSkipped = true
				result = new(failure("not made for lack of " + turn.lacks))
			}
			l.end(o, *result)
		})
		result = new(c.Do(turn))
	})
	return o
}

func (l *Lab) end(o *outcome, r Result) {
	if o.hasEnded {
		return
	}
	o.Result, o.end, o.hasEnded = r, l.now(), true
	l.world.Work.Operations++
	if !o.failed() {
		l.world.Work.Succeeded++
	}
	l.wake()
}

// finish waits for the end of a call, and gives up on one that ignores its context.
func (l *Lab) finish(o *outcome) *outcome {
	if !l.await(o.ended, o.start+timeout+time.Second-l.now()) {
		l.end(o, failure(fmt.Sprint("no answer within ", timeout)))
	}
	return o
}
