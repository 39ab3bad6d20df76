package sched

// A simulated server responds in microseconds, so a test's set-up uses the whole budget for stalls,
// and the test ends before that has recovered. In some seeds, the goroutines that use a server, and
// the server's own, therefore wake late on budgets of their own.

// lateWakeups holds the state of those stalls.
type lateWakeups struct {
	kinds    lateKinds
	awaiting map[uint32]bool       // the goroutines that have not woken since their last request
	clients  map[uint64]*lateParty // by the key of the goroutine
	machines map[*Machine]*lateParty
}

// lateKinds is the set of wakeups that a seed delays.
type lateKinds uint8

const (
	lateResponses lateKinds = 1 << iota // a client's first wakeup after a request
	lateOthers                          // its other wakeups
	lateServers                         // those on a machine that has received a request
)

// lateMixes are equally likely. None delays both sides, since their budgets would add up.
var lateMixes = [...]lateKinds{0, lateServers, lateServers, lateResponses, lateResponses, lateResponses | lateOthers, lateResponses | lateOthers, lateOthers}

// A lateParty is a goroutine that makes requests, or a machine that receives them.
type lateParty struct {
	stallBudget
	wakeups map[uint64]uint64 // by [lateWakeup.series]
}

// Requested notes that the calling goroutine sends data to a server. It has an effect only after
// [World.SetMaxStall].
func (w *World) Requested(server *Machine) {
	s := &w.stalls
	if !s.mayBeLate || s.mix == nil || s.mix.whole || !CurrentProcess().m.stalls {
		return
	}
	if s.late == nil {
		kinds := lateMixes[mix(s.mix.key)%uint64(len(lateMixes))]
		s.late = &lateWakeups{kinds, map[uint32]bool{}, map[uint64]*lateParty{}, map[*Machine]*lateParty{}}
		s.rt.masks = s.masks()
	}
	s.late.awaiting[CurrentGoroutine()] = true
	if s.late.machines[server] == nil {
		s.late.machines[server] = w.newLateParty()
	}
	s.late.machines[server].earn(w.rt.now)
}

func (w *World) newLateParty() *lateParty {
	return &lateParty{newStallBudget(w.stalls.bound, w.rt.now), map[uint64]uint64{}}
}

// earn adds the credit of one request.
func (p *lateParty) earn(now int64) {
	const requestsPerBound = 100 // a real server takes about that share of the default bound to respond
	p.advance(max(p.at, now), false)
	p.credit = min(p.bound, p.credit+p.bound/requestsPerBound)
}

// masks returns the sites at which the runtime has to ask, unless the whole process is stalled.
func (s *stalls) masks() [moments]uint64 {
	masks := noSites
	if s.mix != nil {
		masks = s.mix.masks
	}
	if s.late != nil {
		masks[Waking] = 0
	}
	if s.replies != nil || s.arrived != nil {
		masks[Running] = 0
	}
	return masks
}

// A lateWakeup is a wakeup that may be late. Its party is nil for any other stallPoint.
type lateWakeup struct {
	party  *lateParty
	series uint64  // the first wakeups of each series are the most likely to be late
	least  float64 // the chance of the later ones
}

// classifyWakeup classifies a wakeup of the calling goroutine on machine m, after the first request.
func (w *World) classifyWakeup(m *Machine, at *stallPoint) lateWakeup {
	const steadyChance = 1.0 / 32
	l := w.stalls.late
	if server := l.machines[m]; server != nil && l.kinds&lateServers != 0 {
		return lateWakeup{server, at.goroutine, steadyChance}
	}
	client := l.clients[at.goroutine]
	if !l.awaiting[CurrentGoroutine()] {
		if l.kinds&lateOthers == 0 || !m.stalls {
			return lateWakeup{}
		}
		return lateWakeup{client, at.site, 0}
	}
	delete(l.awaiting, CurrentGoroutine())
	if client == nil {
		client = w.newLateParty()
		l.clients[at.goroutine] = client
	}
	if client.earn(w.rt.now); l.kinds&lateResponses == 0 || !m.stalls {
		return lateWakeup{}
	}
	return lateWakeup{client, at.goroutine, steadyChance}
}

// drawLateness decides how late a wakeup is.
func (w *World) drawLateness(at *stallPoint, wake lateWakeup) stallLength {
	p := wake.party
	p.wakeups[wake.series]++
	p.advance(max(p.at, w.rt.now), false)
	n := p.wakeups[wake.series]
	r := Stream{state: mix(mix(w.stalls.mix.key+at.goroutine) ^ mix(wake.series) ^ n)}
	if ds := w.decisions; ds != nil {
		r.state ^= ds.salt ^ ds.change(r.state)
	}
	if !r.Chance(max(wake.least, 1/float64(n+2))) {
		return stallLength{}
	}
	length := p.credit
	if r.N(2) == 0 {
		length = min(length, logUniform(&r, p.bound>>8+1, p.bound))
	}
	p.advance(p.at+length, true)
	return stallLength{most: length}
}
