package requests

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A lab runs trials from the state before one request of the list.
type lab struct {
	ctx      context.Context
	hunt     *Hunt
	state    *Request
	coverage *Coverage

	world   *World // or nil
	used    bool   // a trial has run in it
	session *httpfile.Session
}

func (l *lab) close() {
	if l.world != nil {
		l.world.Close()
		l.world = nil
	}
}

// open makes sure that there is a world. With fresh, no trial has run in it.
func (l *lab) open(fresh bool) (err error) {
	if err := l.ctx.Err(); err != nil {
		return err
	} else if l.world != nil && (!fresh || !l.used) {
		return nil
	}
	l.close()
	if l.world, err = l.hunt.service.NewWorld(); err != nil {
		return err
	}
	l.coverage.Worlds++
	l.used, l.session = false, l.hunt.file.NewSession()
	o, err := l.world.run(wire.Trial{Pause: idleBefore, Blind: true})
	for _, r := range l.hunt.Requests[:l.state.Index] {
		if req, unbound := l.session.Bind(r.Request); unbound == nil && err == nil {
			if o, err = l.world.run(wire.Trial{Request: &req, Keep: true, Blind: true}); err == nil {
				l.session.Capture(r.Request, req, o.Replies[0].Last)
			}
		}
	}
	switch {
	case err != nil:
		return err
	case l.state.fingerprint == 0:
		l.state.fingerprint = o.Fingerprint
	case l.state.fingerprint != o.Fingerprint:
		return errors.New("two runs of the earlier requests differ; look for state that outlives a run (dstvet -sim)")
	}
	return nil
}

// bind returns a request with the values that its variables have in the lab's state.
func (l *lab) bind(r *Request) (*wire.Request, error) {
	if err := l.open(false); err != nil {
		return nil, err
	}
	req, err := l.session.Bind(r.Request)
	if err != nil {
		return nil, errUnbound
	}
	return &req, nil
}

var (
	errUnbound   = errors.New("it needs a value that the earlier requests have not captured")
	errDisturbed = errors.New("it waits for a background job, so its effects cannot be told from that job's; -skip leaves it out")
)

// run runs a trial. With fresh, that is the first of its world.
func (l *lab) run(t wire.Trial, fresh bool) (*wire.Outcome, error) {
	const attempts = 3 // a job that has just run is unlikely to be due again
	for n := 1; ; n++ {
		if err := l.open(fresh && !t.Continue); err != nil {
			return nil, err
		}
		wasUsed := l.used
		l.used = true
		l.coverage.Trials++
		o, err := l.world.run(t)
		if err != nil || judge.Health(o) != "" {
			l.close()
		}
		if err == nil {
			l.hunt.helpers.trim(o)
		}
		switch {
		case err != nil && wasUsed && !t.Continue: // such as rows that cannot be restored
		case err != nil || !o.Disturbed || t.Continue || judge.Health(o) != "":
			return o, err
		case n >= attempts:
			return nil, errDisturbed
		default:
			t.Pause, t.Patient = t.Pause+pause/attempts, n == attempts-1 // the request may just be slow
		}
	}
}

// runAsPlanned is run for a trial that may be spoiled by what earlier trials have left in the service's
// memory, such as a cache or a rate limit. It then repeats the trial in a new world.
func (l *lab) runAsPlanned(t wire.Trial, fresh bool, planned func(*wire.Outcome) bool) (*wire.Outcome, error) {
	fresh = fresh || l.world == nil || !l.used
	o, err := l.run(t, fresh)
	if err == nil && !fresh && !planned(o) {
		return l.run(t, true)
	}
	return o, err
}

// A profile is what clean runs say about a request in the lab's state.
type profile struct {
	*Request
	req    *wire.Request
	clean  *wire.Outcome
	mask   judge.Mask
	sticky bool // the service remembers it, so each trial needs a new world
	leaks  bool // it takes a connection for good
}

// start runs a request for the first time.
func (l *lab) start(r *Request) (p *profile, err error) {
	p = &profile{Request: r, mask: l.hunt.policy.Mask(judge.Varying{})}
	if p.req, err = l.bind(r); err == nil {
		p.clean, err = l.run(wire.Trial{Request: p.req}, false)
	}
	return p, err
}

var errVaries = errors.New("two clean runs have different effects, so there is nothing to compare with")

// variation returns errVaries with the difference between two clean runs.
func (p *profile) variation(again *wire.Outcome) error {
	const shownFacts, width = 3, 200
	describe := func(o *wire.Outcome, facts []string) string {
		status := fmt.Sprint("status ", o.Replies[0].First.Status)
		shown := append([]string{status}, facts[:min(shownFacts, len(facts))]...)
		return text.Shorten(strings.Join(shown, "; "), width)
	}
	first, second := p.mask.Compare(p.clean.Changes, again.Changes).Sentences()
	return fmt.Errorf("%w\nfirst run:  %s\nsecond run: %s\nset aside what differs with a line # @harmless TABLE, or leave the request out with -skip",
		errVaries, describe(p.clean, first), describe(again, second))
}

// learn runs a request again, to learn its mask. That is over a minute later, so that most times differ.
func (l *lab) learn(p *profile) (again *wire.Outcome, err error) {
	if again, err = l.run(wire.Trial{Request: p.req, Jump: time.Minute}, false); err != nil {
		return nil, err
	}
	p.mask.Learn(p.clean, again)
	if p.mask.Repeats(p.clean, again) {
		return again, nil
	}
	p.mask = l.hunt.policy.Mask(judge.Varying{})
	p.sticky = true
	if p.Request != l.state { // its first run was not in a new world
		if p.clean, err = l.run(wire.Trial{Request: p.req}, true); err != nil {
			return nil, err
		}
	}
	if again, err = l.run(wire.Trial{Request: p.req, Pause: pause, Advance: true}, true); err != nil {
		return nil, err
	}
	l.close()
	p.mask.Learn(p.clean, again)
	if !p.mask.Repeats(p.clean, again) {
		return nil, p.variation(again)
	}
	return again, nil
}

// widen adds to a mask what varies in the rows of some more clean runs. A random value that was equal
// in the first two would otherwise pass for a finding.
func (l *lab) widen(mask judge.Mask, p *profile) error {
	const runs = 6
	for n := 0; n < runs && !p.sticky; n++ {
		o, err := l.run(wire.Trial{Request: p.req}, false)
		if err != nil {
			return err
		}
		mask.Learn(&wire.Outcome{Changes: p.clean.Changes}, &wire.Outcome{Changes: o.Changes})
	}
	return nil
}
