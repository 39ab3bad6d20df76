package shrink

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
)

// The methods in this file choose the acts that an attempt keeps.

// lastActs returns the last n acts, but fewer than the run's size.
func (m *sampler) lastActs(n int) []*track.Act { return m.lastOf(m.acts, n) }

func (m *sampler) lastOf(list []*track.Act, n int) []*track.Act {
	return list[max(0, len(list)-min(n, m.size-1)):]
}

// lastOnVictim is like lastActs, for the acts on the victim. The earlier ones tend to prepare the state
// that the last one hits.
func (m *sampler) lastOnVictim(n int) []*track.Act {
	return m.lastOf(slices.DeleteFunc(slices.Clone(m.acts), func(a *track.Act) bool { return hostOf(a) != m.victim }), n)
}

// afterRestart returns the last act on the victim, and the last n-1 before it that have ended its
// process. Without those, a run does not get to the points of a recovery.
func (m *sampler) afterRestart(n int) []*track.Act {
	last := m.lastOnVictim(1)[0]
	earlier := slices.DeleteFunc(slices.Clone(m.acts[:slices.Index(m.acts, last)]), func(a *track.Act) bool {
		ends := a.Kind.Kills() || a.Kind == point.Stop
		return !ends || !slices.Contains(a.Hosts, m.victim)
	})
	return m.lastOf(append(earlier, last), n)
}

// victimOf returns the host of the latest act on one that a failure's message names, or else that of
// the last act. The acts that follow on other hosts often only set the timing.
func victimOf(message string, acts []*track.Act) string {
	words := event.Words(message)
	for _, a := range slices.Backward(acts) {
		if host := hostOf(a); host != "" && slices.Contains(words, host) {
			return host
		}
	}
	return hostOf(acts[len(acts)-1])
}

// hostOf returns the host whose process or disk an act affects, or "" if it affects the network.
func hostOf(a *track.Act) string {
	switch {
	case a.Kind == point.Fail && a.Site != nil:
		return a.Site.Host
	case len(a.Hosts) == 1:
		return a.Hosts[0]
	}
	return ""
}

// someActs draws n acts, but fewer than the run's size. It prefers the latest, rare kinds, and those
// with a high weight.
func (m *sampler) someActs(n int) []*track.Act {
	kinds := map[point.Kind]int{}
	for _, a := range m.acts {
		kinds[a.Kind]++
	}
	rank := map[*track.Act]float64{}
	for i, a := range m.acts {
		age := float64(len(m.acts) - i)
		weight := 8/(age*age) + m.weight(a)/float64(kinds[a.Kind])
		rank[a] = m.random.Exp() / weight // the lowest are a weighted sample
	}
	list := slices.SortedStableFunc(slices.Values(m.acts), func(a, b *track.Act) int { return cmp.Compare(rank[a], rank[b]) })
	list = list[:min(n, m.size-1, len(list))]
	return slices.DeleteFunc(slices.Clone(m.acts), func(a *track.Act) bool { return !slices.Contains(list, a) })
}

// window returns a few consecutive acts, which may do the damage, and the last one, which exposes it.
func (m *sampler) window() []*track.Act {
	to := 1 + m.random.N(len(m.acts))
	from := max(to-min(readable, m.size-2), 0)
	return slices.Compact(slices.Concat(m.acts[from:to], m.lastActs(1)))
}
