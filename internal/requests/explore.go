package requests

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Sighting is a trial whose outcome is wrong.
type Sighting struct {
	Trial
	judge.Verdict
	Outcome *wire.Outcome
	Retry   *wire.Outcome // or nil
	Culprit wire.Step     // the statement to look at; zero if there is none

	Priority     Priority
	Confirmation Confirmation
	Kin          Finding // the sightings that released versions reported as one cause with this one

	planned     []wire.Step     // in the clean run of its request
	wrongTables map[string]bool // as steps name them

	// What it was judged by.
	profiles []*profile // of its request and its rival; nil for a leak
	mask     judge.Mask
	serial   judge.Serial // of a race

	// repeat runs the trial and the clean runs that it is compared with, each in a new world.
	repeat func(*lab) (*Sighting, error)
}

// judge sets the verdict on a fault or a race.
func (s *Sighting) judge() {
	if s.Action == wire.Hold {
		s.Verdict = s.mask.Race(s.serial, s.Outcome)
	} else {
		s.Verdict = s.mask.Fault(s.profiles[0].clean, s.Outcome, s.Retry)
	}
}

// An experiment runs a trial and judges it. With fresh, it uses only new worlds.
type experiment func(l *lab, fresh bool) (*Sighting, error)

// explore gives the lab's request its faults, and lets it race with itself. It returns nil if the
// request changes nothing.
func (l *lab) explore() (*profile, error) {
	p, err := l.start(l.state)
	if err != nil {
		return nil, err
	}
	clean := p.trial(wire.Clean, 0)
	if judge.Health(p.clean) != "" {
		_, err := l.try(clean, p.fault(clean))
		return nil, cmp.Or(err, errors.New("it has a finding even without a fault"))
	} else if !p.clean.Replies[0].OK() {
		return nil, errors.New("it fails when the list is sent again: " + failure(p.clean))
	}
	again, err := l.learn(p)
	if err != nil {
		return nil, err
	}
	if p.Like != nil { // with other values, it may be the one that reaches a limit
		return nil, l.race(p, p.Request)
	}
	if again.Used > p.clean.Used || judge.Health(again) == judge.Hang || p.sticky {
		leak, err := l.try(clean, p.leak(clean))
		if p.leaks = leak != nil && leak.Kind != ""; err != nil {
			return nil, err
		}
		p.sticky = p.sticky || p.leaks
	}
	if err := l.injectFaults(p); err != nil || len(l.hunt.policy.Work(p.clean)) == 0 {
		return nil, err
	}
	return p, l.race(p, p.Request)
}

// try runs an experiment and records what it finds. It returns nil if the hunt is for another trial.
func (l *lab) try(t Trial, e experiment) (*Sighting, error) {
	if only := l.hunt.Only; only != nil && *only != t {
		return nil, nil
	}
	s, err := e(l, l.hunt.Only != nil)
	if err != nil {
		return nil, err
	}
	s.repeat = func(l *lab) (*Sighting, error) { return e(l, true) }

	missedItsPoint := t.Action != wire.Clean && !s.Outcome.Hit
	switch {
	case s.Kind != "":
		s.Priority = l.hunt.priority(s)
		l.state.sightings = append(l.state.sightings, s)
	case missedItsPoint:
		l.coverage.Missed++
	}
	if s.Outcome.Obstacle != "" {
		l.coverage.Resets++
		l.coverage.Obstacle = s.Outcome.Obstacle
	}
	if l.hunt.Only != nil && (l.hunt.Replayed == nil || s.Kind != "") {
		l.hunt.Replayed = s
	}
	return s, nil
}

