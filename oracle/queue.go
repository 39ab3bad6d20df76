package oracle

import (
	"cmp"
	"iter"
	"slices"
)

// A Queue returns each element that was put into it once, the oldest first. Put elements that
// are all different: with equal ones, a check of a long queue with concurrent clients is likely to
// give up.
type Queue[E comparable] struct {
	r      *recorder
	client string
}

// NewQueue returns the record of an empty queue.
func NewQueue[E comparable]() *Queue[E] {
	q := new(Queue[E])
	q.r = newRecorder(q.ask)
	return q
}

// As returns the queue as the client of that name uses it.
func (q *Queue[E]) As(client string) *Queue[E] { return &Queue[E]{q.r, client} }

// Put records that a client puts an element into the queue, which do carries out: see
// [NotDone] for what its error means.
func (q *Queue[E]) Put(e E, do func() error) error {
	return q.r.do(op{client: q.client, kind: add, value: e}, func() (any, error) { return nil, do() })
}

// Take records that a client takes the oldest element, which do returns; ok is false if
// the queue was empty.
func (q *Queue[E]) Take(do func() (e E, ok bool, err error)) (e E, ok bool, err error) {
	err = q.r.do(op{client: q.client, kind: take}, func() (any, error) {
		if e, ok, err = do(); !ok {
			return empty{}, err
		}
		return e, err
	})
	return e, ok, err
}

// empty is what a client got from an empty queue.
type empty struct{}

// nothing is its number.
const nothing = 0

// Count returns how many operations succeeded, and of how many the outcome is not known.
func (q *Queue[E]) Count() (ok, unknown int) { return q.r.count() }

// Check returns nil if the operations could have taken place one after another, each
// between its call and its return. Otherwise the error is a [*Violation], or [*Undecided].
func (q *Queue[E]) Check() error { return q.r.check(q.ask) }

func (q *Queue[E]) ask(ops []op) iter.Seq[question] {
	return func(yield func(question) bool) {
		elements := numbers{empty{}: nothing}
		for i := range ops {
			if o := &ops[i]; o.outcome == done || o.kind == add {
				o.n = elements.of(o.value)
			}
		}
		yield(question{ops, judgeQueue, withoutTaken, func(o *op) string {
			switch {
			case o.kind == add:
				return "put " + show(o.value)
			case o.outcome != done:
				return "take"
			case o.n == nothing:
				return "take: empty"
			}
			return "take: " + show(o.value)
		}, nil}.byOccurrence())
	}
}

// A stay is the time of an element in the queue.
type stay struct{ put, take *op }

func judgeQueue(ops []op, effort *budget) (verdict, []op) {
	of := map[int]*stay{}
	puts, takes := map[int]int{}, map[int]int{}
	distinct := true
	for i := range ops {
		switch o := &ops[i]; {
		case o.kind == add:
			puts[o.n]++
			distinct = distinct && puts[o.n] == 1
			of[o.n] = &stay{put: o}
		case o.n != nothing:
			takes[o.n]++
		}
	}
	seen := make([]op, 0, len(ops))
	for i, o := range ops {
		if o.kind == take && o.n != nothing {
			if takes[o.n] > puts[o.n] {
				return wrong, nil // too often
			}
			of[o.n].take = &ops[i]
		}
		if o.kind == take || o.outcome == done || takes[o.n] > 0 {
			seen = append(seen, o)
		}
	}
	if distinct {
		if v := stays(seen, of); v != undecided {
			return v, nil
		}
	}
	return searchQueue(seen, effort), nil
}

// searchQueue counts takes and puts in two cells. The others hold the elements in order.
func searchQueue(ops []op, effort *budget) verdict {
	const takes, puts, elements = 0, 1, 2
	return search(ops, effort, model{elements + len(ops), func(s *state, o *op) bool {
		if o.kind == add {
			s.set(elements+s.get(puts), o.n)
			s.add(puts, 1)
			return true
		}
		head := elements + s.get(takes)
		oldest := s.get(head)
		if o.outcome == done && o.n != oldest {
			return false
		}
		if oldest != nothing {
			s.set(head, nothing)
			s.add(takes, 1)
		}
		return true
	}})
}

