package record

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

const maxAccesses = 1 << 19

// Held records that a fault keeps the calling goroutine where it is.
func (r *Recorder) Held(a point.Action) {
	before, after := a.StallTimes()
	e := r.Add(r.Locate(event.Event{
		Kind: event.Stall, Host: sched.CurrentProcess().Machine().Name(), End: r.world.Elapsed() + before + after,
		Text: fmt.Sprintf("goroutine %d is stalled", sched.CurrentGoroutine()),
	}))
	r.Run.Holds = append(r.Run.Holds, event.Hold{Event: e, Kind: a.Kind, Stall: a.Stall})
}

// Watch records the accesses in a window. It is called before the run.
func (r *Recorder) Watch(w event.Window) {
	r.window = w
	r.reads = map[event.Inlet]event.SocketRead{}
	r.earlier = map[uint32][]event.SharedAccess{}
	r.world.ObserveAccesses(func(object uintptr, kind sched.Access, word uint32) {
		r.access(event.SharedAccess{Kind: kind, Object: object, Word: word})
	})
}

// access adds an access of the calling goroutine. Of those before the window, it keeps each goroutine's
// last ones, since they say what it was waiting for.
func (r *Recorder) access(a event.SharedAccess) {
	const selectCases = 8
	a.At = r.world.Elapsed()
	a.Go = sched.CurrentGoroutine()
	if a.At > r.window.To || len(r.Run.Accesses) >= maxAccesses || sched.CurrentProcess().Machine().Name() != r.window.Host {
		return
	}
	if a.At < r.window.From {
		list := r.earlier[a.Go]
		r.earlier[a.Go] = append(list[max(0, len(list)-selectCases):], a)
		return
	}
	r.Run.Accesses = slices.Insert(r.Run.Accesses, 0, r.earlier[a.Go]...)
	delete(r.earlier, a.Go)
	a.Stack = r.origin().stack
	for g := range r.world.Lineage {
		if g.Number != a.Go {
			a.Parent = g.Number
			break
		}
	}
	r.Run.Accesses = append(r.Run.Accesses, a)
}

// read notes a successful read of a host.
func (r *Recorder) read(host, proto string, c *point.SocketCall) {
	from := event.InletOf(proto, netip.AddrPortFrom(c.Remote.Addr().Unmap(), c.Remote.Port()).String(), c.Local.Port())
	r.readers[inlet{host, from}] = sched.CurrentGoroutine()
	if host != r.window.Host {
		return
	}
	read := r.reads[from]
	read.Src = from.Src
	read.Port = from.Port
	r.access(event.SharedAccess{Read: &read})
	r.reads[from] = event.SocketRead{Nth: read.Nth + 1, Previous: r.world.Elapsed()}
}
