package chaos

import (
	"cmp"
	"slices"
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

// maxDown returns how many of n hosts may be down.
func (e *Engine) maxDown(n int) int { return max(0, cmp.Or(e.config.Down, max(1, (n-1)/2))) }

// allows reports whether adding f to everything that is already broken stays within the limits.
func (e *Engine) allows(f *fault) bool {
	if slices.ContainsFunc(f.claimed, func(h Host) bool { return !e.available(h, f.resource) }) {
		return false
	}
	if f.resource != process && len(f.links) == 0 {
		return true
	}
	down, n := e.downWith(f)
	return down <= e.maxDown(n)
}

// available reports whether a fault may claim a resource of h.
func (e *Engine) available(h Host, r resource) bool {
	return h.Running() && !h.Paused() && !e.holds(h, r) && e.stopping[h] == nil
}

// downWith returns how many of the n targets would count as down if f began.
func (e *Engine) downWith(f *fault) (down, n int) {
	hosts := slices.DeleteFunc(slices.Clone(e.targets()), Host.Done)
	n = len(hosts)
	up := slices.DeleteFunc(hosts, func(h Host) bool {
		return !e.available(h, process) || e.recovering[h] || f.holds(h, process)
	})
	down = n - len(up)
	if !e.config.Split {
		down += e.isolated(f, up, n)
	}
	return down, n
}

// isolated counts the hosts in up that, with f, could not exchange packets with a majority of all
// n hosts, themselves included. Of two equal halves, one counts.
func (e *Engine) isolated(f *fault, up []Host, n int) int {
	cut := map[link]bool{}
	for _, other := range append(slices.Clip(e.active), f) {
		for _, l := range other.links {
			cut[l] = true
		}
	}
	reaches := func(a, b Host) bool {
		return !cut[link{a.String(), b.String()}] && e.net.Reaches(a.String(), b.String())
	}
	inMinority, inHalf := 0, 0
	for _, a := range up {
		reached := 0
		for _, b := range up {
			if a == b || reaches(a, b) && reaches(b, a) {
				reached++
			}
		}
		if 2*reached < n {
			inMinority++
		} else if 2*reached == n {
			inHalf++
		}
	}
	return inMinority + inHalf/2
}
