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
	"time"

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

// A Plan has the calls that follow the setup.
type Plan struct{ Before, Disturbed, Reads []*Call }