// stays judges a queue into which each element was put once. Then only a few things can be
// wrong (T. Henzinger, A. Sezgin and V. Vafeiadis, "Aspect-oriented linearizability proofs"):
// an element was taken before it was put, or overtook another, or a client found the queue
// empty when there was always something in it. The verdict is undecided if takes with an unknown
// result may explain it.
func stays(ops []op, of map[int]*stay) verdict {
	var all, missing []*stay
	var empties, open []*op
	for i := range ops {
		switch o := &ops[i]; {
		case o.kind == take && o.outcome == unknown:
			open = append(open, o)
		case o.kind == take && o.n == nothing:
			empties = append(empties, o)
		case o.kind == add:
			s := of[o.n]
			all = append(all, s)
			if s.take == nil {
				missing = append(missing, s)
			} else if s.take.ret < s.put.call {
				return wrong
			}
		}
	}
	slices.SortFunc(all, func(a, b *stay) int { return cmp.Compare(a.put.call, b.put.call) })
	if len(open) > 0 && !gaveAway(missing, all, empties, open) || overtaken(all) {
		return wrong
	}
	if !sometimesEmpty(all, empties) {
		if len(open) > 0 {
			return undecided // another may have taken what was in the way
		}
		return wrong
	}
	return right
}

// gaveAway lets open takes, of which nobody knows what they took, have taken elements that are
// missing, and reports whether they can explain each that must be gone at some time: when one
// was taken that was put after it, or when the queue was empty. All is in the order of calls.
func gaveAway(missing, all []*stay, empties, open []*op) bool {
	type limit struct{ from, until int64 } // what was there before from was gone before until
	var limits []limit
	for _, s := range all {
		if s.take != nil {
			limits = append(limits, limit{s.put.call, s.take.ret})
		}
	}
	for _, e := range empties {
		limits = append(limits, limit{e.call, e.ret})
	}
	slices.SortFunc(limits, func(a, b limit) int { return cmp.Compare(a.from, b.from) })
	for i := len(limits) - 2; i >= 0; i-- {
		limits[i].until = min(limits[i].until, limits[i+1].until)
	}
	gone := func(s *stay) int64 {
		i, _ := slices.BinarySearchFunc(limits, s.put.ret, func(l limit, at int64) int { return cmp.Compare(l.from, at) })
		if i == len(limits) {
			return never
		}
		return limits[i].until
	}
	slices.SortFunc(missing, func(a, b *stay) int {
		return cmp.Or(cmp.Compare(gone(a), gone(b)), cmp.Compare(a.put.call, b.put.call))
	})
	for i, s := range missing { // the most urgent gets the earliest
		if i < len(open) && open[i].call < gone(s) {
			s.take = open[i]
		} else if gone(s) < never {
			return false
		}
	}
	return true
}

// taken returns when an element was still there for sure, if it had been put.
func (s *stay) taken() int64 {
	if s.take == nil {
		return never
	}
	return s.take.call
}

// overtaken reports whether an element was gone before another was taken that was there
// earlier. All is in the order of calls.
func overtaken(all []*stay) bool {
	there := slices.Clone(all)
	slices.SortFunc(there, func(a, b *stay) int { return cmp.Compare(a.put.ret, b.put.ret) })
	latest, i := int64(0), 0
	for _, s := range all {
		for ; i < len(there) && there[i].put.ret < s.put.call; i++ {
			latest = max(latest, there[i].taken())
		}
		if s.take != nil && s.take.ret < latest {
			return true
		}
	}
	return false
}

// sometimesEmpty reports whether the queue can have been empty whenever a client was told so:
// between the end of its put and the beginning of its take an element is there for sure.
func sometimesEmpty(all []*stay, empties []*op) bool {
	there := slices.Clone(all)
	slices.SortFunc(there, func(a, b *stay) int { return cmp.Compare(a.put.ret, b.put.ret) })
	sure := int64(0)            // there is something in the queue from e's call until then
	for _, e := range empties { // in the order of their calls
		sure = max(sure, e.call)
		for ; len(there) > 0 && there[0].put.ret <= sure; there = there[1:] {
			sure = max(sure, there[0].taken())
		}
		if sure > e.ret {
			return false
		}
	}
	return true
}

// withoutTaken leaves out operations, and with an element all that is known of it. A take of
// which nobody knows what it took stays as long as something is missing.
func withoutTaken(ops []op, gone func(*op) bool) []op {
	elements := map[int]bool{}
	for i := range ops {
		if o := &ops[i]; o.n != nothing && gone(o) {
			elements[o.n] = true
		}
	}
	missing, left := 0, map[int]int{} // of each value
	for _, o := range ops {
		switch {
		case o.n == nothing || elements[o.n]:
		case o.kind == add:
			left[o.n]++
			missing++
		case left[o.n] > 0:
			left[o.n]--
			missing--
		}
	}
	return slices.DeleteFunc(slices.Clone(ops), func(o op) bool {
		switch {
		case o.n != nothing:
			return elements[o.n]
		case o.outcome == done:
			return gone(&o)
		}
		return missing == 0
	})
}
