package sched

// A simulated server responds in microseconds, so a test makes all of its requests before the budget
// for stalls has recovered from the first. Races between requests would go unseen. In some seeds, a
// goroutine that has sent a request to a server therefore wakes late, on a budget of its own.

// lateResponses holds the state of those stalls.
type lateResponses struct {
	awaiting map[uint32]bool    // the goroutines that have not woken since their last request
	clients  map[uint64]*client // by the key of the goroutine
}

// A client is a goroutine that makes requests.
type client struct {
	stallBudget
	requests uint64
}

// requested notes that the calling goroutine sends data to a server.
func (w *World) requested() {
	s := &w.stalls
	if s.mix == nil || s.mix.whole || mix(s.mix.key)%3 == 0 || !CurrentProcess().m.stalls {
		return
	}
	if s.late == nil {
		s.late = &lateResponses{map[uint32]bool{}, map[uint64]*client{}}
		s.rt.masks = s.masks()
	}
	s.late.awaiting[CurrentGoroutine()] = true
}

// masks returns the sites at which the runtime has to ask, unless the whole process is stalled.
func (s *stalls) masks() [moments]uint64 {
	masks := s.mix.masks
	if s.late != nil {
		masks[Waking] = 0
	}
	return masks
}

// responded reports whether the calling goroutine wakes for the first time after a request.
func (l *lateResponses) responded(at stallPoint) bool {
	if l == nil || at.moment != Waking || !l.awaiting[CurrentGoroutine()] {
		return false
	}
	delete(l.awaiting, CurrentGoroutine())
	return true
}

// drawLateness decides how late a response is. A goroutine's first requests are the most likely to
// be late, so that a long set-up on one goroutine does not crowd out the work of the others.
func (w *World) drawLateness(at stallPoint) stallLength {
	const (
		requestsPerBound = 100 // a real server takes about that share of the default bound to respond
		leastChance      = 1.0 / 32
	)
	s := &w.stalls
	c := s.late.clients[at.goroutine]
	if c == nil {
		c = &client{stallBudget: newStallBudget(s.bound, w.rt.now)}
		s.late.clients[at.goroutine] = c
	}
	c.requests++
	c.advance(max(c.at, w.rt.now), false)
	c.credit = min(c.bound, c.credit+c.bound/requestsPerBound)
	r := Stream{state: mix(mix(s.mix.key+at.goroutine) ^ c.requests)}
	if ds := w.decisions; ds != nil {
		r.state ^= ds.salt ^ ds.change(r.state)
	}
	if !r.Chance(max(leastChance, 1/float64(c.requests+2))) {
		return stallLength{}
	}
	length := c.credit
	if r.N(2) == 0 {
		length = min(length, logUniform(&r, c.bound>>8+1, c.bound))
	}
	c.advance(c.at+length, true)
	return stallLength{most: length}
}
