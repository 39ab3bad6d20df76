package inhost

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// readings follows where and when the tests read the wall clock in one run.
type readings struct {
	seed   uint64
	sites  map[string]*readingSite // by name
	latest time.Duration           // of any reading, also in the standard library
	open   *reading                // that reading, if its site has kept it
}

// A readingSite is a line of the module that reads the clock, with the line that calls it.
type readingSite struct {
	name   string // the same in every build
	stack  []event.Frame
	visits uint64
	kept   reading // one of the visits, chosen by the seed
}

// A reading has the virtual times of itself and of its neighbors.
type reading struct{ previous, at, next time.Duration }

// siteOf returns the site of a reading, given its stack in the program, or nil. A dependency's
// function named Now counts as the clock itself.
func (r *readings) siteOf(stack []event.Frame, module string) *readingSite {
	own := func(f event.Frame) bool { return userLine([]event.Frame{f}, module) == f }
	for len(stack) > 0 && !own(stack[0]) && strings.HasSuffix(stack[0].Function, ".Now") {
		stack = stack[1:]
	}
	if len(stack) == 0 || !own(stack[0]) {
		return nil
	}
	stack = stack[:min(len(stack), 2)]
	name := fmt.Sprint(stack)
	if r.sites[name] == nil {
		r.sites[name] = &readingSite{name: name, stack: stack}
	}
	return r.sites[name]
}

// add records a reading. Its site may be nil.
func (r *readings) add(at time.Duration, s *readingSite) {
	if r.open != nil {
		r.open.next, r.open = at, nil
	}
	if s != nil {
		if s.visits++; sched.NewStream(r.seed+s.visits<<32, s.name).N(int(s.visits)) == 0 {
			s.kept, r.open = reading{r.latest, at, math.MaxInt64}, &s.kept
		}
	}
	r.latest = at
}

// A gap is the time directly before or after the reading that a site has kept.
type gap struct {
	site  *readingSite
	after bool
}

// bounds returns the interval (from, to] in which a boundary parts the reading from everything else.
// It is shorter than a step, in which the kernel or another host might read the clock.
func (g gap) bounds() (from, to time.Duration) {
	const widest = 500 * time.Nanosecond
	r := g.site.kept
	if g.after {
		return r.at, min(r.next, r.at+widest)
	}
	return max(r.previous, r.at-widest), r.at
}

// gaps returns all gaps in an order that depends only on the sites and the round. In the first round,
// those in test files come first: nearly every comparison of two readings has one there.
func (r *readings) gaps(round uint64) (list []gap) {
	for _, s := range r.sites {
		list = append(list, gap{s, false}, gap{s, true})
	}
	rank := func(g gap) uint64 {
		n := sched.NewStream(round, g.site.name, fmt.Sprint(g.after)).Uint64() >> 1
		if round == 0 && !strings.HasSuffix(g.site.stack[0].File, "_test.go") {
			n |= 1 << 63
		}
		return n
	}
	slices.SortFunc(list, func(a, b gap) int { return cmp.Compare(rank(a), rank(b)) })
	return list
}
