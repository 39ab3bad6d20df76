package sched

import "time"

// A Quirk is a behavior that Linux or Go may show instead of the tidiest one. The seed decides once
// for each host whether it has the quirk. Saved failures store these numbers.
type Quirk uint8

// The quirks.
const (
	LateTimers Quirk = iota // decided once for all hosts, since they share the virtual clock
	HashedDirectories
	CoarseTimes
	ReusedInodes
	ReusedPIDs
	ScatteredPIDs
	ShortReads
	LatePoller
	RandomAutobind
	ClockJitter // package runtime has this and the next two, in this order
	EqualTimes
	SplitPools
	NumQuirks
)

var quirkTexts = [NumQuirks]string{
	HashedDirectories: "listed a directory unsorted, in hash order as ext4 does",
	CoarseTimes:       "had coarse file timestamps, which advance only every few milliseconds",
	ReusedInodes:      "gave a new file the inode number of a deleted one",
	ReusedPIDs:        "reused its process IDs after a restart, as a container does",
	ScatteredPIDs:     "assigned process IDs with gaps and out of order",
	ShortReads:        "had a short read from a socket, which returned only part of the data that was sent",
	LatePoller:        "closed a descriptor before Go's poller noticed that it was ready",
	RandomAutobind:    "gave an unnamed Unix socket a random address",
	ClockJitter:       "had jitter in its clock readings, so ticks were uneven and the wall and monotonic clocks disagreed",
	EqualTimes:        "had two goroutines read the same time from the wall clock, as on two cores",
	SplitPools:        "missed items of a sync.Pool that were put on another core",
}

// clause says what a host with the quirk did.
func (q Quirk) clause(host string) string {
	if q == LateTimers {
		return "timers fired up to 1ms late, and together if they were due close to each other"
	}
	return "host " + host + " " + quirkTexts[q]
}

// The most by which a timeout is late under [LateTimers].
const (
	RuntimeSlack = time.Millisecond      // an idle Go runtime waits in whole milliseconds
	KernelSlack  = 50 * time.Microsecond // the default of PR_SET_TIMERSLACK
)

// A Timeout is the handler of an event that may fire late under [LateTimers].
type Timeout interface{ Slack() time.Duration }

// A quirkDraw is a machine's decision about one quirk.
type quirkDraw struct {
	made bool
	key  uint64
}

// Quirk returns 0 if the machine lacks a quirk, and otherwise a random key for the quirk's details.
// The first call makes the decision, so a run records only the quirks that could have affected it.
func (m *Machine) Quirk(q Quirk) uint64 {
	d := &m.quirks[q]
	if !d.made {
		d.made = true
		d.key = m.drawQuirk(q)
	}
	return d.key
}

// runtimeQuirk is [Machine.Quirk] for package runtime, which counts its quirks from 0. The test's body
// has none of them.
func runtimeQuirk(p *Process, quirk int) uint64 {
	if p.m.id == 0 {
		return 0
	}
	return p.m.Quirk(ClockJitter + Quirk(quirk)) //nolint:gosec // one of three
}

// drawQuirk enables a quirk in half of the seeds. It does not use Stream.On, because it may be called
// between the draws of another decision, and because a plan's salt must not change the result.
func (m *Machine) drawQuirk(q Quirk) uint64 {
	w := m.w
	if !w.Quirks {
		return 0
	}
	d := Decision{Choice: ChooseQuirk, Key: Thing(m.name).Key(), Nth: uint64(q), At: w.Now()}
	key := NewStream(w.seed, "quirk").first(d.Choice, d.Key, d.Nth)
	ds := w.decisions
	if ds != nil {
		key ^= ds.change(key)
	}
	if mix(key)>>63 == 0 {
		return 0
	}
	if ds != nil {
		if _, kept := ds.plan.keeps(d); !kept {
			return 0
		}
		d.About = q.clause(m.name)
		ds.quirks = append(ds.quirks, d)
	}
	return key
}

// wakeTime returns when an idle world wakes up for the timer or event that is due next.
//
// A real process oversleeps, and then fires all timers that are due, in order. The goroutines that
// they wake run in any order. Packets, faults and the timers of the test's body are never late: they
// end the sleep.
func (w *World) wakeTime(due int64) int64 {
	test := w.machines[0]
	punctual := test.quirks[LateTimers] == quirkDraw{made: true}
	if punctual || due <= w.rt.now || due >= w.limit {
		return due
	}
	// The search may reorder the runtime's heap of timers, which must not change a run without quirks.
	if !w.Quirks {
		return due
	}
	latest := w.queue.latestWake(0, min(due+int64(RuntimeSlack), w.limit))
	if latest > due && w.rt.bodyHasTimers {
		latest = rtNextTestTimer(latest)
	}
	if latest <= due {
		return due
	}
	key := test.Quirk(LateTimers)
	if key == 0 {
		return due
	}
	return min(due+lateness(key, due), latest)
}

// lateness returns by how many nanoseconds a sleep that should end at due is too long. The cube gives
// a median of 170 µs, as in real programs. Only the millisecond of due counts, so that the result
// rarely changes when minimization changes the schedule.
func lateness(key uint64, due int64) int64 {
	const levels = 1 << 10
	const spread = int64(RuntimeSlack - KernelSlack)
	draws := Stream{state: key ^ mix(uint64(due/1e6))} //nolint:gosec // times are positive
	x := draws.Int64N(levels)
	return int64(KernelSlack) + spread*x*x*x/(levels*levels*levels)
}

// latestWake returns the latest time, up to bound, at which no event in the subtree of entry i has
// exceeded its slack.
func (q *eventQueue) latestWake(i int, bound int64) int64 {
	if i >= len(q.heap) || q.heap[i].when >= bound {
		return bound
	}
	e := q.heap[i]
	timeout, ok := e.handler.(Timeout)
	if !ok {
		return e.when
	}
	bound = min(bound, e.when+int64(timeout.Slack()))
	bound = q.latestWake(2*i+1, bound)
	return q.latestWake(2*i+2, bound)
}