// injectFaults gives each statement its faults. A trial that takes a connection for good shows when
// the next one needs another.
func (l *lab) injectFaults(p *profile) error {
	var rejections, others []Trial
	for i := range p.clean.Steps {
		actions := faultsAt(p.clean.Steps, i)
		for _, action := range actions {
			if t := p.trial(action, i+1); action == wire.Error {
				rejections = append(rejections, t)
			} else {
				others = append(others, t)
			}
		}
		l.coverage.Statements += min(1, len(actions))
	}
	var previous *Sighting // in the same world
	for _, t := range slices.Concat(rejections, []Trial{p.trial(wire.Clean, 0)}, others) {
		s, err := l.try(t, p.fault(t))
		if err == nil && previous != nil && s != nil && (s.Outcome.Used > previous.Outcome.Used || s.Kind == judge.Hang) {
			_, err = l.try(previous.Trial, p.leak(previous.Trial))
		}
		if err == nil && s != nil && t.Action == wire.Error && !p.leaks && (p.sticky || l.hunt.Only != nil) {
			_, err = l.try(t, p.leak(t))
		}
		if previous = s; err != nil {
			return err
		} else if l.world == nil || p.sticky || t.Action != wire.Error {
			previous = nil
		}
	}
	return nil
}

func (p *profile) trial(action wire.Action, statement int) Trial {
	return Trial{State: p.Index + 1, Action: action, Request: p.Index + 1, Statement: statement}
}

// plan returns what the rig needs to know about a trial of p.
func (p *profile) plan(t Trial) wire.Trial {
	plan := wire.Trial{Request: p.req, Action: t.Action}
	if t.Statement > 0 {
		plan.At = p.clean.Steps[t.Statement-1].Point
	}
	return plan
}

// fault is the experiment with one fault. It retries a request that has failed halfway.
func (p *profile) fault(t Trial) experiment {
	return func(l *lab, fresh bool) (*Sighting, error) {
		o, err := l.runAsPlanned(p.plan(t), fresh || p.sticky, func(o *wire.Outcome) bool { return o.Hit || t.Action == wire.Clean })
		if err != nil {
			return nil, err
		}
		s := &Sighting{Trial: t, Outcome: o, planned: p.clean.Steps, profiles: []*profile{p}, mask: p.mask}
		failsWithoutFault := t.Action == wire.Clean && judge.Health(o) != ""
		if !o.Hit && !failsWithoutFault {
			return s, nil
		}
		o.UsedCache = o.UsedCache || p.sticky // its memory may hold what Redis would
		if p.mask.NeedsRetry(p.clean, o) {
			s.Retry, err = l.run(wire.Trial{Request: p.req, Continue: true}, false)
			if err != nil || s.Retry.Disturbed && judge.Health(s.Retry) == "" {
				return s, err
			}
		}
		s.judge()
		if s.Kind == judge.PartialWrite && judge.SaysLater(s.Retry) {
			if err := p.retryLater(l, s); err != nil {
				return s, err
			}
		}
		if fresh && s.Len() > 0 {
			s.mask = p.mask.Join() // findings are confirmed in parallel
			err = l.widen(s.mask, p)
			s.judge()
		}
		s.blame()
		return s, err
	}
}

// retryLater repeats a refused retry when a lease would have expired, and judges that one if it
// succeeds. The world then ends, since its tokens may have expired too.
func (p *profile) retryLater(l *lab, s *Sighting) error {
	const lease = 5*time.Minute + time.Second
	defer l.close()
	o, err := l.run(wire.Trial{Request: p.req, Continue: true, Jump: lease}, false)
	if err == nil && o.Replies[0].OK() && !o.Disturbed {
		s.Retry = o
		s.judge()
	}
	return err
}

// leak is the experiment that repeats a trial for as long as each repetition takes another connection.
// A pool may hand out all of its idle connections in turn, but then opens no more.
func (p *profile) leak(t Trial) experiment {
	const growth, most = 8, 80 // PostgreSQL accepts 100 connections
	return func(l *lab, _ bool) (*Sighting, error) {
		first, err := l.run(p.plan(t), true)
		s := &Sighting{Trial: t, Outcome: first, planned: p.clean.Steps}
		defer l.close()
		for last, n := first, 0; err == nil && l.world != nil && n < most; n++ {
			var o *wire.Outcome
			if o, err = l.run(p.plan(t), false); err != nil {
				break
			}
			switch hangs := judge.Health(o) == judge.Hang; {
			case hangs && last == first: // nothing says that it waits for a connection
				s.Kind, s.Retry = judge.Hang, o
			case hangs || o.Open >= first.Open+growth:
				s.Kind = judge.ConnectionLeak
			case o.Used > last.Used:
				last = o
				continue
			}
			s.blame()
			break
		}
		return s, err
	}
}
