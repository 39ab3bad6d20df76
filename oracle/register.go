package oracle

import (
	"cmp"
	"iter"
	"slices"
)

// A Register holds one value, which clients write and read.
type Register[V comparable] struct{ m Map[struct{}, V] }

// NewRegister returns the record of a register that holds a value.
func NewRegister[V comparable](holds V) *Register[V] {
	r := &Register[V]{Map[struct{}, V]{name: "register", first: holds}}
	r.m.r = newRecorder(r.m.ask)
	return r
}

// As returns the register as the client of that name uses it.
func (r *Register[V]) As(client string) *Register[V] { return &Register[V]{*r.m.As(client)} }

// Write records that a client writes a value, which do carries out.
func (r *Register[V]) Write(value V, do func() error) error { return r.m.Put(struct{}{}, value, do) }

// WriteIf records that a client writes a value if the register holds another one, as
// compare-and-swap does: see [Map.PutIf].
func (r *Register[V]) WriteIf(holds, value V, do func() (bool, error)) (bool, error) {
	return r.m.PutIf(struct{}{}, holds, value, do)
}

// Read records that a client reads the value, which do returns.
func (r *Register[V]) Read(do func() (V, error)) (V, error) { return r.m.Get(struct{}{}, do) }

// Count returns how many operations succeeded, and of how many the outcome is not known.
func (r *Register[V]) Count() (ok, unknown int) { return r.m.Count() }

// Check returns nil if the operations could have taken place one after another, each
// between its call and its return. Otherwise the error is a [*Violation], or [*Undecided].
func (r *Register[V]) Check() error { return r.m.Check() }

// A Map holds a value for each key, which clients put, get and delete. A key that is not
// there has the zero value.
type Map[K, V comparable] struct {
	r      *recorder
	client string
	name   string
	first  V
}

// NewMap returns the record of an empty map.
func NewMap[K, V comparable]() *Map[K, V] {
	m := &Map[K, V]{name: "map"}
	m.r = newRecorder(m.ask)
	return m
}

// As returns the map as the client of that name uses it. By default a client has the name
// of its host.
func (m *Map[K, V]) As(client string) *Map[K, V] {
	other := *m
	other.client = client
	return &other
}

// Put records that a client puts a value, which do carries out, and returns its error: see
// [NotDone] for what an error means.
func (m *Map[K, V]) Put(key K, value V, do func() error) error {
	return m.r.do(op{client: m.client, kind: write, key: key, value: value}, func() (any, error) { return nil, do() })
}

// PutIf records that a client puts a value if the key has another one. Do reports whether
// it had: false says that the key had some other value at that time.
func (m *Map[K, V]) PutIf(key K, has, value V, do func() (bool, error)) (put bool, err error) {
	err = m.r.do(op{client: m.client, kind: swap, key: key, expects: has, value: value}, func() (any, error) {
		put, err = do()
		return put, err
	})
	return put, err
}

// Delete records that a client deletes a key.
func (m *Map[K, V]) Delete(key K, do func() error) error {
	var zero V
	return m.Put(key, zero, do)
}

// Get records that a client gets a value, which do returns.
func (m *Map[K, V]) Get(key K, do func() (V, error)) (value V, err error) {
	err = m.r.do(op{client: m.client, kind: read, key: key}, func() (any, error) {
		value, err = do()
		return value, err
	})
	return value, err
}

// Count returns how many operations succeeded, and of how many the outcome is not known.
func (m *Map[K, V]) Count() (ok, unknown int) { return m.r.count() }

// Check returns nil if the operations could have taken place one after another, each
// between its call and its return: each get has the value that was put last. Otherwise the
// error is a [*Violation], or [*Undecided].
func (m *Map[K, V]) Check() error { return m.r.check(m.ask) }

func (m *Map[K, V]) ask(ops []op) iter.Seq[question] {
	return func(yield func(question) bool) {
		for _, part := range partition(ops) {
			values := numbers{m.first: 0}
			for i := range part {
				part[i].n = values.of(part[i].value)
				if part[i].kind == swap {
					part[i].e = values.of(part[i].expects)
				}
			}
			if !yield(question{part, judgeRegister, withoutWrites, m.text, nil}) {
				return
			}
		}
	}
}

