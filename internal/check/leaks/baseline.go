package leaks

import "github.com/dstkit/dst/internal/event"

// A Baseline holds what is usual for a world's hosts. The zero Baseline is empty.
type Baseline struct {
	most      map[Site]int // of any host, since hosts may swap roles
	unwatched map[stock]int
}

// A stock is the resources of one kind on one host.
type stock struct {
	host string
	kind Kind
}

func (c Class) stock() stock { return stock{c.Host, c.Kind} }

func (s Site) unwatched() bool { return s.Created == event.Frame{} }

// Add adds a quiet state, and reports whether it has more goroutines of some site than earlier ones.
func (b *Baseline) Add(l Levels) (grown bool) {
	if b.most == nil {
		b.most, b.unwatched = map[Site]int{}, map[stock]int{}
	}
	for c, n := range l {
		grown = grown || c.Kind == Goroutine && n > b.most[c.Site]
		b.most[c.Site] = max(b.most[c.Site], n)
		if c.unwatched() && !c.Broken {
			b.unwatched[c.stock()] = max(b.unwatched[c.stock()], n)
		}
	}
	return grown
}

// Usual returns how many members a class had in a quiet state.
func (b *Baseline) Usual(c Class) int { return b.most[c.Site] }

// Suspects returns the classes that have more members than usual.
func (b *Baseline) Suspects(l Levels) []Class {
	return l.Select(func(c Class) bool { return l[c] > b.Usual(c) && !b.reopened(c.stock(), l) })
}

// reopened reports whether the surplus of a stock only replaces descriptors that preceded the
// workload, as the listener of a restarted host does. The place of those was never known.
func (b *Baseline) reopened(s stock, l Levels) bool {
	room := b.unwatched[s]
	for c, n := range l {
		if c.stock() == s && c.unwatched() {
			room -= n
		} else if c.stock() == s {
			room -= max(0, n-b.Usual(c))
		}
	}
	return room >= 0
}
