package oracle

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/witness"
)

// A Promise is a set of guarantees about the effects of a service's requests.
type Promise uint8

const (
	AtLeastOnce Promise = 1 << iota // an acknowledged request has its effect
	AtMostOnce                      // no effect is there twice; by itself, it allows any loss
	InOrder                         // an effect follows those that were acknowledged before its request

	ExactlyOnce = AtLeastOnce | AtMostOnce
)

// Effects checks requests that each leave a trace of their own, such as inserts, jobs, payments and
// messages. K identifies an effect:
//
//	orders := oracle.NewEffects[int](oracle.ExactlyOnce)
//	… // in each client
//	orders.Request(id, func() error { return shop.Order(ctx, id) })
//	… // at the end
//	if err := orders.Compare(shop.AllOrders()); err != nil {
//		w.Failf("%v", err)
//	}
//
// Under any [Promise], a refused request has no effect, one with an unknown outcome may have it, and
// no effect is invented or partial. The errors are of type [*Violation].
type Effects[K comparable] struct {
	r        recorder // its ops are the requests, with a []K as the value; its verdict is audit.lasting's
	promise  Promise
	observed []K
	informed bool      // a comparison has had an effect, or has missed one
	violated *audit[K] // the last comparison, if it has failed

	longest    replica[K]         // that CompareReplica has seen
	successors map[K]successor[K] // likewise

	windows      map[string]time.Duration // by host: see MayLose
	crashWindows map[string]time.Duration // see MayLoseInCrash
}

// NewEffects returns an empty record. It panics if p is not a combination of the constants.
func NewEffects[K comparable](p Promise) *Effects[K] {
	if p == 0 || p&^(ExactlyOnce|InOrder) != 0 {
		panic(fmt.Sprintf("oracle: NewEffects: expected a promise such as ExactlyOnce or AtLeastOnce|InOrder, found %d", p))
	}
	e, w := &Effects[K]{promise: p, windows: map[string]time.Duration{}, crashWindows: map[string]time.Duration{}}, witness.Current()
	register(witness.Oracle{
		MayRepeat: e.mayRepeat, Hosts: e.hosts, Violations: e.violations,
		Conclude: func() witness.Conclusion { return e.conclude(w) },
	})
	return e
}

// MayLose excuses a store that promises no fsync: a power loss of the host may take the effects that
// were acknowledged within the window before it. A window of zero means all earlier effects.
//
// It panics if the window is negative. The seed fails if the test never declares the host.
func (e *Effects[K]) MayLose(host string, window time.Duration) *Effects[K] {
	return e.allow(e.windows, host, window)
}

// MayLoseInCrash is like [Effects.MayLose] for a store that buffers effects in memory. It may lose them
// whenever its process is killed, loses power, panics or fails, but not when it stops on request.
// A process that is killed after its stop timeout counts as crashed.
// Time for which the host was paused does not count toward the window.
func (e *Effects[K]) MayLoseInCrash(host string, window time.Duration) *Effects[K] {
	return e.allow(e.crashWindows, host, window)
}

func (e *Effects[K]) allow(windows map[string]time.Duration, host string, window time.Duration) *Effects[K] {
	if window < 0 {
		panic(fmt.Sprintf("oracle: losses of host %q: expected a positive window, or 0 for all earlier effects; found %v", host, window))
	}
	e.r.enter()
	windows[host] = window
	e.r.leave(true)
	return e
}

// Request records a request for an effect, which do sends, and returns the result of do. See
// [NotDone] for what an error means. A retry of a request has the same id.
func (e *Effects[K]) Request(id K, do func() error) error { return e.Batch([]K{id}, do) }

// Batch is like [Effects.Request] for several effects that take place together or not at all.
func (e *Effects[K]) Batch(ids []K, do func() error) error {
	return e.r.do(op{kind: add, value: slices.Clone(ids)}, func() (any, error) { return nil, do() })
}

// Observe records that an effect takes place, as when a worker runs a job or receives a message.
func (e *Effects[K]) Observe(id K) {
	e.r.enter()
	e.observed = append(e.observed, id)
	e.r.leave(false)
}

// Count returns how many requests were acknowledged, and how many have an unknown outcome.
func (e *Effects[K]) Count() (ok, unknown int) { return e.r.count() }

// Check compares the requests with the calls of [Effects.Observe]. Pass it to World.Eventually if the
// effects take time.
func (e *Effects[K]) Check() error {
	e.r.enter()
	found := slices.Clone(e.observed)
	e.r.leave(true)
	return e.Compare(found)
}

// Compare compares the requests with all effects that the service has, in its order.
func (e *Effects[K]) Compare(found []K) error {
	a := e.audit(witness.Current(), found)
	lasting := a.lasting(e.promise)
	err := lasting
	if err == nil { // a missing effect may still come, so it is the last to be reported
		err = a.incomplete(e.promise)
	}
	e.r.enter()
	e.r.verdict = lasting
	e.informed = e.informed || len(found) > 0 || err != nil
	if e.violated = nil; err != nil {
		a.found, e.violated = slices.Clone(found), a
	}
	e.r.leave(true)
	return e.r.noteComparison(err)
}

// audit prepares a comparison under the faults of w, which may be nil.
func (e *Effects[K]) audit(w witness.World, found []K) *audit[K] {
	a := &audit[K]{found: found, requests: map[K][]op{}, count: map[K]int{}}
	e.r.enter()
	a.all = slices.Clone(e.r.ops)
	a.losable = e.losable(w)
	e.r.leave(true)
	for _, o := range a.all {
		for _, id := range idsOf[K](o) {
			a.requests[id] = append(a.requests[id], o)
		}
	}
	for _, id := range found {
		a.count[id]++
	}
	return a
}

