package oracle

import (
	"cmp"
	"math"
	"slices"
)

// A judge looks for an order in which operations could have taken place one after
// another, each between its call and its return, that explains what they returned. If
// there is none, it may name some that are enough to see that.
type judge func(ops []op, effort *budget) (verdict, []op)

type verdict uint8

const (
	right verdict = iota
	wrong
	undecided
)

// Limits are in steps, since a limit in real time would make the verdict depend on the machine.
const (
	searchEffort = 1 << 22 // for a history of any length
	effortPerOp  = 1 << 10 // in addition, while the search keeps advancing
	maxDeadEnds  = 1 << 20 // remembered at a time, which bounds the memory
)

// A budget limits searches, and records how far they got.
type budget struct {
	steps int   // left
	stuck int64 // the call of the latest operation that a search could not get past
}

// A model is the sequential specification of an object.
type model struct {
	cells int // of its state
	// step applies an operation, and reports whether it is possible with the result that it had.
	// If it is not, the caller discards the changes.
	step func(s *state, o *op) bool
}

// A tactic says when a search tries operations with an unknown outcome.
type tactic struct {
	eager   bool // before completed operations, rather than after them
	horizon int  // until this many later operations have taken effect
}

// The first tactic is complete. The others can only prove a history right, but their work does not
// double with each timeout: in practice a request takes effect soon or never.
var tactics = []tactic{{false, math.MaxInt32}, {true, 4}, {true, 16}, {true, 256}}

// search looks for an order of the operations that the model allows.
func search(ops []op, effort *budget, m model) verdict {
	var completed, open []*op
	for i := range ops {
		if o := &ops[i]; o.outcome == done {
			completed = append(completed, o)
		} else {
			open = append(open, o)
		}
	}
	byCall := func(a, b *op) int { return cmp.Compare(a.call, b.call) }
	slices.SortFunc(completed, byCall)
	slices.SortFunc(open, byCall)
	total := effort.steps
	for i, t := range tactics {
		// The complete tactic gets half of the budget, and the others share the rest.
		share := 2 * (len(tactics) - 1)
		switch {
		case i == 0:
			share = 1 + min(len(open), 1)
		case len(open) == 0:
			return undecided
		}
		s := searcher{model: m, tactic: t, completed: completed, open: open}
		v := s.run(total/share, searchEffort/share)
		effort.steps -= s.steps
		effort.stuck = max(effort.stuck, s.stuck)
		if v == right || v == wrong && i == 0 {
			return v
		}
	}
	return undecided
}

// A searcher extends an order depth first, and remembers dead ends (G. Lowe, "Testing for
// linearizability"). The work of a step depends on how many operations overlap, not on the length
// of the history.
type searcher struct {
	model
	tactic
	completed, open []*op // with a known and an unknown outcome, by call

	state   state   // of the model
	used    state   // a flag for each operation that is in the order, or past the horizon
	stack   []frame // one for each operation in the order
	pending []int   // the frames' lists of indexes into completed, one after another
	dead    map[hash]bool
	steps   int
	stuck   int64
}

// A frame is a prefix of the order, with the operations that may come next.
type frame struct {
	state, used checkpoint
	from, to    int // pending[from:to] may come next; sorted by return
	called      int // completed[:called] are pending or in the order
	lo, hi      int // open[lo:hi] may come next, unless used up
	tried       int // choices
}

// placed returns the number of completed operations in the order.
func (f *frame) placed() int { return f.called - (f.to - f.from) }

// key identifies the prefixes that can be extended in the same ways.
func (f *frame) key() hash {
	return hash{f.state.hash.lo ^ f.used.hash.hi, f.state.hash.hi + f.used.hash.lo}
}

// openFlag returns the cell in used for open[i]. That for completed[i] is i.
func (s *searcher) openFlag(i int) int { return len(s.completed) + i }

// run gives up after limit steps, or after patience steps that yield no longer order.
func (s *searcher) run(limit, patience int) verdict {
	s.state.cells, s.used.cells = make([]int, s.cells), make([]int, len(s.completed)+len(s.open))
	s.stack = make([]frame, 0, len(s.completed)+1)
	s.dead = map[hash]bool{}
	s.push(frame{})
	longest, deadline := -1, 0
	for len(s.stack) > 0 {
		f := &s.stack[len(s.stack)-1]
		if f.placed() == len(s.completed) {
			return right
		}
		if f.placed() > longest {
			longest, deadline = f.placed(), min(limit, s.steps+patience)
			s.stuck = s.completed[s.pending[f.from]].call
		}
		if s.steps > deadline {
			return undecided
		}
		if s.choose(f) {
			s.push(*f)
			continue
		}
		if len(s.dead) == maxDeadEnds {
			clear(s.dead)
		}
		s.dead[f.key()] = true
		s.stack = s.stack[:len(s.stack)-1]
	}
	return wrong
}

