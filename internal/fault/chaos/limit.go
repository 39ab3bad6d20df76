package chaos

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/simnet"
)

// A resource is a part of a host that only one fault at a time may affect.
type resource uint8

const (
	process resource = iota + 1 // claiming it makes the host count as down
	disk
	clock
	uplink
)

// claim reserves a resource of the fault's first host, and returns that host.
func (f *fault) claim(r resource) Host {
	f.resource, f.claimed, f.Hosts = r, f.order[:1], names(f.order[:1])
	return f.order[0]
}

func (f *fault) holds(h Host, r resource) bool {
	return f.resource == r && slices.Contains(f.claimed, h)
}

func (e *Engine) holds(h Host, r resource) bool {
	return slices.ContainsFunc(e.active, func(f *fault) bool { return f.holds(h, r) })
}

// maxDown returns how many of n units may be down.
func (e *Engine) maxDown(n int) int { return max(0, cmp.Or(e.config.Down, max(1, (n-1)/2))) }

// allows reports whether adding f to everything that is already broken stays within the limits.
func (e *Engine) allows(f *fault) bool { return e.allowsWithout(f, nil) }

// allowsWithout is like allows, if some active faults end.
func (e *Engine) allowsWithout(f *fault, ending []*fault) bool {
	taken := func(h Host) bool { return !e.available(h, f.resource) }
	if !f.cutsShutdown && slices.ContainsFunc(f.claimed, taken) {
		return false
	}
	if f.rots && !e.mayDamage(f.claimed[0]) {
		return false
	}
	if f.resource != process && len(f.links) == 0 {
		return true
	}
	down, n := e.downWith(f, ending)
	return down <= e.maxDown(n)
}

// available reports whether a fault may claim a resource of h.
func (e *Engine) available(h Host, r resource) bool {
	return h.Running() && !h.Paused() && !e.holds(h, r) && e.stopping[h] == nil
}

// downWith returns how many of the n units would count as down if f began, and some faults ended. A host
// that has lost its disk counts even if it has been retired, until its replacement is ready.
func (e *Engine) downWith(f *fault, ending []*fault) (down, n int) {
	units := e.units(slices.DeleteFunc(slices.Concat(e.targets(), e.emptied), Host.Done))
	n = len(units)
	isDown := func(h Host) bool {
		released := slices.ContainsFunc(ending, func(other *fault) bool { return other.holds(h, process) })
		staysDown := !e.available(h, process) && !released
		unready := e.recovering[h] || slices.Contains(e.emptied, h)
		return staysDown || unready || f.holds(h, process)
	}
	up := slices.DeleteFunc(units, func(u unit) bool { return slices.ContainsFunc(u, isDown) })
	down = n - len(up)
	if !e.config.Split {
		down += e.isolated(f, ending, up, n)
	}
	return down, n
}

// isolated counts the units in up that, with f, could not exchange packets with a majority of all
// n units, themselves included. Of two equal halves, one counts.
func (e *Engine) isolated(f *fault, ending []*fault, up []unit, n int) int {
	inMinority, inHalf := 0, 0
	for _, reached := range e.reachedUnits(up, append(slices.Clip(e.active), f), ending) {
		if 2*reached < n {
			inMinority++
		} else if 2*reached == n {
			inHalf++
		}
	}
	return inMinority + inHalf/2
}

// reachedUnits counts, for each unit, the units with which it could exchange packets, itself included.
// The links of the faults count as cut, and those of the ending ones as healed. It uses indexes, since
// looking up each pair of hosts by name would take most of the time of a large cluster's run.
func (e *Engine) reachedUnits(units []unit, faults, ending []*fault) []int {
	var (
		stacks []*simnet.Stack
		unitOf []int
	)
	index := map[string]int{}
	for i, u := range units {
		for _, h := range u {
			index[h.String()] = len(stacks)
			stacks, unitOf = append(stacks, e.net.Lookup(h.String())), append(unitOf, i)
		}
	}
	healed, apart := square(len(stacks)), square(len(units))
	separate := func(from, to int) {
		a, b := unitOf[from], unitOf[to]
		apart[a][b], apart[b][a] = true, true
	}
	for _, f := range faults {
		ends := slices.Contains(ending, f)
		for _, l := range f.links {
			from, hasFrom := index[l[0]]
			to, hasTo := index[l[1]]
			switch {
			case !hasFrom || !hasTo || from == to:
			case ends:
				healed[from][to] = true
			default:
				separate(from, to)
			}
		}
	}
	for from, sender := range stacks {
		for to, receiver := range stacks {
			known := from == to || healed[from][to] || apart[unitOf[from]][unitOf[to]]
			if !known && !sender.Reaches(receiver) {
				separate(from, to)
			}
		}
	}
	reached := make([]int, len(units))
	for i, row := range apart {
		for _, isApart := range row {
			reached[i] += pick(isApart, 0, 1)
		}
	}
	return reached
}

// square returns a matrix with n rows and n columns.
func square(n int) [][]bool {
	return slices.Collect(slices.Chunk(make([]bool, n*n), max(n, 1)))
}

// inTheWay returns the active faults that end early to make room for f. See [fault.admitPause].
func (e *Engine) inTheWay(f *fault) (others []*fault) {
	if !f.displaces {
		return nil
	}
	for _, other := range e.active {
		if other.isDisplaceable() {
			others = append(others, other)
		}
	}
	return others
}

// isDisplaceable reports whether f may end early, and its hosts then count as up at once.
func (f *fault) isDisplaceable() bool {
	switch {
	case f.kind == nil || f.latest == nil:
		return false
	case f.empties || f.kind.custom != nil:
		return false
	case f.resource != process:
		return len(f.links) > 0 && f.duration < f.e.length(longTimeout) // a longer one is to outlast that
	case f.latest.Kind == point.Pause:
		return true
	}
	isDown := func(h Host) bool { return !h.Running() && f.e.stopping[h] == nil }
	return f.e.config.Ready == nil && len(f.claimed) == 1 && isDown(f.claimed[0])
}

func (e *Engine) displace(others []*fault) {
	for _, f := range others {
		e.world.Logf("fault %d ends early", f.Number)
		if a := f.latest; f.resource == process {
			before, _ := a.StallTimes()
			a.For = min(a.For, max(e.sim.Elapsed()-a.At-before, time.Nanosecond))
		}
		e.finish(f)
	}
}

// avoids reports whether the user has set aside the failures that need f. Disks see to timed errors
// and to lost data themselves.
func (e *Engine) avoids(f *fault) bool {
	if f.kind.custom != nil {
		return e.config.Avoided.Selects(point.CustomFaults, &point.Name{Subject: f.Kind})
	}
	if f.site == nil {
		return e.config.Avoided.Selects(f.family(), nil)
	}
	return e.config.Avoided.Selects(f.family(), &f.site.Name)
}

// exceedsMax reports whether Config.MaxFaults rules f out. So few faults would all hit a service that
// has only just started, so they begin at a random time. The steps of a scenario have no limit.
func (e *Engine) exceedsMax(f *fault) bool {
	if e.config.MaxFaults == 0 || f.key == point.StepSubject {
		return false
	}
	wait := e.draws("first fault", 0).Float64() * float64(e.length(halfOfRun))
	return len(e.begun) >= e.config.MaxFaults || e.sim.Now() < e.start+int64(wait)
}
