package oracle

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/witness"
)

// A replica is the effects that one node of a service has had at some time.
type replica[K comparable] struct {
	name  string
	found []K
}

// A successor is the effect that has followed another on a replica.
type successor[K comparable] struct {
	id      K
	replica string
}

// Trim records a request to discard the effects that precede an acknowledged one, or all effects if
// before is the zero value. [Effects.CompareReplica] then accepts replicas that start later. It panics
// unless the promise is ExactlyOnce|InOrder.
func (e *Effects[K]) Trim(before K, do func() error) error {
	if e.promise != ExactlyOnce|InOrder {
		panic(fmt.Sprintf("oracle: Trim: expected the promise ExactlyOnce|InOrder, found %d", e.promise))
	}
	return e.r.do(op{kind: take, key: before}, func() (any, error) { return nil, do() })
}

// CompareReplica is [Effects.Compare] for one replica of an ordered log, which may lag behind. An
// effect is missing only if it was acknowledged before the request for one that the replica has. So
// make a last request, and wait until it has reached the replica.
//
// All replicas must also agree: of any two lists, one is the beginning of the other. A violation names
// its guarantee: integrity, at most once, log order, durability or replica agreement.
//
// CompareReplica panics unless the promise includes [InOrder].
func (e *Effects[K]) CompareReplica(name string, found []K) error {
	if e.promise&InOrder == 0 {
		panic("oracle: CompareReplica: expected a promise with InOrder; for effects without an order, use Compare")
	}
	a := e.audit(witness.Current(), found)
	this := replica[K]{name, slices.Clone(found)}

	e.r.enter()
	longest := e.longest
	if len(found) > len(longest.found) {
		e.longest = this
	}
	e.informed = e.informed || len(found) > 0
	e.r.leave(true)

	agrees := func() error { return e.link(this) }
	if !slices.ContainsFunc(a.all, op.trims) {
		agrees = func() error { return cmp.Or(this.agrees(longest), e.link(this)) }
	}
	for _, rule := range []struct {
		guarantee string
		promised  bool
		check     func() error
	}{
		{"integrity", true, a.unwanted},
		{"at most once", e.promise&AtMostOnce != 0, a.repeated},
		{"log order", true, a.reordered},
		{"durability", e.promise&AtLeastOnce != 0, a.overtaken},
		{"replica agreement", true, agrees},
	} {
		if !rule.promised {
			continue
		}
		if v, ok := rule.check().(*Violation); ok { //nolint:errorlint // the checks do not wrap it
			v.violates(rule.guarantee, "on replica "+name+", "+v.headline)
			return e.r.noteComparison(v)
		}
	}
	return e.r.noteComparison(nil)
}

// overtaken is like missing, for the effects that were acknowledged before a present one was requested.
func (a *audit[K]) overtaken() error {
	var latest int64
	for _, id := range a.found {
		latest = max(latest, a.requests[id][0].call) // unwanted has found a request
	}
	earlier := *a
	mayBeTrimmed := a.trimmable()
	earlier.all = slices.DeleteFunc(slices.Clone(a.all), func(o op) bool { return o.ret > latest || mayBeTrimmed(o) })
	return earlier.missing()
}

func (o op) trims() bool { return o.kind == take && o.outcome != failed }

// acknowledged returns the place of the first acknowledgement of an effect, or never.
func (a *audit[K]) acknowledged(id K) int64 {
	first := int64(never)
	for _, o := range a.requests[id] {
		first = min(first, o.ret)
	}
	return first
}

// trimmable returns a test for the requests that may precede both the bound of a trim and all present
// effects. A trim keeps its own bound, so the two that reach farthest count.
func (a *audit[K]) trimmable() func(op) bool {
	var farthest, second int64
	var bound, all K
	for _, o := range a.all {
		if !o.trims() {
			continue
		}
		before, _ := o.key.(K) // Trim has set it
		reach := o.ret
		if before != all {
			reach = a.acknowledged(before)
		}
		if reach > farthest {
			second = farthest
			farthest = reach
			bound = before
		} else if before != bound {
			second = max(second, reach)
		}
	}
	start := int64(never)
	for _, id := range a.found {
		start = min(start, a.acknowledged(id))
	}
	return func(o op) bool {
		if slices.Contains(idsOf[K](o), bound) {
			return o.call < min(second, start)
		}
		return o.call < min(farthest, start)
	}
}

// link checks that each effect has the same successor on all replicas, wherever they start.
func (e *Effects[K]) link(r replica[K]) error {
	if e.promise&AtMostOnce == 0 {
		return nil
	}
	e.r.enter()
	if e.successors == nil {
		e.successors = map[K]successor[K]{}
	}
	for i := 1; i < len(r.found); i++ {
		id := r.found[i-1]
		other, known := e.successors[id]
		if known && other.id != r.found[i] {
			e.r.leave(true)
			return &Violation{headline: fmt.Sprintf("%s follows %s, but replica %s had %s there", show(r.found[i]), show(id), other.replica, show(other.id))}
		}
		e.successors[id] = successor[K]{r.found[i], r.name}
	}
	e.r.leave(true)
	return nil
}

func (r replica[K]) agrees(other replica[K]) error {
	for i := range min(len(r.found), len(other.found)) {
		if r.found[i] != other.found[i] {
			return &Violation{headline: fmt.Sprintf("entry %d is %s, but replica %s had %s there", i+1, show(r.found[i]), other.name, show(other.found[i]))}
		}
	}
	return nil
}
