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

	due     int64            // when the delay of the first cue ends
	matches int              // the visits of its place since due
	visits  []map[string]int // of each cue's place by each host, since the previous fault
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

// awaitCue starts to wait for the next cue after a fault, if there is one.
func (e *Engine) awaitCue() {
	c := &e.casting
	if len(c.cues) == 0 {
		return
	}
	c.visits = nil
	for range c.cues {
		c.visits = append(c.visits, map[string]int{})
	}
	e.scheduleCue(e.sim.Now())
}

// scheduleCue begins the delay of the next cue at a time.
func (e *Engine) scheduleCue(from int64) {
	c := &e.casting
	cue := &c.cues[0]
	if targets := names(e.targets()); cue.Fresh && len(targets) > 0 {
		shift := cue.Shift % len(targets)
		c.parts = targets
		c.actors = slices.Concat(targets[shift:], targets[:shift])
		c.fixed = nil
	}
	c.due = from + int64(cue.Delay) + int64(cue.Share*float64(e.config.Until))
	c.matches = 0
}

// skipExpiredCues gives up on places that the run does not reach, perhaps for lack of an earlier fault.
func (e *Engine) skipExpiredCues() {
	c := &e.casting
	for len(c.cues) > 1 && c.cues[0].Wait > 0 {
		expiry := c.due + int64(c.cues[0].Wait)
		if e.sim.Now() < expiry {
			return
		}
		c.cues = c.cues[1:]
		c.visits = c.visits[1:]
		e.scheduleCue(expiry)
	}
}

// offerCue replaces the next cue by a step if this visit is to trigger it. A run that has that step from
// the start is the same.
func (e *Engine) offerCue(v *track.Visit) {
	c := &e.casting
	e.skipExpiredCues()
	for i := range c.cues {
		if place := c.placeOn(v.Host, c.cues[i].Place); place.Matches(&v.Visit) {
			c.visits[i][v.Host]++
		}
	}
	s := c.cues[0].Step
	left := time.Duration(c.due - e.sim.Now())
	switch {
	case s.Op == 0 && v.Op&point.All != 0:
		s.Place = v.Place()
		s.Nth = 1
		s.Later = max(left, 0)
	case left > 0 || !e.matchPlace(&s, v):
		return
	}
	s.Action = s.Renamed(c.actor)
	c.fixed = append(c.fixed, s.Victim())
	e.steps = append(e.steps, step{Trigger: point.Trigger{Step: s, Seen: s.Nth - 1}, index: c.index})
	c.cues = c.cues[1:]
	c.index++
}

// placeOn returns the place of a cue on a host, with any target as its peer.
func (c *casting) placeOn(host string, p point.Place) point.Place {
	p.Host = host
	if slices.Contains(c.parts, p.Peer) {
		p.Peer = ""
	}
	return p
}

// matchPlace reports whether a visit triggers the next cue, which is due. It then has moved s there.
func (e *Engine) matchPlace(s *point.Step, v *track.Visit) bool {
	c := &e.casting
	actor := c.actor(s.Host)
	s.Place = c.placeOn(v.Host, s.Place)
	swaps := c.isFree(actor) && c.isFree(v.Host)
	if !s.Matches(&v.Visit) || actor != v.Host && !swaps {
		return false
	}
	if caller := c.cues[0].Caller; caller != 0 && caller != e.points.Caller() {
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
	s.Nth = c.visits[0][v.Host]
	return true
}

// plansStep reports whether a step or a cue that has yet to happen has a property.
func (e *Engine) plansStep(has func(point.Step) bool) bool {
	return slices.ContainsFunc(e.steps, func(s step) bool { return has(s.Step) }) ||
		slices.ContainsFunc(e.casting.cues, func(c point.Cue) bool { return has(c.Step) })
}
