package chaos

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// IsKind reports whether a built-in kind has a name.
func IsKind(name string) bool { return slices.Contains(names(allKinds.rows()), name) }

// customKind returns the row for a fault of the test.
func customKind(c *custom.Fault) *kind {
	k := &kind{name: c.Name, class: point.ClassCustom, custom: c, optIn: true, counted: true}
	suits := func(e *Engine, h Host, _ *track.Visit) bool { return e.mayHit(c, h) }
	if c.InRequests() {
		k.bit = askedBit
		k.aim = &aim{point.Ask, 0, 1, suits, drawAnswer}
		return k
	}
	k.bit = injectedBit
	k.weight = commonWeight
	k.draw = drawInjection
	k.aim = &aim{effects, effects | point.Receive, 1, suits, func(f *fault, d *sched.Stream, s *scene) {
		f.injectCustom(f.outlast(d, f.duration), s.verdict)
	}}
	if c.Down {
		k.needs = oneMayFail
	}
	return k
}

// mayHit reports whether a fault of the test applies to h.
func (e *Engine) mayHit(c *custom.Fault, h Host) bool {
	if len(c.Hosts) > 0 {
		return slices.Contains(c.Hosts, h.String())
	}
	return c.InRequests() || e.IsTarget(h)
}

func drawInjection(f *fault, d *sched.Stream) {
	if hosts := f.kind.custom.Hosts; len(hosts) > 0 {
		f.order = []Host{f.e.host(hosts[d.N(len(hosts))])}
	}
	f.injectCustom(f.prolong(f.duration), nil)
}

// injectCustom makes f call the functions of its kind for its first host. The verdict is that of the
// call that it is aimed at, or nil.
func (f *fault) injectCustom(length time.Duration, verdict *point.Verdict) {
	e, c, h := f.e, f.kind.custom, f.order[0]
	if c.Active() {
		return
	}
	f.Hosts = []string{h.String()}
	if c.Down {
		f.claim(process)
	}
	f.duration = length
	f.describe("%s", c.HitHost(h.String()))
	f.duration = 0 // it ends when Heal has returned
	healed := func() {
		if c.Down {
			e.booted(h)
		}
		f.apply(func() { e.finish(f) })
	}
	f.begin = func() {
		f.acted(point.Action{Kind: point.Inject, Hosts: f.Hosts, For: length})
		release := func() {}
		if verdict != nil {
			release = verdict.Suspend()
		}
		f.end = c.Start(h.String(), release, healed)
		f.after(length, f.end)
	}
}

// drawAnswer applies a fault to one request. A client's retry hides that, so a third of the faults also
// apply to the requests that follow at the same point.
func drawAnswer(f *fault, d *sched.Stream, s *scene) {
	var length time.Duration
	if d.N(3) == 0 {
		length = pick(d.N(2) == 0, f.duration, f.e.drawLength(d, longOutages))
	}
	f.answer(s, length)
}

// answer makes f apply to the request of a scene, and for some time to others at its point.
func (f *fault) answer(s *scene, length time.Duration) {
	c := f.kind.custom
	f.Hosts = []string{s.Host}
	f.Text = c.HitRequest(&s.Visit.Visit)
	f.duration = max(length, time.Nanosecond)
	if length > 0 {
		f.describe("%s, and similar requests", f.Text)
	}
	f.begin = func() {
		f.acted(point.Action{Kind: point.Apply, For: length})
		s.verdict.Applies = true
		if length > 0 {
			f.end = c.Cover(s.Place())
		}
	}
}

// performCustom is [fault.perform] for a fault of the test.
func (f *fault) performCustom(a point.Action, at *scene) {
	c := f.kind.custom
	switch {
	case a.Kind == point.Apply && c.InRequests():
		f.answer(at, a.For)
	case a.Kind == point.Inject && !c.InRequests():
		h := f.e.host(a.Hosts[0])
		if h != nil && f.e.mayHit(c, h) {
			f.order = []Host{h}
			f.injectCustom(a.For, at.verdict)
		}
	}
}
