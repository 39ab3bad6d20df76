package oracle

import "fmt"

// Deliveries is the model of a queue whose consumers acknowledge messages. The guarantees are:
//
//   - integrity: a delivered message was sent, and not refused.
//   - at least once: a message that was accepted or delivered comes until a consumer acknowledges it.
//   - acknowledgement: a receive that begins after a confirmed acknowledgement does not get the message.
//   - delivery order, with [InOrder]: a message arrives only after those that were accepted before it
//     was sent have arrived, at any consumer.
//
// Give each message a text of its own.
type Deliveries struct{ h *history[transit] }

// A transit is a step in the life of a message.
type transit struct {
	kind    transitKind
	message string
	receive *receive
}

type transitKind uint8

const (
	sending transitKind = iota
	receiving
	arriving
	acknowledging
)

// A receive is identified by its address.
type receive struct{ client string }

func (t transit) String() string {
	switch t.kind {
	case sending:
		return "send " + show(t.message)
	case arriving:
		return "get " + show(t.message)
	case acknowledging:
		return "acknowledge " + show(t.message)
	}
	return "begin to receive"
}

// NewDeliveries returns the record of an empty queue. It panics unless p is AtLeastOnce or
// AtLeastOnce|InOrder.
func NewDeliveries(p Promise) *Deliveries {
	if p&^InOrder != AtLeastOnce {
		panic(fmt.Sprintf("oracle: NewDeliveries: expected AtLeastOnce or AtLeastOnce|InOrder, found %d", p))
	}
	return &Deliveries{newHistory(func(all []event[transit]) error {
		err := judgeArrivals(all)
		if err == nil && p&InOrder != 0 {
			err = judgeArrivalOrder(all)
		}
		return err
	})}
}

// Send records that a client sends a message, which do carries out.
func (d *Deliveries) Send(client, message string, do func() error) error {
	return d.h.note(client, transit{kind: sending, message: message}, do)
}

// Receive records that a client is about to request messages. Call the result with each that arrives.
// Unless ack is nil, that also calls it to acknowledge the message, and nil means that the service has
// confirmed it.
func (d *Deliveries) Receive(client string) (deliver func(message string, ack func() error)) {
	r := &receive{client}
	d.h.mark(client, transit{kind: receiving, receive: r})
	return func(message string, ack func() error) {
		d.h.mark(client, transit{arriving, message, r})
		if ack != nil {
			_ = d.h.note(client, transit{acknowledging, message, r}, ack) // the outcome is recorded
		}
	}
}

// Check returns a [*Violation] that no further delivery can undo, or nil.
func (d *Deliveries) Check() error { return d.h.check() }

func judgeArrivals(all []event[transit]) error {
	sends := map[string]*event[transit]{}
	acks := map[string]*event[transit]{} // the first to be confirmed
	receives := map[*receive]*event[transit]{}
	for i := range all {
		e := &all[i]
		message := e.data.message
		send := sends[message]
		ack := acks[message]
		switch e.data.kind {
		case sending:
			if send == nil || send.outcome == failed {
				sends[message] = e
			}
		case receiving:
			receives[e.data.receive] = e
		case acknowledging:
			if ack == nil || e.ret < ack.ret {
				acks[message] = e
			}
		case arriving:
			if send == nil || send.outcome == failed {
				return contradiction("integrity", "a consumer gets a message that is damaged, or that the queue has not accepted", send, e)
			}
			if request := receives[e.data.receive]; ack != nil && ack.ret < request.call {
				return contradiction("acknowledgement", "a message comes again after a confirmed acknowledgement", send, ack, request, e)
			}
		}
	}
	return nil
}

func judgeArrivalOrder(all []event[transit]) error {
	sends := map[string]*event[transit]{}
	arrived := map[string]bool{}
	due := byReturn(all, func(t transit) bool { return t.kind == sending })
	for i := range all {
		e := &all[i]
		message := e.data.message
		if e.data.kind == sending && sends[message] == nil {
			sends[message] = e
		}
		if e.data.kind != arriving {
			continue
		}
		arrived[message] = true
		for len(due) > 0 && arrived[due[0].data.message] {
			due = due[1:]
		}
		if len(due) > 0 && due[0].ret < sends[message].call {
			return contradiction("delivery order", "a message arrives although an earlier one has reached no consumer", due[0], sends[message], e)
		}
	}
	return nil
}

// Drained returns nil if no message is due any more, or else a [*Violation]. Poll it while consumers run.
func (d *Deliveries) Drained() error {
	all := d.h.events()
	mayBeGone := map[string]bool{}
	arrivals := map[string]*event[transit]{}
	for i, e := range all {
		switch {
		case e.data.kind == arriving:
			arrivals[e.data.message] = &all[i]
		case e.data.kind == acknowledging && e.outcome != failed:
			mayBeGone[e.data.message] = true
		}
	}
	for i, e := range all {
		if e.data.kind != sending || mayBeGone[e.data.message] {
			continue
		}
		if arrival := arrivals[e.data.message]; arrival != nil {
			return contradiction("at least once", "a message that no consumer has acknowledged does not come again", &all[i], arrival)
		}
		if e.outcome == done {
			return contradiction("at least once", "an accepted message is not delivered", &all[i])
		}
	}
	return nil
}
