package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A trigger selects one of a host's next messages for a timed fault. Each message adds the time
// since the previous one at its point to that point's total, and the first total to reach a random
// threshold wins. So a thousand heartbeats are about as likely to be selected as the few requests
// among them.
type trigger struct {
	topic   string        // of the thresholds' draws
	window  time.Duration // the mean threshold
	most    float64       // of a window that one message adds, so that a burst's first does not always win
	left    map[*track.Site]float64
	accepts func(*simnet.Connection) bool // nil stands for UDP
	fire    func(*simnet.Connection)
	done    bool
}

// offerMessage offers a message to its host's triggers.
func (e *Engine) offerMessage(s *site, v *track.Visit) {
	now := e.sim.Now()
	gap := now - s.latest
	if s.latest = now; len(s.host.triggers) == 0 {
		return
	}
	s.host.triggers = slices.DeleteFunc(s.host.triggers, func(t *trigger) bool { return t.done })
	for _, t := range s.host.triggers {
		if !t.accepts(v.Connection) {
			continue
		}
		left, drawn := t.left[v.Site]
		if !drawn {
			left = e.draws(t.topic, sched.Thing(v.Site.String()).Key()).Exp()
		}
		t.left[v.Site] = left - min(float64(gap)/float64(t.window), t.most)
		if t.done = t.left[v.Site] <= 0; t.done {
			t.fire(v.Connection)
		}
	}
}

func anyMessage(*simnet.Connection) bool { return true }

// atMessage calls reached once: just after h sends or receives a message that it selects among the
// accepted ones, or else with nil after the timeout.
func (f *fault) atMessage(d *sched.Stream, h Host, timeout time.Duration, accepts func(*simnet.Connection) bool, reached func(*simnet.Connection)) {
	delay := moment(d) // without one, the receiver has no time to respond
	t := &trigger{
		topic: fmt.Sprint("trigger ", d.Uint64()), window: timeout, most: 1 / float64(int(1)<<d.N(4)),
		left: map[*track.Site]float64{}, accepts: accepts,
		fire: func(c *simnet.Connection) { f.after(delay, func() { reached(c) }) },
	}
	a := f.e.activityOf(h)
	a.triggers = append(a.triggers, t)
	f.after(timeout, func() {
		if !t.done {
			t.done = true
			reached(nil)
		}
	})
}

// moment draws how long after a point a fault happens: at once, or within 2 ms.
func moment(d *sched.Stream) time.Duration {
	if d.N(2) == 0 {
		return 0
	}
	return between(d, time.Microsecond, 2*time.Millisecond)
}

// awaitMessage delays a timed fault, usually until a message of its first host. Only then does
// complete fill it in, so that its event has the time and the subject of its effect.
func (f *fault) awaitMessage(d *sched.Stream, accepts func(*simnet.Connection) bool, complete func(*simnet.Connection)) {
	if d.N(4) == 0 {
		complete(nil)
		return
	}
	f.atMessage(d, f.order[0], min(f.e.profile.patience(d), f.remaining/2+1), accepts, func(c *simnet.Connection) {
		if !f.e.stopped {
			complete(c)
			f.e.attempt(f)
		}
	})
}
