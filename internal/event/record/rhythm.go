package record

import (
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// rhythms finds the places at which goroutines block, are woken, and block again. It takes samples, so
// it may miss a wait or underestimate it, but never invents one.
type rhythms struct {
	next   time.Duration // when a sample is due
	waits  map[waiter]seenWait
	places map[place]event.Rhythm
}

// A place is a stack on a host.
type place struct {
	host  string
	stack uint64 // a hash
}

type waiter struct {
	place
	goroutine uint32
}

// A seenWait is the latest wait of a waiter that a sample has seen.
type seenWait struct{ since, until time.Duration }

func placeOf(w *sched.Wait) place {
	const prime = 1099511628211
	p := place{host: w.Process}
	for _, f := range w.Stack {
		p.stack = (p.stack ^ uint64(f.PC)) * prime
	}
	return p
}

// beforeJump takes a sample if one is due. They become rarer, so that a long run has about a hundred.
func (r *Recorder) beforeJump(to int64) {
	const usual, share = 250 * time.Millisecond, 16
	if until := time.Duration(to - sched.Epoch); until >= r.rhythms.next && !r.stopped {
		r.rhythms.next = until + max(time.Millisecond, min(until, usual), until/share)
		r.rhythms.sample(r.world.Blocked(), until)
	}
}

// sample notes the goroutines that are blocked until some time, or longer.
func (r *rhythms) sample(waits []sched.Wait, until time.Duration) {
	for i := range waits {
		who, since := waiter{placeOf(&waits[i]), waits[i].Number}, time.Duration(waits[i].Since-sched.Epoch)
		if earlier, ok := r.waits[who]; ok && earlier.since != since {
			known := r.places[who.place]
			r.places[who.place] = event.Rhythm{Longest: max(known.Longest, earlier.until-earlier.since), Latest: max(known.Latest, since)}
		}
		r.waits[who] = seenWait{since, until}
	}
}
