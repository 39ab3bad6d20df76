package requests

import (
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A pair is two requests that may conflict. The first is the lab's own.
type pair struct {
	profiles [2]*profile
	mask     judge.Mask
	serial   judge.Serial
	settled  bool // the mask covers the serial orders
}

func (p *pair) sticky() bool { return p.profiles[0].sticky || p.profiles[1].sticky }

// race holds each of two requests at each statement in turn, while the other runs.
func (l *lab) race(a *profile, rival *Request) error {
	if only := l.hunt.Only; only != nil && only.Request+only.Rival != a.Index+rival.Index+2 {
		return nil
	}
	p, err := l.pairUp(a, rival)
	if p == nil {
		return err
	}
	l.coverage.Pairs++
	for held, own := range p.profiles {
		for i := range own.clean.Steps {
			if !isWorthHolding(own.clean.Steps, i) || held == 1 && own == a {
				continue
			}
			t := Trial{a.Index + 1, wire.Hold, own.Index + 1, i + 1, p.profiles[1-held].Index + 1}
			if _, err := l.try(t, p.overtake(held, t)); err != nil {
				return err
			}
		}
	}
	return nil
}

// pairUp returns nil if the rival does not work in this state, or if the two requests are independent.
func (l *lab) pairUp(a *profile, rival *Request) (*pair, error) {
	b, err := a, error(nil)
	if rival != a.Request {
		if a.sticky {
			l.close()
		}
		if b, err = l.start(rival); err == nil && (!b.clean.Replies[0].OK() || judge.Health(b.clean) != "") {
			return nil, nil
		} else if err == nil && len(l.hunt.policy.Work(b.clean)) == 0 {
			return nil, nil
		} else if err == nil {
			if rival.Index > a.Index {
				a.met = append(a.met, rival)
			}
			_, err = l.learn(b)
		}
	}
	if errors.Is(err, errUnbound) || errors.Is(err, errVaries) || errors.Is(err, errDisturbed) { // its own lab reports that
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	p := &pair{profiles: [2]*profile{a, b}, mask: a.mask.Join(b.mask)}
	if p.serial, err = p.runSerially(l, false, false); errors.Is(err, errUnhealthy) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if a != b && !judge.SharesRow(l.hunt.policy.Work(a.clean), b.clean.Changes) && p.mask.Independent(p.serial) {
		return nil, nil
	}
	return p, nil
}

var errUnhealthy = errors.New("a serial order has no result")

// runSerially runs the pair in both orders. With advance, it gets other IDs and times than before.
func (p *pair) runSerially(l *lab, fresh, advance bool) (s judge.Serial, err error) {
	for i, first := range p.profiles {
		if i == 1 && first == p.profiles[0] {
			s[1] = s[0]
			break
		}
		t := wire.Trial{Request: first.req}
		if advance && p.sticky() {
			t.Pause, t.Advance = pause, true
		}
		repeats := func(o *wire.Outcome) bool { return first.mask.Repeats(first.clean, o) }
		if s[i].First, err = l.runAsPlanned(t, fresh || p.sticky(), repeats); err != nil {
			return s, err
		} else if l.world == nil {
			return s, errUnhealthy
		}
		if s[i].Both, err = l.run(wire.Trial{Request: p.profiles[1-i].req, Continue: true}, false); err != nil {
			return s, err
		} else if s[i].Both.Disturbed || s[i].Both.Unended != nil || s[i].Both.Replies[0].Hung {
			return s, errUnhealthy
		}
	}
	return s, nil
}

// overtake is the experiment in which one request of the pair is held while the other runs.
func (p *pair) overtake(held int, t Trial) experiment {
	own, rival := p.profiles[held], p.profiles[1-held]
	plan := own.plan(t)
	plan.Rival, plan.Patience = rival.req, 2*rival.clean.Replies[0].Took+50*time.Millisecond
	planned := func(o *wire.Outcome) bool {
		return o.Hit && (len(rival.clean.Steps) == 0 || slices.ContainsFunc(o.Steps, func(s wire.Step) bool { return s.Actor == 1 }))
	}
	return func(l *lab, fresh bool) (*Sighting, error) {
		p := p
		if fresh { // findings are confirmed in parallel
			p = &pair{p.profiles, p.mask.Join(), p.serial, p.settled}
		}
		o, err := l.runAsPlanned(plan, fresh || p.sticky(), planned)
		s := &Sighting{Trial: t, Outcome: o, planned: own.clean.Steps, profiles: []*profile{own, rival}, mask: p.mask}
		if err != nil || len(o.Replies) < len(p.profiles) {
			return s, err
		}
		compareWith := func(serial judge.Serial) {
			s.serial = serial
			if held == 1 {
				s.serial = serial.Swap()
			}
			s.judge()
		}
		compareWith(p.serial)
		if s.Len() > 0 && !p.settled { // the second request may write values that it does not write alone
			again, err := p.runSerially(l, false, true)
			if err != nil {
				return unjudged(s, err)
			}
			p.settled = true
			p.mask.Learn(p.serial[0].Both, again[0].Both)
			p.mask.Learn(p.serial[1].Both, again[1].Both)
			s.judge()
		}
		if fresh && s.Kind != "" && !p.sticky() && judge.Health(o) == "" {
			if err := errors.Join(l.widen(p.mask, own), l.widen(p.mask, rival)); err != nil {
				return s, err
			}
			serial, err := p.runSerially(l, true, false)
			if err != nil {
				return unjudged(s, err)
			}
			compareWith(serial)
		}
		s.blame()
		return s, nil
	}
}

func unjudged(s *Sighting, err error) (*Sighting, error) {
	if s.Verdict = (judge.Verdict{}); errors.Is(err, errUnhealthy) {
		return s, nil
	}
	return s, err
}

// A round is a pass over the requests. The races that need a new world for each trial come last, so
// that a hunt whose time is up has tried something for every request.
type round int

const (
	cheapRound round = iota
	costlyRound
	rounds
)

// raceRound returns the round in which a request races with others.
func (r *Request) raceRound() round {
	if r.racer != nil && r.racer.sticky {
		return costlyRound
	}
	return cheapRound
}

// raceLater lets the lab's request race with the later ones that work in its state.
func (l *lab) raceLater() error {
	for _, rival := range l.hunt.rivals(l.state) {
		if rival.Index < l.state.Index {
			continue
		} else if err := l.race(l.state.racer, rival); err != nil {
			return err
		}
	}
	return nil
}

// raceEarlier lets the lab's request race with the earlier ones in whose states it did not work yet.
// Their labs have started before this one, and wait for no later lab.
func (l *lab) raceEarlier(now round) error {
	for _, rival := range l.hunt.rivals(l.state) {
		if rival.Index > l.state.Index {
			continue
		}
		if rival.hasMet[now] != nil {
			<-rival.hasMet[now]
		}
		if max(l.state.raceRound(), rival.raceRound()) == now && !slices.Contains(rival.met, l.state) {
			if err := l.race(l.state.racer, rival); err != nil {
				return err
			}
		}
	}
	return nil
}
