package leaks

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
)

// A resource belongs to the leak of another one if that keeps it: it waits for the other, or the other
// has yet to release it. The evidence is what goroutines are blocked on, and who has created what.

// Cause follows a resource to the member of some classes that keeps it, and so on, and returns the last one.
func (c Census) Cause(r *Resource, classes []Class) *Resource {
	var rest []*Resource
	for _, class := range classes {
		rest = append(rest, c[class]...)
	}
	for {
		rest = slices.DeleteFunc(rest, r.isLike) // which also ends cycles
		i := slices.IndexFunc(rest, r.isKeptBy)
		if i < 0 {
			return r
		}
		r = rest[i]
	}
}

func (r *Resource) isLike(other *Resource) bool {
	return r.Class == other.Class && r.wait() == other.wait()
}

// Remove removes the resources of some origins, those that they keep, and so on.
func (c Census) Remove(origins []Origin) {
	if len(origins) == 0 {
		return
	}
	removed := c.take(func(r *Resource) bool { return slices.ContainsFunc(origins, r.Origin().Is) })
	for len(removed) > 0 {
		keepers := map[any][]*Resource{}
		for _, k := range removed {
			for _, link := range k.links() {
				keepers[link] = append(keepers[link], k)
			}
		}
		removed = c.take(func(r *Resource) bool {
			return slices.ContainsFunc(r.links(), func(link any) bool { return slices.ContainsFunc(keepers[link], r.isKeptBy) })
		})
	}
}

// links returns the goroutines, connections and hosts by which r may keep a resource, or be kept. Both share
// one, so a census of thousands need not compare all pairs.
func (r *Resource) links() []any {
	var links []any
	if g := r.Goroutine; g != nil {
		links = append(links, g.Number, g.Parent, cmp.Or(g.Holder, g.Number))
	}
	if r.inStandardLibrary() {
		links = append(links, r.Host)
	}
	d := cmp.Or(r.Descriptor, r.awaited)
	if d == nil {
		return links
	}
	links = append(links, d)
	if d.Connection != nil {
		links = append(links, d.Connection)
	}
	if r.Kind == Dialed {
		links = append(links, d.Connection.Client, d.Connection.Server)
	}
	if r.Descriptor != nil && d.Opener != nil {
		links = append(links, d.Opener.Number)
	}
	return links
}

func (c Census) take(condition func(*Resource) bool) (taken []*Resource) {
	for class, members := range c { //dst:ignore mapiter its caller only searches the result
		c[class] = nil
		for _, r := range members {
			if condition(r) {
				taken = append(taken, r)
			} else {
				c.add(r)
			}
		}
	}
	return taken
}

func (r *Resource) isKeptBy(k *Resource) bool {
	switch {
	case k.Kind == Dialed && r.serves(k):
		return true
	case k.Goroutine != nil && r.Goroutine != nil:
		return k.holdsUp(r)
	case k.Goroutine != nil:
		return k.holdsOpen(r)
	case r.Goroutine != nil && k.Kind != Accepted: // the place of an accept says nothing about a leak
		return r.awaited == k.Descriptor || !r.Goroutine.Lost && r.wasStartedWith(k)
	}
	return false
}

// serves reports whether r lasts as long as a dialed connection: as the server's end, or as a goroutine at
// either end. Those of the standard library have no trace of their connection unless they are blocked on it.
func (r *Resource) serves(dialed *Resource) bool {
	connection := dialed.Descriptor.Connection
	switch {
	case r.Goroutine == nil:
		return r.Descriptor.Connection == connection && !r.Broken
	case r.awaited != nil:
		return r.awaited.Connection == connection
	case r.Blocked != "" || r.Goroutine.Lost:
		return false
	}
	return (r.Host == connection.Client || r.Host == connection.Server) && r.inStandardLibrary()
}

// holdsOpen reports whether the goroutine r is the one that would close a descriptor.
func (r *Resource) holdsOpen(d *Resource) bool {
	opener := d.Descriptor.Opener
	switch {
	case r.awaited == d.Descriptor:
		return d.Kind == Accepted
	case opener == nil:
		return false
	case opener.Number == r.Goroutine.Number:
		return r.Blocked != ""
	case d.Kind == Accepted:
		servesAnother := r.awaited != nil && kindOf(r.awaited) == Accepted
		return r.Goroutine.Parent == opener.Number && !servesAnother
	}
	return r.Goroutine.Lost && r.wasStartedWith(d)
}

// wasStartedWith reports whether one call has opened a descriptor and started the goroutine r.
func (r *Resource) wasStartedWith(d *Resource) bool {
	opener := d.Descriptor.Opener
	return opener != nil && opener.Number == r.Goroutine.Parent && isWithin(opener, r.Created)
}

// holdsUp reports whether the goroutine r keeps another one from ending.
func (r *Resource) holdsUp(other *Resource) bool {
	g, waiter := r.Goroutine, other.Goroutine
	switch {
	case waiter.Holder != 0:
		return waiter.Holder == g.Number || waiter.Holder == g.Holder
	case waiter.Lost && !g.Lost: // or else g could wake it
		return false
	case waiter.Parent == g.Number:
		awaitsSignal := !joins(g, waiter) && !other.Locking()
		isAbandoned := waiter.Lost && !isWithin(g, waiter.Creator) // by a call that has returned
		return r.Blocked != "" && awaitsSignal && !isAbandoned
	case r.awaited != nil && areSiblings(g, waiter): // as the write loop beside a read loop
		if waiter.Creator.Function == g.Creator.Function || !waiter.Creator.InMainModule() {
			return true
		}
	}
	return joins(waiter, g)
}

// joins reports whether a goroutine waits for the end or the result of a worker.
func joins(g, worker *inventory.Goroutine) bool {
	isChild := worker.Parent == g.Number
	if !isChild && !areSiblings(g, worker) {
		return false
	}
	if g.Lost && !worker.Lost { // or else the worker could wake it
		return false
	}
	receives := g.State == "chan receive" || g.State == "select"
	awaitsResult := isChild && receives && event.Innermost(g.Frames).Function == worker.Creator.Function
	mayAwaitSignal := worker.State == "select"
	return g.State == "sync.WaitGroup.Wait" || awaitsResult && !mayAwaitSignal
}

// areSiblings reports whether one goroutine has started two others, for different jobs.
func areSiblings(a, b *inventory.Goroutine) bool {
	return a.Parent == b.Parent && a.Creator != b.Creator
}

// isWithin reports whether the function of a frame is on the stack of a goroutine.
func isWithin(g *inventory.Goroutine, f event.Frame) bool {
	return slices.ContainsFunc(g.Frames, func(own event.Frame) bool { return own.Function == f.Function })
}
