package oracle

import "sort"

// writes indexes changes of a register, which are added in the order of their calls.
type writes struct {
	longest  []*op // those that returned later than all earlier ones
	shortest []*op // those that returned earlier than all later ones
}

func (w *writes) add(o *op) {
	if n := len(w.longest); n == 0 || o.ret > w.longest[n-1].ret {
		w.longest = append(w.longest, o)
	}
	n := len(w.shortest)
	for n > 0 && w.shortest[n-1].ret >= o.ret {
		n--
	}
	w.shortest = append(w.shortest[:n], o)
}

// lastOf returns the last operation of the prefix for which in is true, or nil.
func lastOf(ops []*op, in func(*op) bool) *op {
	if n := sort.Search(len(ops), func(i int) bool { return !in(ops[i]) }); n > 0 {
		return ops[n-1]
	}
	return nil
}

// source returns the write that r is most likely to have seen: of those that were called before r
// returned, the last to return. It returns nil if there is none.
func (w *writes) source(r *op) *op {
	if w == nil {
		return nil
	}
	return lastOf(w.longest, func(o *op) bool { return o.call < r.ret })
}

// before returns the last write to be called of those that returned before r's call, or nil.
func (w *writes) before(r *op) *op {
	return lastOf(w.shortest, func(o *op) bool { return o.ret < r.call })
}

// visible reports whether there is a source, and no write certainly came between it and r.
func (w *writes) visible(source, r *op) bool {
	last := w.before(r)
	return source != nil && (last == nil || last.call < source.ret)
}

// A writeIndex holds writes together, and by the number of their value.
type writeIndex struct {
	writes
	of map[int]*writes
}

// indexWrites indexes the changes that match. The operations are sorted by call.
func indexWrites(ops []op, match func(*op) bool) *writeIndex {
	index := &writeIndex{of: map[int]*writes{}}
	for i := range ops {
		if o := &ops[i]; o.changes() && match(o) {
			if index.of[o.n] == nil {
				index.of[o.n] = new(writes)
			}
			index.add(o)
			index.of[o.n].add(o)
		}
	}
	return index
}

// found returns the number of the value that an operation found in the register, if it says so.
func (o *op) found() (n int, ok bool) {
	if o.kind == swap {
		return o.e, !o.refused
	}
	return o.n, o.kind == read
}

// staleRead looks for an operation that found a value which had certainly been overwritten. This
// most common violation needs no search, however many clients and timeouts there are. It returns
// the write of the value, the later write and the operation, or nil.
func staleRead(ops []op) (core []op) {
	all := indexWrites(ops, func(*op) bool { return true })
	for i := range ops {
		r := &ops[i]
		n, ok := r.found()
		if !ok || r.outcome != done {
			continue
		}
		source, last := all.of[n].source(r), all.before(r)
		if last != nil && (source != nil || n == 0) && !all.visible(source, r) {
			return withoutWrites(ops, func(o *op) bool { return o != source && o != last && o != r })
		}
	}
	return nil
}

// withoutWrites removes operations on a register, and with a write the reads that depend on it. A
// swap that depends on it stays, as a plain write.
func withoutWrites(ops []op, gone func(*op) bool) (rest []op) {
	var all writes
	for i := range ops {
		if ops[i].changes() {
			all.add(&ops[i])
		}
	}
	removed, kept := indexWrites(ops, gone), indexWrites(ops, func(o *op) bool { return !gone(o) })
	for i := range ops {
		o := &ops[i]
		if gone(o) || o.refused && all.visible(removed.source(o), o) {
			continue
		}
		n, ok := o.found()
		source := removed.of[n].source(o)
		// A stale read depends on its write too, or the report would claim that there was none.
		depends := ok && source != nil && (all.visible(source, o) || n != 0 && kept.of[n].source(o) == nil)
		if depends && o.kind == read {
			continue
		}
		if rest = append(rest, *o); depends {
			rest[len(rest)-1].kind = write
		}
	}
	return rest
}