// push adds the frame for the current state, which follows parent, unless it is a dead end.
func (s *searcher) push(parent frame) {
	f := frame{from: parent.to, called: parent.called, lo: parent.lo, hi: parent.hi}
	s.pending = s.pending[:parent.to]
	for _, i := range s.pending[parent.from:parent.to] {
		if s.used.get(i) == 0 {
			s.pending = append(s.pending, i)
		}
	}
	// An operation may come next if it was called before any pending one returned.
	inTime := func(o *op) bool { return len(s.pending) == f.from || o.call < s.completed[s.pending[f.from]].ret }
	for ; f.called < len(s.completed) && inTime(s.completed[f.called]); f.called++ {
		at, _ := slices.BinarySearchFunc(s.pending[f.from:], s.completed[f.called].ret, func(i int, ret int64) int {
			return cmp.Compare(s.completed[i].ret, ret)
		})
		s.pending = slices.Insert(s.pending, f.from+at, f.called)
	}
	f.to = len(s.pending)
	for f.hi < len(s.open) && inTime(s.open[f.hi]) {
		f.hi++
	}
	for past := f.placed() - s.horizon; f.lo < f.hi; f.lo++ {
		expired := past > 0 && s.open[f.lo].call < s.completed[past-1].call
		if !expired && s.used.get(s.openFlag(f.lo)) == 0 {
			break
		}
		s.used.set(s.openFlag(f.lo), 1)
	}
	s.steps += 1 + f.to - f.from + f.hi - parent.hi + f.lo - parent.lo
	if f.state, f.used = s.state.checkpoint(), s.used.checkpoint(); !s.dead[f.key()] {
		s.stack = append(s.stack, f)
	}
}

// choose applies the frame's next possible choice, and reports whether there was one.
func (s *searcher) choose(f *frame) bool {
	s.state.restore(f.state)
	s.used.restore(f.used)
	pending, open := s.pending[f.from:f.to], f.hi-f.lo
	choices := len(pending) + 2*open
	if f.tried == 0 {
		// An operation that only observes is never better placed later, so it is the only choice.
		for _, i := range pending {
			if s.completed[i].observes() && s.place(i) {
				f.tried = choices
				return true
			}
		}
	}
	for f.tried < choices {
		c := f.tried
		f.tried++
		if s.eager {
			c = (c + len(pending)) % choices
		}
		if c < len(pending) {
			if i := pending[c]; !s.completed[i].observes() && s.place(i) {
				return true
			}
			continue
		}
		// Two rounds, newest first: the operations after which the most urgent one is possible, and
		// then the others. One that changes nothing might as well not have happened.
		c -= len(pending)
		i := f.hi - 1 - c%open
		s.steps++
		if s.used.get(s.openFlag(i)) == 0 && s.step(&s.state, s.open[i]) && s.state.hash != f.state.hash &&
			s.possible(s.completed[pending[0]]) == (c < open) {
			s.used.set(s.openFlag(i), 1)
			return true
		}
		s.state.restore(f.state)
	}
	return false
}

// place appends completed[i] to the order, if that is possible.
func (s *searcher) place(i int) bool {
	before := s.state.checkpoint()
	s.steps++
	if !s.step(&s.state, s.completed[i]) {
		s.state.restore(before)
		return false
	}
	s.used.set(i, 1)
	return true
}

// possible reports whether an operation could come next.
func (s *searcher) possible(o *op) bool {
	defer s.state.restore(s.state.checkpoint())
	s.steps++
	return s.step(&s.state, o)
}

// observes reports whether a completed operation leaves every state as it is.
func (o *op) observes() bool { return o.kind.reads() || o.refused || o.kind == take && o.n == nothing }

// numbers gives equal values equal numbers, from 0 on.
type numbers map[any]int

func (n numbers) of(value any) int {
	i, ok := n[value]
	if !ok {
		i = len(n)
		n[value] = i
	}
	return i
}

// partition divides operations by their keys, in the order in which those came up.
func partition(ops []op) (parts [][]op) {
	at := numbers{}
	for _, o := range ops {
		i := at.of(o.key)
		if i == len(parts) {
			parts = append(parts, nil)
		}
		parts[i] = append(parts[i], o)
	}
	return parts
}
