package cluster

import (
	"context"
	"fmt"
	"sync"

	"github.com/dstkit/dst"
)

// IDCalls describes, for [Of], a service that never hands out an ID twice.
type IDCalls[C any] struct {
	Next func(ctx context.Context, c C) (id string, err error)
}

type idLoad[C any] struct {
	driver[C]
	calls IDCalls[C]

	mu        sync.Mutex
	receipts  map[string]string // by ID: which client got it, and when
	violation error             // the first
}

func (calls IDCalls[C]) start(d driver[C]) Plan {
	require("IDCalls", "Next", calls.Next != nil)
	l := &idLoad[C]{driver: d, calls: calls, receipts: map[string]string{}}
	reader := &quorumReader[C]{driver: d}
	serve := func(n *Node) error { return l.next(d.to(n)) }
	return Plan{
		Ops:     []dst.Op{{Name: "next ID", Weight: 100, Do: l.nextOp}},
		Goal:    "the nodes hand out IDs",
		Write:   func(ctx context.Context, client int, _ string) error { return l.next(d.from(ctx, client)) },
		CatchUp: func(nodes []*Node) func() error { return reader.each(nodes, serve) },
		Check:   l.check,
	}
}

// nextOp takes a few IDs in a row, which may fall into one tick of a clock.
func (l *idLoad[C]) nextOp(ctx context.Context, call dst.Call) error {
	const maxBurst = 3
	for range 1 + l.w.Rand().IntN(maxBurst) {
		if err := l.next(l.from(ctx, call.Client)); err != nil {
			return err
		}
	}
	return nil
}

func (l *idLoad[C]) next(via route[C]) error {
	id, err := fetch(via, l.calls.Next)
	if err != nil {
		return err
	}
	receipt := fmt.Sprintf("\n    %11.6fs  %s", l.w.Elapsed().Seconds(), via.client)
	l.mu.Lock()
	defer l.mu.Unlock()
	if first, taken := l.receipts[id]; taken && l.violation == nil {
		l.violation = violated("uniqueness", "the ID %q is handed out twice%s%s", id, first, receipt)
	}
	l.receipts[id] = receipt
	return nil
}

func (l *idLoad[C]) check() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.violation
}
