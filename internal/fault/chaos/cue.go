package chaos

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
)

// A casting turns the cues of a scenario into steps, one at a time.
type casting struct {
	cues  []point.Cue // that are left
	index int         // of the first of them

	parts  []string // the targets, as the cues name them
	actors []string // the target that plays each part
	fixed  []string // the actors that keep their parts

	due     int64          // when the delay of the first cue ends
	visits  map[string]int // of its place by each host, since the previous fault
	matches int            // the visits since due
}

func (c *casting) actor(part string) string {
	if i := slices.Index(c.parts, part); i >= 0 {
		return c.actors[i]
	}
	return part
}

func (c *casting) isFree(actor string) bool {
	return slices.Contains(c.actors, actor) && !slices.Contains(c.fixed, actor)
}

// awaitCue starts to wait for the next cue, if there is one.
func (e *Engine) awaitCue() {
	c := &e.casting
	if len(c.cues) == 0 {
		return
	}
	cue := &c.cues[0]
	if targets := names(e.targets()); cue.Fresh && len(targets) > 0 {
		shift := cue.Shift % len(targets)
		c.parts = targets
		c.actors = slices.Concat(targets[shift:], targets[:shift])
		c.fixed = nil
	}
	c.due = e.sim.Now() + int64(cue.Delay) + int64(cue.Share*float64(e.config.Until))
	c.visits = map[string]int{}
	c.matches = 0
}

// offerCue replaces the next cue by a step if this visit is to trigger it. A run that has that step from
// the start is the same.
func (e *Engine) offerCue(v *track.Visit) {
	c := &e.casting
	s := c.cues[0].Step
	left := time.Duration(c.due - e.sim.Now())
	switch {
	case s.Op == 0 && v.Op&point.All != 0:
		s.Place = v.Place()
		s.Nth = 1
		s.Later = max(left, 0)
	case !c.matchPlace(&s, v, left):
		return
	}
	s.Action = s.Renamed(c.actor)
	c.fixed = append(c.fixed, s.Victim())
	e.steps = append(e.steps, step{Trigger: point.Trigger{Step: s, Seen: s.Nth - 1}, index: c.index})
	c.cues = c.cues[1:]
	c.index++
}

// matchPlace counts a visit, and reports whether it triggers the next cue. It then has moved s there.
func (c *casting) matchPlace(s *point.Step, v *track.Visit, left time.Duration) bool {
	actor := c.actor(s.Host)
	s.Host = v.Host
	if slices.Contains(c.parts, s.Peer) {
		s.Peer = ""
	}
	if !s.Matches(&v.Visit) {
		return false
	}
	c.visits[v.Host]++
	swaps := c.isFree(actor) && c.isFree(v.Host)
	if left > 0 || actor != v.Host && !swaps {
		return false
	}
	c.matches++
	if c.matches < cmp.Or(s.Nth, 1) {
		return false
	}
	if swaps {
		i := slices.Index(c.actors, actor)
		c.actors[slices.Index(c.actors, v.Host)] = actor
		c.actors[i] = v.Host
	}
	s.Nth = c.visits[v.Host]
	return true
}

// plansStep reports whether a step or a cue that has yet to happen has a property.
func (e *Engine) plansStep(has func(point.Step) bool) bool {
	return slices.ContainsFunc(e.steps, func(s step) bool { return has(s.Step) }) ||
		slices.ContainsFunc(e.casting.cues, func(c point.Cue) bool { return has(c.Step) })
}