func idsOf[K comparable](o op) []K {
	ids, _ := o.value.([]K) // Batch has set it
	return ids
}

// losable returns the positions of the requests whose effects a power loss or a crash may have taken.
func (e *Effects[K]) losable(w witness.World) map[int]bool {
	excused := map[int]bool{}
	if w == nil {
		return excused
	}
	excuse := func(windows map[string]time.Duration, c witness.Crash) {
		window, volatile := windows[c.Host]
		if !volatile {
			return
		}
		for _, o := range e.r.ops {
			if o.at <= c.At && (window == 0 || o.outcome != done || c.Pauses.Running(o.end, c.At) <= window) {
				excused[o.id] = true
			}
		}
	}
	for _, loss := range w.Witnessed().PowerLosses {
		excuse(e.windows, loss)
	}
	for _, crash := range w.Witnessed().Crashes {
		excuse(e.crashWindows, crash)
	}
	return excused
}

// An audit compares requests with effects. Each check returns the first violation of its kind.
type audit[K comparable] struct {
	all      []op
	requests map[K][]op
	losable  map[int]bool
	found    []K
	count    map[K]int // in found
}

// lasting returns a violation that no further effect can undo.
func (a *audit[K]) lasting(p Promise) error {
	err := a.unwanted()
	if err == nil && p&AtMostOnce != 0 {
		err = a.repeated()
	}
	if err == nil && p&InOrder != 0 {
		err = a.reordered()
	}
	return err
}

// incomplete returns a violation by an effect that is absent.
func (a *audit[K]) incomplete(p Promise) error {
	err := a.partial()
	if err == nil && p&AtLeastOnce != 0 {
		err = a.missing()
	}
	return err
}

func (a *audit[K]) unwanted() error {
	for _, id := range a.found {
		switch list := a.requests[id]; {
		case len(list) == 0:
			return a.violation(nil, "invented effect", "%s is present, but was never requested", subject{id})
		case !slices.ContainsFunc(list, func(o op) bool { return o.outcome != failed }):
			return a.violation(list, "refused effect", "%s is present, but its request was refused", subject{id})
		}
	}
	return nil
}

func (a *audit[K]) repeated() error {
	for _, id := range a.found {
		if n := a.count[id]; n > 1 {
			return a.violation(a.requests[id], "repeated effect", "%s is present %d times", subject{id}, n)
		}
	}
	return nil
}

// reordered compares the first occurrences of the effects.
func (a *audit[K]) reordered() error {
	var (
		latest  op // the last of the first requests for the effects so far
		leading K
	)
	seen := map[K]bool{}
	for _, id := range a.found {
		if seen[id] {
			continue
		}
		seen[id] = true
		list := a.requests[id]
		for _, o := range list {
			// A retry may restore an effect that a power loss has taken.
			if o.outcome == done && o.ret < latest.call && !a.losable[o.id] {
				return a.violation([]op{o, latest}, "reordered effect", "%s precedes %s, which had been acknowledged before its request", subject{leading}, subject{id})
			}
		}
		if first := list[slices.IndexFunc(list, func(o op) bool { return o.outcome != failed })]; first.call > latest.call {
			latest, leading = first, id
		}
	}
	return nil
}

func (a *audit[K]) partial() error {
	for _, o := range a.all {
		ids := idsOf[K](o)
		absent := slices.IndexFunc(ids, func(id K) bool { return a.count[id] == 0 })
		if absent < 0 || a.losable[o.id] {
			continue
		}
		// An effect shows that this request took place unless another one may have caused it.
		present := slices.IndexFunc(ids, func(id K) bool {
			return a.count[id] > 0 && !slices.ContainsFunc(a.requests[id], func(other op) bool {
				return other.outcome != failed && (a.losable[other.id] || !slices.Contains(idsOf[K](other), ids[absent]))
			})
		})
		if present >= 0 {
			return a.violation([]op{o}, "partial effect", "%s is present, but %s of the same request is missing", subject{ids[present]}, subject{ids[absent]})
		}
	}
	return nil
}

func (a *audit[K]) missing() error {
	var lost []K
	listed := map[K]bool{}
	for _, o := range a.all {
		for _, id := range idsOf[K](o) {
			if o.outcome == done && a.count[id] == 0 && !a.losable[o.id] && !listed[id] {
				listed[id] = true
				lost = append(lost, id)
			}
		}
	}
	switch len(lost) {
	case 0:
		return nil
	case 1:
		return a.violation(a.requests[lost[0]], missingEffect, "%s was acknowledged, but is not present", subject{lost[0]})
	}
	return a.violation(a.requests[lost[0]], missingEffect, "%s was acknowledged, but is not present (%d are missing in all)", subject{lost[0]}, len(lost))
}

const missingEffect = "missing effect"

func (a *audit[K]) violation(requests []op, kind, format string, args ...any) error {
	v := violation(slices.Clone(requests), len(requests), func(o *op) string {
		text := "request " + show(o.value)
		if ids := idsOf[K](*o); len(ids) == 1 {
			text = "request " + show(ids[0])
		}
		if o.outcome == failed {
			text += ": refused"
		}
		return text
	}, "")
	for _, arg := range args {
		if id, ok := arg.(subject); ok {
			v.subjects = append(v.subjects, id.value)
		}
	}
	v.guarantee, v.missing = kind, kind == missingEffect
	v.headline = kind + ": " + fmt.Sprintf(format, args...)
	return v
}
