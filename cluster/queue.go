package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// QueueCalls describes, for [Of], a queue with one group of consumers. [oracle.Deliveries] lists its
// guarantees. Clients leave some messages unacknowledged, so set a short timeout for their redelivery.
type QueueCalls[C any] struct {
	// Send may retry only if the service drops duplicates.
	Send func(ctx context.Context, c C, message string) error

	// Receive passes one or more of the waiting messages to deliver. It returns nil if there are none,
	// before ctx is done. It must not keep prefetched messages for a later call.
	//
	// Deliver may call ack before it returns. Ack returns nil only if the service has confirmed that
	// the message will not come again. If the service never does, it returns [errors.ErrUnsupported].
	// Once deliver has left a message unacknowledged, it does so for the rest of the call.
	Receive func(ctx context.Context, c C, deliver func(message string, ack func() error)) error

	// Ordered says that a message never overtakes an earlier one, even if a delivery of that was lost.
	// That needs a queue which withholds later messages until the earlier ones are acknowledged.
	Ordered bool
}

type queueLoad[C any] struct {
	driver[C]
	calls  QueueCalls[C]
	model  *oracle.Deliveries
	reader quorumReader[C]
	begun  atomic.Bool

	dropsSome bool // consumers leave some messages unacknowledged

	// A library acknowledges on its own host, which may crash with a lock.
	sends, acks atomic.Int64
	ackErr      atomic.Pointer[error] // of the last acknowledgement
}

func (calls QueueCalls[C]) start(d driver[C]) Plan {
	require("QueueCalls", "Send", calls.Send != nil)
	require("QueueCalls", "Receive", calls.Receive != nil)
	promise := oracle.AtLeastOnce
	if calls.Ordered {
		promise |= oracle.InOrder
	}
	l := &queueLoad[C]{
		driver: d, calls: calls, model: oracle.NewDeliveries(promise), reader: quorumReader[C]{driver: d},
		dropsSome: d.oneIn(2, "careless consumers"),
	}
	receives := 55
	if d.oneIn(2, "backlog") { // a fault can only lose the messages that are waiting
		receives = 25
	}
	send := func(ctx context.Context, call dst.Call) error { return l.send(ctx, call.Client, valueOf(call)) }
	receive := func(ctx context.Context, call dst.Call) error {
		return l.receive(l.from(ctx, call.Client), l.drawDiligence())
	}
	return Plan{
		Ops:  []dst.Op{{Name: "queue send", Weight: 100 - receives, Do: send}, {Name: "queue receive", Weight: receives, Do: receive}},
		Goal: "the queue delivers every message", Write: l.send, CatchUp: l.catchUp, Check: l.model.Check,
		Begin: func() { l.begun.Store(true) },
	}
}

func (l *queueLoad[C]) send(ctx context.Context, client int, value string) error {
	message := "message-" + value
	l.sends.Add(1)
	return l.model.Send(clientName(client), message, func() error {
		return l.Call(ctx, client, func(ctx context.Context, c C) error { return l.calls.Send(ctx, c, message) })
	})
}

const allMessages = 1 << 62

// drawDiligence returns how many messages a consumer acknowledges before it gives up.
func (l *queueLoad[C]) drawDiligence() int64 {
	if l.dropsSome && l.w.Rand().IntN(4) == 0 {
		return l.w.Rand().Int64N(3)
	}
	return allMessages
}

func (l *queueLoad[C]) receive(via route[C], diligence int64) error {
	record := l.model.Receive(via.client)
	var delivered atomic.Int64
	deliver := func(message string, ack func() error) {
		require("QueueCalls.Receive", "ack", ack != nil)
		if delivered.Add(1) > diligence {
			record(message, nil)
			return
		}
		record(message, func() error { return l.noteAck(ack()) })
	}
	return via.send(func(ctx context.Context, c C) error { return l.calls.Receive(ctx, c, deliver) })
}

func (l *queueLoad[C]) noteAck(err error) error {
	if err == nil || errors.Is(err, errors.ErrUnsupported) {
		l.acks.Add(1)
		l.ackErr.Store(nil)
	} else {
		l.ackErr.Store(&err)
	}
	return err
}

// checkAcks returns nil if the last acknowledgement has worked. Otherwise it sends a message for the next.
func (l *queueLoad[C]) checkAcks() error {
	err := l.ackErr.Load()
	if err == nil {
		return nil
	}
	_, _ = l.Probe(l.send) // the wait tries again
	return fmt.Errorf("an acknowledgement fails: %w", *err)
}

// catchUp receives through each node, and empties the queue unless clients are filling it.
func (l *queueLoad[C]) catchUp(nodes []*Node) func() error {
	receive := l.reader.each(nodes, func(n *Node) error { return l.receive(l.to(n), allMessages) })
	if l.begun.Load() && !l.Healed() {
		return receive
	}
	enough := l.acks.Load() + 2*l.sends.Load() // a broken queue may never be empty
	progress := func() int64 { return min(l.acks.Load(), enough) }
	return func() error {
		start := progress()
		var err error
		for before := start - 1; before < progress(); {
			before = progress()
			err = receive()
		}
		if err == nil {
			err = cmp.Or(l.checkAcks(), l.model.Drained())
		}
		if err != nil && progress() > start {
			return progressError{err}
		}
		return err
	}
}
