// Package selfcheck finds the wrong answers of a service by comparing it with itself. It is the engine of
// package selfspec, and of dst hunt -requests for a service without an SQL database.
//
// A [Plan] is run again and again in one world, each time on the service's initial disk. A trial is a run
// with a disturbance. Its answers must be those of a reference, which makes the same calls one at a time.
//
// Except for the calls themselves, everything runs in kernel context. So it shares its state with the hook
// for fault points, and what package regexp or json has cached in an earlier seed cannot change the run.
package selfcheck

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/world"
)

// A Service describes what a [Lab] tests.
type Service struct {
	Host     *world.Host
	Setup    []*Call // begin each run
	Durable  bool
	Harmless []string // see [answer.NewMask]

	Pause  time.Duration // between two calls
	Trials int           // after which a plan gets no more, except within the same function

	Client *world.Host   // that makes the calls, or nil for the test's body
	Found  func(Finding) // is called in kernel context
}

// A Call is a write or a read of the service.
type Call struct {
	Name      string
	IsRead    bool
	NotAtomic bool // so only a power loss after its answer disturbs it

	// Do makes the call. If it lacks an earlier answer, it may end its goroutine instead.
	Do func(*Turn) Result
}

// A Plan has the calls that follow the setup.
type Plan struct{ Before, Disturbed, Reads []*Call }

// A Turn is one execution of a call.
type Turn struct {
	Context context.Context
	ID      int // the same in all runs of a plan, and different for each of its calls

	lab     *Lab
	visible []*outcome
	lacks   string // the last name for which Earlier has had no result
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
		t.lacks = name
	})
	return r, ok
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
