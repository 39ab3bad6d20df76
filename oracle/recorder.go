package oracle

import (
	"cmp"
	"errors"
	"iter"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/sched"
)

// An op is one operation that a client asked for.
type op struct {
	id      int // its place in the record
	client  string
	kind    kind
	key     any // that it is about, if the model has several
	value   any // that it was given, or that came back
	outcome outcome

	// Its place among all calls and returns. The clock is not enough, since several can have the
	// same time. An operation with an unknown outcome has no return: it may take place at any time
	// after its call.
	call, ret int64
	at, end   time.Duration // the same on the clock, for people

	expects any  // the value that a swap has to find …
	refused bool // … and did not

	n, e  int   // the numbers of the two values: equal values have equal numbers
	items []int // those of the values that came back, if they are several
}

// never is the place of a return that does not come.
const never = math.MaxInt64

// A kind says what an operation does. The ones that change nothing come first.
type kind uint8

const (
	read kind = iota
	readAll
	write // a value; a model that only adds and removes writes whether it is there
	swap  // a value, if another one is there
	add
	take
	acquire
	release
	transfer
)

func (k kind) reads() bool { return k <= readAll }

// An outcome is what is known of an operation.
type outcome uint8

const (
	unknown outcome = iota // it may have taken place, may still do so, or never
	done
	failed // it did not take place, and never will
)

// A recorder keeps what clients did, in the order in which they did it.
//
// Recording consumes no randomness and is no scheduling point, so a run is the same with and
// without it. For the race detector it does not synchronise the clients, or it would hide races
// of theirs.
type recorder struct {
	mu    sync.Mutex // outside of worlds, where goroutines run at the same time
	ops   []op
	clock int64     // counts calls and returns
	began time.Time // outside of worlds

	asked   bool  // there has been a check
	checked int64 // the count at the last check …
	verdict error // … and what that found

	compared error // the result of the last comparison with the service's state, which may still change
}

// noteComparison records and returns the result of a comparison.
func (r *recorder) noteComparison(err error) error {
	r.enter()
	r.asked = true
	r.compared = err
	r.leave(true)
	return err
}

// enter begins to use the recorder, and returns the time since the world or the record began.
func (r *recorder) enter() time.Duration {
	if w := sched.Current(); w != nil {
		sched.Enter()
		return w.Elapsed()
	}
	r.mu.Lock()
	if r.began.IsZero() {
		r.began = time.Now() //dst:ignore wallclock outside of worlds
	}
	return time.Since(r.began) //dst:ignore wallclock outside of worlds
}

// leave ends what enter began. With ordered, the caller is synchronised with everybody who has
// recorded something, since it is going to read that.
//
// It must not be deferred: the race detector would see the compiler's wrapper begin in one context and
// return in the other.
func (r *recorder) leave(ordered bool) {
	switch {
	case sched.Current() == nil:
		r.mu.Unlock()
	case ordered:
		sched.Leave()
	default:
		sched.LeaveCall()
	}
}

// do records an operation while f carries it out. F returns what came back, which is kept
// if the operation has no value yet.
func (r *recorder) do(o op, f func() (any, error)) error {
	if o.client == "" {
		o.client = here()
	}
	o.ret = never
	o.at = r.enter()
	r.clock++
	o.id, o.call = len(r.ops), r.clock
	r.ops = append(r.ops, o)
	r.leave(false)

	value, err := f() // it may never return: the client's host may crash

	end := r.enter()
	r.clock++
	p := &r.ops[o.id]
	switch {
	case err == nil:
		p.outcome, p.ret, p.end = done, r.clock, end
		if swapped, ok := value.(bool); ok && p.kind == swap {
			p.refused = !swapped
		} else if p.value == nil {
			p.value = value
		}
	case IsNotDone(err):
		p.outcome = failed
	}
	r.leave(false)
	return err
}

// here names the client that did not give its name: after its host.
func here() string {
	p := sched.CurrentProcess()
	switch {
	case p == nil:
		return "client"
	case p.ID() == 0:
		return "test"
	}
	return p.Machine().Name()
}

// NotDone wraps the error of an operation that certainly did not take place, and never
// will, such as one that a server refused. Any other error leaves that open: a request
// that timed out may have been carried out, or may still be.
func NotDone(err error) error {
	if err == nil {
		return nil
	}
	return &refusal{err}
}

// IsNotDone reports whether err is, or wraps, a result of [NotDone].
func IsNotDone(err error) bool { return errors.As(err, new(*refusal)) }

type refusal struct{ err error }

func (r *refusal) Error() string { return r.err.Error() }
func (r *refusal) Unwrap() error { return r.err }

// check answers the questions that a model has about what was recorded, unless nothing was
// since the last time. A search can be preempted, so clients may go on meanwhile:
// then it looks again, since nobody may call it for what they have done (World.Always does after
// a step only). It gives up on clients that never pause.
func (r *recorder) check(ask func(ops []op) iter.Seq[question]) (verdict error) {
	for range 10 {
		var known bool
		if known, verdict = r.look(ask); known || verdict != nil {
			break
		}
	}
	return verdict
}

// look is check for what was recorded until now. Known reports whether nothing was since the
// last time.
func (r *recorder) look(ask func(ops []op) iter.Seq[question]) (known bool, verdict error) {
	r.enter()
	clock, verdict := r.clock, r.verdict
	r.asked, known = true, clock == r.checked
	var ops []op
	if !known {
		ops = slices.Clone(r.ops)
	}
	r.leave(true)
	if known {
		return true, verdict
	}
	verdict = nil
	for q := range ask(told(ops)) {
		err := q.answer()
		verdict = cmp.Or(err, verdict)
		if _, gaveUp := errors.AsType[*Undecided](err); err != nil && !gaveUp { // another key may have a violation
			break
		}
	}
	r.enter()
	r.checked, r.verdict = clock, verdict
	r.leave(true)
	return false, verdict
}

// told leaves out operations that did not take place, and reads that returned nothing.
func told(ops []op) []op {
	return slices.DeleteFunc(ops, func(o op) bool { return o.outcome == failed || o.outcome == unknown && o.kind.reads() })
}

// count returns how many operations succeeded, and of how many the outcome is unknown.
func (r *recorder) count() (ok, open int) {
	r.enter()
	for _, o := range r.ops {
		switch o.outcome {
		case done:
			ok++
		case unknown:
			open++
		}
	}
	r.leave(true)
	return ok, open
}
