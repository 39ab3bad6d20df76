package oracle

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"
	"strings"
)

// A Set has elements, which clients add, remove and look for.
type Set[E comparable] struct {
	r      *recorder
	client string
}

// NewSet returns the record of an empty set.
func NewSet[E comparable]() *Set[E] {
	s := new(Set[E])
	s.r = newRecorder(s.ask)
	return s
}

// As returns the set as the client of that name uses it.
func (s *Set[E]) As(client string) *Set[E] { return &Set[E]{s.r, client} }

// Add records that a client adds an element, which do carries out: see [NotDone] for what
// its error means. It may be there already.
func (s *Set[E]) Add(e E, do func() error) error {
	return s.r.do(op{client: s.client, kind: write, key: e, value: true}, func() (any, error) { return nil, do() })
}

// Remove records that a client removes an element, which need not be there.
func (s *Set[E]) Remove(e E, do func() error) error {
	return s.r.do(op{client: s.client, kind: write, key: e, value: false}, func() (any, error) { return nil, do() })
}

// Has records that a client asks for an element; do reports whether it is there.
func (s *Set[E]) Has(e E, do func() (bool, error)) (has bool, err error) {
	err = s.r.do(op{client: s.client, kind: read, key: e}, func() (any, error) {
		has, err = do()
		return has, err
	})
	return has, err
}

// All records that a client asks for all elements, which do returns in any order.
func (s *Set[E]) All(do func() ([]E, error)) (all []E, err error) {
	err = s.r.do(op{client: s.client, kind: readAll}, func() (any, error) {
		all, err = do()
		return slices.Clone(all), err
	})
	return all, err
}

// Count returns how many operations succeeded, and of how many the outcome is not known.
func (s *Set[E]) Count() (ok, unknown int) { return s.r.count() }

// Check returns nil if the operations could have taken place one after another, each
// between its call and its return. Otherwise the error is a [*Violation], or [*Undecided].
func (s *Set[E]) Check() error { return s.r.check(s.ask) }

func (s *Set[E]) ask(ops []op) iter.Seq[question] {
	return func(yield func(question) bool) {
		elements := numbers{}
		var all []E // by number
		number := func(e E) int {
			n := elements.of(e)
			if n == len(all) {
				all = append(all, e)
			}
			return n
		}
		var looks []*op           // the calls of All
		own := map[int][]*op{}    // by element: the operations on it
		seenBy := map[int][]int{} // by element: the looks that returned it
		for i := range ops {
			o := &ops[i]
			if o.kind != readAll {
				o.n = number(o.key.(E))
				own[o.n] = append(own[o.n], o)
				continue
			}
			for _, e := range o.value.([]E) {
				o.items = append(o.items, number(e))
			}
			slices.Sort(o.items)
			o.items = slices.Compact(o.items)
			for _, n := range o.items {
				seenBy[n] = append(seenBy[n], len(looks))
			}
			looks = append(looks, o)
		}
		text := func(o *op) string { return s.text(o, all) }
		for n := range all { // each element by itself: a register that says whether it is there
			count := func(err error) error {
				if v, ok := errors.AsType[*Violation](err); ok {
					v.Of = len(own[n]) + len(looks)
				}
				return err
			}
			if !yield(question{asRegister(n, own[n], looks, seenBy[n]), judgeRegister, withoutWrites, text, count}) {
				return
			}
		}
		if len(looks) > 0 { // all together, since some looked at several at once
			yield(question{ops, judgeSet, withoutElements, text, nil})
		}
	}
}

// asRegister returns the history of element n as that of a register. Of the looks it keeps only
// those next to an operation on the element or to a change in what they saw, since all of them for
// each element would be quadratic. judgeSet checks the rest.
func asRegister(n int, own, looks []*op, seenBy []int) []op {
	var near []int
	for _, o := range own {
		for _, at := range []int64{o.call, o.ret} {
			i := sort.Search(len(looks), func(i int) bool { return looks[i].call > at })
			near = append(near, i-1, i)
		}
	}
	for j, i := range seenBy {
		if j == 0 || j == len(seenBy)-1 || seenBy[j+1]-seenBy[j-1] > 2 {
			near = append(near, i-1, i, i+1)
		}
	}
	near = append(near, len(looks)-1)
	slices.Sort(near)
	near = slices.DeleteFunc(slices.Compact(near), func(i int) bool { return i < 0 || i >= len(looks) })
	part, items := make([]op, 0, len(own)+len(near)), []int{n}
	for _, o := range own {
		part = append(part, *o)
		part[len(part)-1].n = truth(o.value.(bool))
	}
	for _, i := range near {
		o := *looks[i]
		_, there := slices.BinarySearch(seenBy, i)
		o.kind, o.n, o.items = read, truth(there), items
		part = append(part, o)
	}
	sortByCall(part)
	return part
}

func truth(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (s *Set[E]) text(o *op, all []E) string {
	switch there, one := o.value.(bool); {
	case one && o.kind == write && there:
		return "add " + show(o.key)
	case one && o.kind == write:
		return "remove " + show(o.key)
	case one:
		return "has " + show(o.key) + ": " + show(there)
	}
	if o.kind == read { // it was looked at for one element
		is := " is not there"
		if o.n == 1 {
			is = " is there"
		}
		return "all: " + show(all[o.items[0]]) + is
	}
	return "all: " + list(o, all)
}

// list writes what came back: if that is much, those elements that matter.
func list[E any](o *op, all []E) string {
	var items []string
	value := o.value.([]E)
	if len(value) <= 10 {
		for _, e := range value {
			items = append(items, show(e))
		}
		return "[" + strings.Join(items, " ") + "]"
	}
	for _, n := range o.items[:min(len(o.items), 10)] {
		items = append(items, show(all[n]))
	}
	return fmt.Sprintf("%d, among them [%s]", len(value), strings.Join(items, " "))
}

// judgeSet judges a set of which clients saw all elements at once. A state has a cell for
// each element.
func judgeSet(ops []op, effort *budget) (verdict, []op) {
	size := 0
	saw := map[int]hash{}     // by operation
	present := map[int]bool{} // the elements that a client saw
	for _, o := range ops {
		size = max(size, o.n+1)
		if o.kind == read && o.value.(bool) {
			present[o.n] = true
		}
		if o.kind == readAll {
			var h hash
			for _, n := range o.items {
				h.toggle(n, 1)
				present[n] = true
			}
			saw[o.id] = h
		}
	}
	ops = slices.DeleteFunc(slices.Clone(ops), func(o op) bool {
		return o.outcome == unknown && o.value.(bool) && !present[o.n] // it explains nothing
	})
	return search(ops, effort, model{size, func(s *state, o *op) bool {
		switch o.kind {
		case readAll:
			return s.hash == saw[o.id]
		case read:
			return s.get(o.n) == truth(o.value.(bool))
		}
		s.set(o.n, truth(o.value.(bool)))
		return true
	}}), nil
}

// withoutElements leaves out operations. With one that changes something goes all that is
// known of its element.
func withoutElements(ops []op, gone func(*op) bool) (rest []op) {
	elements := map[int]bool{}
	for i := range ops {
		if !ops[i].kind.reads() && gone(&ops[i]) {
			elements[ops[i].n] = true
		}
	}
	for _, o := range ops {
		switch {
		case gone(&o) || o.kind != readAll && elements[o.n]:
			continue
		case o.kind == readAll && len(elements) > 0:
			o.items = slices.DeleteFunc(slices.Clone(o.items), func(n int) bool { return elements[n] })
		}
		rest = append(rest, o)
	}
	return rest
}
