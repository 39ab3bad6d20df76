package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// TransactionCalls describes, for [Of], a database with transactions over several keys, each of which
// holds a list: see [oracle.Transactions]. After the faults, each committed append has to be visible.
type TransactionCalls[C any] struct {
	// Do runs the steps in one transaction, in order, and sets the List of each read in place. Elements
	// have no spaces or commas, so a list can be stored as text. If the database has aborted the
	// transaction, as after a conflict, Do returns an error of [oracle.NotDone].
	Do func(ctx context.Context, c C, steps []oracle.Step) error

	// Isolation is the level that the database promises. The default is [oracle.Serializable].
	Isolation oracle.Isolation
}

type transactionLoad[C any] struct {
	driver[C]
	calls  TransactionCalls[C]
	model  *oracle.Transactions
	reader quorumReader[C]
	keys   keySet

	mu        sync.Mutex
	committed map[string][]string // the elements of each key
}

func (calls TransactionCalls[C]) start(d driver[C]) Plan {
	require("TransactionCalls", "Do", calls.Do != nil)
	l := &transactionLoad[C]{
		driver: d, calls: calls, model: oracle.NewTransactions(calls.Isolation),
		reader: quorumReader[C]{driver: d}, committed: map[string][]string{},
	}
	do := func(ctx context.Context, call dst.Call) error { return l.run(d.from(ctx, call.Client), l.draw(call)) }
	probe := func(ctx context.Context, client int, value string) error {
		return l.run(d.from(ctx, client), []oracle.Step{{Key: "list-late", Append: value}})
	}
	return Plan{
		Ops:  []dst.Op{{Name: "transaction", Weight: 100, Do: do}},
		Goal: "the nodes show every committed append", Write: probe, CatchUp: l.catchUp, Check: l.model.Check,
	}
}

// draw returns a short transaction over a few keys, which change over time.
func (l *transactionLoad[C]) draw(call dst.Call) []oracle.Step {
	const (
		maxSteps    = 4
		activeKeys  = 3
		callsPerKey = 15
	)
	random := l.w.Rand()
	steps := make([]oracle.Step, 1+random.IntN(maxSteps))
	for i := range steps {
		steps[i].Key = fmt.Sprint("list-", call.ID/callsPerKey+random.IntN(activeKeys))
		if random.IntN(2) == 0 {
			steps[i].Append = fmt.Sprint(valueOf(call), ".", i)
		}
	}
	return steps
}

// run runs a transaction, and fills in its reads.
func (l *transactionLoad[C]) run(via route[C], steps []oracle.Step) error {
	for _, step := range steps {
		l.keys.add(step.Key)
	}
	err := l.model.Do(via.client, steps, func() error {
		results, err := fetch(via, func(ctx context.Context, c C) ([]oracle.Step, error) {
			results := slices.Clone(steps) // a node that refuses the call may have filled in some
			return results, l.calls.Do(ctx, c, results)
		})
		copy(steps, results)
		return err
	})
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, step := range steps {
		if step.Append != "" {
			l.committed[step.Key] = append(l.committed[step.Key], step.Append)
		}
	}
	return nil
}

func (l *transactionLoad[C]) catchUp(nodes []*Node) func() error {
	l.mu.Lock()
	committed := maps.Clone(l.committed)
	l.mu.Unlock()
	return l.reader.eachKey(nodes, l.keys.sorted(), func(via route[C], key string) error {
		read := []oracle.Step{{Key: key}}
		if err := l.run(via, read); err != nil {
			return err
		}
		for _, element := range committed[key] {
			if !slices.Contains(read[0].List, element) {
				return violated("durability", "the %s misses the committed %q in %q, which has %d elements", via.client, element, key, len(read[0].List))
			}
		}
		return nil
	})
}
