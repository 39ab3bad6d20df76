package diagnose

import (
	"runtime"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// maxDraws bounds the draws of each source that a run observes, since each costs a stack trace.
const maxDraws = 1 << 17

// A drawSite is a line of the program that draws from one source, with the line that calls it.
type drawSite struct {
	source sched.DrawSource
	place  string
	line   string // see [ownLine]
}

// A drawLog holds the draws of a run. What a goroutine draws depends on how often it has reached a
// scheduling point, so only a replay of the log gives another schedule the same values.
type drawLog struct {
	sites  []drawSite // in the order of their first draws
	drawn  map[drawSite][]sched.Draw
	places map[[64]uintptr]drawSite // by stack
}

// A redraw is the change that a replay makes to a log. The zero value changes nothing.
type redraw struct {
	sites []drawSite
	salt  uint64 // selects the new values
}

// firstSalt gives small maps the order of insertion, which is the one that tests tend to assume.
const firstSalt = 1

// observe returns an observer that passes each draw to f, with its site.
func (l *drawLog) observe(f func(drawSite, sched.Draw) sched.Draw) sched.DrawObserver {
	counts := map[sched.DrawSource]int{}
	return func(d sched.Draw) sched.Draw {
		if counts[d.Source]++; counts[d.Source] > maxDraws {
			return d
		}
		var stack [64]uintptr
		n := runtime.Callers(2, stack[:])
		site, ok := l.places[stack]
		if !ok {
			pcs := slices.Clone(stack[:n])
			site = drawSite{place: place(pcs), line: ownLine(event.ProgramStack(pcs))}
			l.places[stack] = site
		}
		site.source = d.Source
		return f(site, d)
	}
}

// record empties the log, and returns the observer that fills it.
func (l *drawLog) record() sched.DrawObserver {
	*l = drawLog{drawn: map[drawSite][]sched.Draw{}, places: map[[64]uintptr]drawSite{}}
	return l.observe(func(site drawSite, d sched.Draw) sched.Draw {
		if l.drawn[site] == nil {
			l.sites = append(l.sites, site)
		}
		l.drawn[site] = append(l.drawn[site], d)
		return d
	})
}

// replay returns an observer that repeats the logged draws, except those that r changes.
func (l *drawLog) replay(r redraw) sched.DrawObserver {
	decks := map[drawSite]*deck{}
	return l.observe(func(site drawSite, d sched.Draw) sched.Draw {
		if decks[site] == nil {
			decks[site] = newDeck(l.drawn[site])
		}
		logged, ok := decks[site].deal(d.Goroutine)
		if ok {
			d = logged
		}
		// A run that gets further than the logged one must not fail by its new draws under every salt.
		further := !ok && r.salt != 0 && site.source != sched.Generator
		switch {
		case !further && !slices.Contains(r.sites, site):
		case site.source == sched.MapOrder && r.salt == firstSalt:
			d.Value = 0
		case ok:
			d.Value = sched.NewStream(d.Value^r.salt, site.place).Uint64()
		default:
			d.Value, d.Offset = sched.NewStream(decks[site].dealt<<32^r.salt, site.place).Uint64(), 0
		}
		return d
	})
}

// A deck hands out the logged draws of a site. A goroutine gets its own draws first, and then those
// of others, since another schedule may give the same work to another goroutine.
type deck struct {
	draws []sched.Draw
	own   map[uint64][]int // indexes in draws, by goroutine
	used  []bool
	first int // no draw before this one is left
	dealt uint64
}

func newDeck(draws []sched.Draw) *deck {
	k := &deck{draws: draws, own: map[uint64][]int{}, used: make([]bool, len(draws))}
	for i, d := range draws {
		k.own[d.Goroutine] = append(k.own[d.Goroutine], i)
	}
	return k
}

// deal returns the next draw for a goroutine, or false if none is left.
func (k *deck) deal(goroutine uint64) (sched.Draw, bool) {
	k.dealt++
	for k.first < len(k.draws) && k.used[k.first] {
		k.first++
	}
	next, own := k.first, k.own[goroutine]
	for len(own) > 0 && k.used[own[0]] {
		own = own[1:]
	}
	if k.own[goroutine] = own; len(own) > 0 {
		next = own[0]
	} else if next == len(k.draws) {
		return sched.Draw{}, false
	}
	k.used[next] = true
	return k.draws[next], true
}
