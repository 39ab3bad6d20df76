package oracle

// A state holds a model's state during a search, as cells that start at zero. Changes can be
// undone, and the hash is updated with each, so a step costs the same however large the state is.
type state struct {
	cells []int
	undo  []change
	hash  hash // of the cells that are not zero
}

// A change records the value that a cell had.
type change struct{ cell, old int }

// A hash identifies a state. With 128 bits, a collision within a search's budget is negligible.
type hash struct{ lo, hi uint64 }

func (s *state) get(cell int) int { return s.cells[cell] }

func (s *state) add(cell, delta int) { s.set(cell, s.cells[cell]+delta) }

func (s *state) set(cell, value int) {
	if old := s.cells[cell]; old != value {
		s.undo = append(s.undo, change{cell, old})
		s.cells[cell] = value
		s.hash.toggle(cell, old)
		s.hash.toggle(cell, value)
	}
}

// A checkpoint is an earlier state to return to.
type checkpoint struct {
	changes int
	hash    hash
}

func (s *state) checkpoint() checkpoint { return checkpoint{len(s.undo), s.hash} }

func (s *state) restore(to checkpoint) {
	for i := len(s.undo) - 1; i >= to.changes; i-- {
		s.cells[s.undo[i].cell] = s.undo[i].old
	}
	s.undo, s.hash = s.undo[:to.changes], to.hash
}

// toggle adds a cell's value to the hash, or removes it (Zobrist hashing).
func (h *hash) toggle(cell, value int) {
	if value == 0 {
		return
	}
	h.lo ^= mix(mix(uint64(2*cell+1)) + uint64(value))
	h.hi ^= mix(mix(uint64(2*cell+2)) + uint64(value))
}

// mix is the output function of SplitMix64.
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
