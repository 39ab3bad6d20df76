package oracle

import (
	"cmp"
	"iter"
	"slices"
)

// A Log has entries in an order that never changes: clients append to it and read it.
type Log[E comparable] struct {
	r      *recorder
	client string
}

// NewLog returns the record of an empty log.
func NewLog[E comparable]() *Log[E] {
	l := new(Log[E])
	l.r = newRecorder(l.ask)
	return l
}

// As returns the log as the client of that name uses it.
func (l *Log[E]) As(client string) *Log[E] { return &Log[E]{l.r, client} }

// Append records that a client appends an entry, which do carries out: see [NotDone] for
// what its error means.
func (l *Log[E]) Append(e E, do func() error) error {
	return l.r.do(op{client: l.client, kind: add, value: e}, func() (any, error) { return nil, do() })
}

// Read records that a client reads the log from its beginning to its end, which do returns.
func (l *Log[E]) Read(do func() ([]E, error)) (all []E, err error) {
	err = l.r.do(op{client: l.client, kind: readAll}, func() (any, error) {
		all, err = do()
		return slices.Clone(all), err
	})
	return all, err
}

// Count returns how many operations succeeded, and of how many the outcome is not known.
func (l *Log[E]) Count() (ok, unknown int) { return l.r.count() }

// Check returns nil if the operations could have taken place one after another, each
// between its call and its return: each read has all that was appended before it, once, in
// one order. Otherwise the error is a [*Violation], or [*Undecided].
func (l *Log[E]) Check() error { return l.r.check(l.ask) }

func (l *Log[E]) ask(ops []op) iter.Seq[question] {
	return func(yield func(question) bool) {
		entries := numbers{}
		var all []E // by number
		number := func(e E) int {
			n := entries.of(e)
			if n == len(all) {
				all = append(all, e)
			}
			return n
		}
		for i := range ops {
			if o := &ops[i]; o.kind == add {
				o.n = number(o.value.(E))
				continue
			}
			for _, e := range ops[i].value.([]E) {
				ops[i].items = append(ops[i].items, number(e))
			}
		}
		yield(question{ops, judgeLog, withoutElements, func(o *op) string {
			if o.kind == add {
				return "append " + show(o.value)
			}
			return "read: " + list(o, all)
		}, nil}.byOccurrence())
	}
}

func judgeLog(ops []op, effort *budget) (verdict, []op) {
	longest, ok := longestRead(ops)
	if !ok {
		return wrong, nil // two orders
	}
	appends := map[int]int{}
	distinct := true
	for _, o := range ops {
		if o.kind == add {
			appends[o.n]++
			distinct = distinct && appends[o.n] == 1
		}
	}
	place, read := map[int]int{}, map[int]int{} // of an entry, the first; and how often it was read there
	for i, n := range longest {
		if read[n]++; read[n] == 1 {
			place[n] = i
		}
		if read[n] > appends[n] {
			return wrong, nil // too often
		}
	}
	seen := make([]op, 0, len(ops))
	for _, o := range ops {
		if o.kind == readAll || o.outcome == done || read[o.n] > 0 {
			seen = append(seen, o)
		}
	}
	if distinct {
		return inOrder(seen, func(o *op) int {
			if o.kind == readAll {
				return 2 * len(o.items)
			}
			if read[o.n] == 0 {
				return 2*len(longest) + 1 // after all reads
			}
			return 2*place[o.n] + 1
		}), nil
	}
	if shortRead(seen) {
		return wrong, nil
	}
	return searchLog(seen, effort), nil
}

// shortRead reports whether a read has fewer entries than had been acknowledged before its call.
func shortRead(ops []op) bool {
	var acks []int64
	for i := range ops {
		if ops[i].kind == add {
			acks = append(acks, ops[i].ret)
		}
	}
	slices.Sort(acks)
	return slices.ContainsFunc(ops, func(o op) bool {
		return o.kind == readAll && len(o.items) < len(acks) && acks[len(o.items)] < o.call
	})
}

// searchLog keeps only the length of the log: the longest read says what each entry must be.
func searchLog(ops []op, effort *budget) verdict {
	longest, ok := longestRead(ops)
	if !ok {
		return wrong
	}
	return search(ops, effort, model{1, func(s *state, o *op) bool {
		length := s.get(0)
		if o.kind == readAll {
			return length == len(o.items)
		}
		s.add(0, 1)
		return length >= len(longest) || longest[length] == o.n
	}})
}

// longestRead returns the entries of the longest read, and whether all reads are prefixes of it.
func longestRead(ops []op) (longest []int, ok bool) {
	for i := range ops {
		items := ops[i].items
		if len(items) > len(longest) {
			items, longest = longest, items
		}
		if !slices.Equal(items, longest[:len(items)]) {
			return nil, false
		}
	}
	return longest, true
}

// inOrder judges operations that can only have taken place in the order of their
// ranks. That is wrong if an operation ended before one with a lower rank was called.
func inOrder(ops []op, rank func(*op) int) verdict {
	slices.SortFunc(ops, func(a, b op) int { return cmp.Or(cmp.Compare(rank(&a), rank(&b)), cmp.Compare(a.call, b.call)) })
	latest := int64(0)
	for _, o := range ops {
		if o.ret < latest {
			return wrong
		}
		latest = max(latest, o.call)
	}
	return right
}