func (m *Map[K, V]) text(o *op) (text string) {
	var zero V
	switch {
	case m.name == "register" && o.kind == read:
		return "read: " + show(o.value)
	case m.name == "register":
		text = "write " + show(o.value)
	case o.kind == read:
		return "get " + show(o.key) + ": " + show(o.value)
	case o.value == any(zero):
		text = "delete " + show(o.key)
	default:
		text = "put " + show(o.key) + " = " + show(o.value)
	}
	if o.expects != nil {
		text += " if it is " + show(o.expects)
	}
	if o.refused {
		text += ": it was not"
	}
	return text
}

// changes reports whether an operation on a register wrote its value, or may have.
func (o *op) changes() bool { return o.kind == write || o.kind == swap && !o.refused }

// judgeRegister judges a register that holds value 0 at first.
func judgeRegister(ops []op, effort *budget) (verdict, []op) {
	writes, reads := map[int]int{0: 1}, map[int]int{}
	distinct, refused := true, false
	for _, o := range ops {
		switch {
		case o.changes():
			writes[o.n]++
		case o.kind == read:
			reads[o.n]++
		}
		if o.kind == swap {
			reads[o.e]++
			distinct, refused = false, refused || o.refused
		}
	}
	seen := make([]op, 0, len(ops))
	for _, o := range ops {
		switch {
		case o.kind == read && writes[o.n] == 0:
			return wrong, []op{o} // nobody wrote that
		case o.changes() && o.outcome == unknown && reads[o.n] == 0 && !refused:
			continue // it explains nothing
		}
		distinct = distinct && (o.kind == read || writes[o.n] == 1)
		seen = append(seen, o)
	}
	if distinct {
		return zones(seen)
	}
	if core := staleRead(seen); core != nil {
		return wrong, core
	}
	return searchRegister(seen, effort), nil
}

// searchRegister keeps the number of the value in the only cell.
func searchRegister(ops []op, effort *budget) verdict {
	return search(ops, effort, model{1, func(s *state, o *op) bool {
		holds := s.get(0)
		switch {
		case o.refused:
			return holds != o.e
		case o.kind == read:
			return holds == o.n
		case o.kind == swap && holds != o.e:
			return false
		}
		s.set(0, o.n)
		return true
	}})
}

// A zone is the time during which the register must hold a value, if each value is written
// once (P. Gibbons and E. Korach, "Testing shared memories"): from the first end of an operation on
// it to the last beginning of one. If the last beginning comes first, all of them were under way at
// some time, and the register has to hold the value only for a moment in between.
type zone struct {
	write, first, last *op
}

// zones judges a register whose values are all written once, in n·log n steps.
func zones(ops []op) (verdict, []op) {
	before := new(op) // as if the first value had been written before all else
	of := map[int]*zone{0: {before, before, before}}
	all := []*zone{of[0]}
	for i := range ops {
		if o := &ops[i]; o.kind == write {
			z := &zone{o, o, o}
			of[o.n] = z
			all = append(all, z)
		}
	}
	for i := range ops {
		o := &ops[i]
		z := of[o.n]
		if o.ret < z.write.call {
			return wrong, []op{*o, *z.write} // read before it was written
		}
		if o.ret < z.first.ret {
			z.first = o
		}
		if o.call > z.last.call {
			z.last = o
		}
	}
	slices.SortFunc(all, func(a, b *zone) int { return cmp.Compare(a.first.ret, b.first.ret) })
	// Two values contradict each other if each has an operation that ended before one of the
	// other began. It is enough to look at the zone that reaches farthest: see TestZones.
	far := all[0]
	for _, z := range all[1:] {
		if far.first.ret < z.last.call && z.first.ret < far.last.call {
			var core []op
			for _, o := range []*op{far.write, far.first, far.last, z.write, z.first, z.last} {
				if o != before && !slices.ContainsFunc(core, func(c op) bool { return c.id == o.id }) {
					core = append(core, *o)
				}
			}
			return wrong, core
		}
		if z.last.call > far.last.call {
			far = z
		}
	}
	return right, nil
}
