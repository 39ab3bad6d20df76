package simnet

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/sched"
)

// A holdup keeps a socket's new data in its send buffer for a while. Acknowledgments and earlier
// data still flow, so neither end retransmits or backs off.
type holdup struct {
	sender *TCP
	event  sched.Event // its end
}

// Delay holds back what is written in one direction during the next d. If that direction is delayed
// already, the later of the two ends applies.
func (c *Connection) Delay(fromClient bool, d time.Duration) {
	t, _ := c.ends(fromClient)
	if d <= 0 || !c.usedBy(t) {
		return
	}
	if !c.inject(fmt.Sprintf("delayed what %s sent by %v", t.s.name, d)) {
		return
	}
	n := t.s.n
	n.observer.Delayed(t.local, t.remote, d)
	i := slices.IndexFunc(n.delays, func(y *holdup) bool { return y.sender == t })
	if i < 0 {
		i, n.delays = len(n.delays), append(n.delays, &holdup{sender: t})
		t.heldFrom = t.max + int64(t.pending())
	}
	if y, end := n.delays[i], n.w.Now()+int64(d); !y.event.Queued() || y.event.When() < end {
		n.w.Schedule(&y.event, end, y)
	}
}

// Fire ends the delay.
func (y *holdup) Fire() {
	t, n := y.sender, y.sender.s.n
	n.w.Cancel(&y.event)
	n.delays = slices.DeleteFunc(n.delays, func(z *holdup) bool { return z == y })
	t.heldFrom = 0
	n.tcpEnter()
	t.push()
	n.tcpLeave()
}

// held reports whether a delay holds back the byte or FIN with a sequence number.
func (t *TCP) held(seq int64) bool { return t.heldFrom != 0 && seq >= t.heldFrom }
