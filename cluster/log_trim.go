package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/dstkit/dst"
)

// LogCalls describes, for [Of], a log with more operations than that of [Log]. Its replicas are also read
// during the faults. Discarding entries also discards the evidence of their loss, so only some seeds
// trim or purge.
type LogCalls[C any] struct {
	// Add and Read are the functions of [Log].
	Add  func(ctx context.Context, c C, entry string) error
	Read func(ctx context.Context, c C) ([]string, error)

	// Trim is optional. It discards all entries that precede an acknowledged one, on all replicas. If that
	// entry is gone too, it does nothing. A log that keeps some, as the rest of a segment, returns
	// [errors.ErrUnsupported] in place of nil.
	Trim func(ctx context.Context, c C, before string) error

	// Purge is optional, and discards all entries.
	Purge func(ctx context.Context, c C) error
}

// trims is what the clients of a log know about its start.
type trims struct {
	mu     sync.Mutex
	bounds map[string]bool // the arguments of acknowledged trims
	purged map[string]bool // for each acknowledged purge, the last entry that was acknowledged before it
}

func (calls LogCalls[C]) start(d driver[C]) Plan {
	require("LogCalls", "Add", calls.Add != nil)
	require("LogCalls", "Read", calls.Read != nil)
	l := logCalls[C]{calls.Add, calls.Read}.newLoad(d)
	l.trims = trims{bounds: map[string]bool{}, purged: map[string]bool{}}
	plan := l.plan("append", logGoal)

	read := func(ctx context.Context, _ dst.Call) error {
		n := choose(d.w, d.Nodes())
		entries, err := l.fetchEntries(d.through(ctx, n), calls.Read)
		if err == nil {
			l.report(l.model.CompareReplica(n.Name(), entries))
		}
		return err
	}
	plan.Ops = append(plan.Ops, dst.Op{Name: "log read", Weight: 10, Do: read})
	basicOps := len(plan.Ops)

	if calls.Trim != nil && d.oneIn(2, "trims") {
		trim := func(ctx context.Context, call dst.Call) error {
			acknowledged := l.acknowledgedEntries()
			return l.trim(d.from(ctx, call.Client), calls.Trim, choose(d.w, acknowledged[len(acknowledged)/2:]))
		}
		plan.Write = func(ctx context.Context, client int, value string) error {
			if err := l.trim(d.from(ctx, client), calls.Trim, l.acknowledgedEntries()[0]); err != nil {
				return fmt.Errorf("trim: %w", err)
			}
			return l.append(ctx, client, value)
		}
		plan.Ops = append(plan.Ops, dst.Op{Name: "log trim", Weight: 4, Do: trim})
	}
	if calls.Purge != nil && d.oneIn(4, "purges") {
		purge := func(ctx context.Context, call dst.Call) error { return l.purge(d.from(ctx, call.Client), calls.Purge) }
		plan.Ops = append(plan.Ops, dst.Op{Name: "log purge", Weight: 1, Do: purge})
	}
	if len(plan.Ops) > basicOps {
		plan.CatchUp = nil // the entry that it waits for may be gone
	}
	return plan
}

func (l *logLoad[C]) trim(via route[C], trim func(context.Context, C, string) error, before string) error {
	err := l.model.Trim(before, func() error {
		return via.send(func(ctx context.Context, c C) error { return trim(ctx, c, before) })
	})
	if err == nil {
		l.trims.mu.Lock()
		defer l.trims.mu.Unlock()
		l.trims.bounds[before] = true
	} else if errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

func (l *logLoad[C]) purge(via route[C], purge request[C]) error {
	acknowledged := l.acknowledgedEntries()
	err := l.model.Trim("", func() error { return via.send(purge) })
	if err == nil {
		l.trims.mu.Lock()
		defer l.trims.mu.Unlock()
		l.trims.purged[acknowledged[len(acknowledged)-1]] = true
	}
	return err
}

// compare returns nil if a replica has discarded what it has to.
func (t *trims) compare(entries []string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, entry := range slices.Backward(entries) {
		if t.purged[entry] {
			return violated("trimming", "it still has %s, which precedes an acknowledged purge", entry)
		}
		if t.bounds[entry] && i > 0 {
			return violated("trimming", "it still has %s, although the entries before %s were trimmed", entries[i-1], entry)
		}
	}
	return nil
}
