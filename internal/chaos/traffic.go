package chaos

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A shape approximates the type of a message without knowing its protocol.
type shape uint16

// shapeOf hashes a packet's direction and port with its first letters if it is text, such as
// "POST /charge", and otherwise with its approximate size. Digits are mostly counters.
func shapeOf(t simnet.Transfer) shape {
	const (
		prefix  = 32   // bytes examined
		letters = 16   // of those, hashed
		bulk    = 1200 // a packet this large is probably a part of a longer message
	)
	var s shape
	add := func(x int) { s = s*251 + shape(x) }
	if t.Received {
		add(1)
	}
	if t.Connection != nil {
		add(int(t.Connection.ServerAddr.Port()))
	}
	size := len(t.Payload)
	head := t.Payload[:min(size, prefix)]
	if size >= bulk || slices.ContainsFunc(head, func(b byte) bool { return b < '\t' || b > '~' }) {
		ignored := max(0, bits.Len(uint(size))-3)
		add(size >> ignored << ignored)
		return s
	}
	hashed := 0
	for _, b := range head {
		if b >= 'A' && hashed < letters {
			add(int(b))
			hashed++
		}
	}
	return s
}

// traffic tracks the messages of one host.
type traffic struct {
	latest   map[shape]int64 // when each shape last occurred
	triggers []*trigger
}

// A trigger selects one of a host's next messages. Each message adds the time since the previous
// one of its shape to that shape's total, and the first total to reach a random threshold wins. So
// a thousand heartbeats are about as likely to be selected as the few requests among them.
type trigger struct {
	topic   string        // of the thresholds' draws
	window  time.Duration // the mean threshold
	most    float64       // of a window that one message adds, so that a burst's first does not always win
	left    map[shape]float64
	accepts func(simnet.Transfer) bool
	fire    func(*simnet.Connection)
	done    bool
}

func (e *Engine) trafficOf(host string) *traffic {
	t := e.traffic[host]
	if t == nil {
		t = &traffic{latest: map[shape]int64{}}
		e.traffic[host] = t
	}
	return t
}

// transferred offers a packet to its host's triggers.
func (e *Engine) transferred(packet simnet.Transfer) {
	host, s, now := e.trafficOf(packet.Host), shapeOf(packet), e.sim.Now()
	gap := now - host.latest[s]
	host.latest[s] = now
	host.triggers = slices.DeleteFunc(host.triggers, func(t *trigger) bool { return t.done })
	for _, t := range host.triggers {
		if !t.accepts(packet) {
			continue
		}
		left, drawn := t.left[s]
		if !drawn {
			left = e.draws(t.topic, uint64(s)).Exp()
		}
		t.left[s] = left - min(float64(gap)/float64(t.window), t.most)
		if t.done = t.left[s] <= 0; t.done {
			t.fire(packet.Connection)
		}
	}
}

func anyPacket(simnet.Transfer) bool { return true }

// atMessage calls reached once: just after h sends or receives a packet that it selects among the
// accepted ones, or else with nil after the timeout.
func (f *fault) atMessage(d *sched.Stream, h Host, timeout time.Duration, accepts func(simnet.Transfer) bool, reached func(*simnet.Connection)) {
	var delay time.Duration // without one, the receiver has no time to respond
	if d.N(2) == 1 {
		delay = between(d, time.Microsecond, 2*time.Millisecond)
	}
	t := &trigger{
		topic: fmt.Sprint("trigger ", d.Uint64()), window: timeout, most: 1 / float64(int(1)<<d.N(4)),
		left: map[shape]float64{}, accepts: accepts,
		fire: func(c *simnet.Connection) { f.after(delay, func() { reached(c) }) },
	}
	host := f.e.trafficOf(h.String())
	host.triggers = append(host.triggers, t)
	f.after(timeout, func() {
		if !t.done {
			t.done = true
			reached(nil)
		}
	})
}

// aim delays a fault, usually until a message of its first host. Only then does complete fill it
// in, so that its event has the time and the subject of its effect.
func (f *fault) aim(d *sched.Stream, accepts func(simnet.Transfer) bool, complete func(*simnet.Connection)) {
	if d.N(4) == 0 {
		complete(nil)
		return
	}
	f.atMessage(d, f.order[0], min(f.e.mix.patience(d), f.remaining/2+1), accepts, func(c *simnet.Connection) {
		if !f.e.stopped {
			complete(c)
			f.e.attempt(f)
		}
	})
}
