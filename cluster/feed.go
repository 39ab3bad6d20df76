package cluster

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// Feed is the workload of a versioned key-value store with a change feed. [oracle.Feed] lists its
// guarantees.
//
// Write sets a key, or deletes it if value is empty. It returns the revision of the change, or 0 if
// there was no key to delete.
//
// List returns all keys and the current revision. If at is not 0, it returns the keys as of that
// revision instead, or an error if the store does not have it.
//
// Watch passes each change, from the one at revision from, to receive. It returns when ctx is done, or
// when it cannot go on; a watch that stays open must deliver a change within ten times the timeout of
// [Spec.Load], once the faults have healed.
//
// Both have to serve the revisions that no client has compacted. For one that the store has discarded by
// itself, they return [oracle.NotDone]. Another lasting error fails the seed. If list never serves an
// earlier revision, even before the faults, snapshot reads are not checked.
//
// Compact, which may be nil, discards the history before a revision.
func Feed[C any](
	write func(ctx context.Context, c C, key, value string) (revision int64, err error),
	list func(ctx context.Context, c C, at int64) (values map[string]string, revision int64, err error),
	watch func(ctx context.Context, c C, from int64, receive func(oracle.Change)) error,
	compact func(ctx context.Context, c C, revision int64) error,
) Workload[C] {
	require("Feed", "write", write != nil)
	require("Feed", "list", list != nil)
	require("Feed", "watch", watch != nil)
	return Of(feedCalls[C]{write, list, watch, compact})
}

type feedCalls[C any] struct {
	write   func(context.Context, C, string, string) (int64, error)
	list    func(context.Context, C, int64) (map[string]string, int64, error)
	watch   func(context.Context, C, int64, func(oracle.Change)) error
	compact func(context.Context, C, int64) error
}

type feedLoad[C any] struct {
	driver[C]
	calls  feedCalls[C]
	model  *oracle.Feed
	reader quorumReader[C]

	embedded    bool        // the nodes are libraries
	begun       atomic.Bool // the clients have started
	listsNoPast bool        // even before the faults

	mu        sync.Mutex
	first     int64 // the revision of the first acknowledged write
	latest    int64 // the highest revision of an acknowledged write
	compacted int64 // the highest that a client has tried to compact
	discarded int64 // the highest of an acknowledged compaction
	watchers  [6]*watcher
	ended     bool
}

func (calls feedCalls[C]) start(d driver[C]) Plan {
	l := &feedLoad[C]{driver: d, calls: calls, model: oracle.NewFeed(), reader: quorumReader[C]{driver: d}}
	l.embedded = d.Spec().Main == nil
	ops := []dst.Op{
		{Name: "write", Weight: 35, Do: l.writeOp},
		{Name: "delete", Weight: 20, Do: l.deleteOp},
		{Name: "list", Weight: 20, Do: l.listOp},
		{Name: "watch", Weight: 18, Do: l.watchOp},
	}
	if calls.compact != nil {
		// Frequent compactions meet more faults. Rare ones leave a history that a watch can repeat.
		weights := []int{1, 7, 20}
		weight := weights[d.w.Stream("cluster compactions").IntN(len(weights))]
		ops = append(ops, dst.Op{Name: "compact", Weight: weight, Do: l.compactOp})
	}
	return Plan{
		Ops: ops, Goal: "the nodes list and watch a new write",
		Settle: l.catchUp, CatchUp: l.inspect, Write: l.put,
		Check: l.model.Check, End: l.endWatches, BeforeCrash: l.eraseLastWrite,
		Begin: func() { l.begun.Store(true) },
	}
}

const feedKeys = 5

func (l *feedLoad[C]) key() string { return fmt.Sprint("f", l.w.Rand().IntN(feedKeys)) }

// revision returns a revision at or near a boundary of the history, where mistakes are most likely.
func (l *feedLoad[C]) revision() int64 {
	l.mu.Lock()
	first := max(l.compacted, 1)
	last := max(l.latest, first)
	l.mu.Unlock()

	random := l.w.Rand()
	choices := []int64{first, first, min(first+1, last), last, last, first + random.Int64N(last-first+1)}
	return choices[random.IntN(len(choices))]
}

func (l *feedLoad[C]) writeOp(ctx context.Context, call dst.Call) error {
	_, err := l.write(ctx, call.Client, l.key(), valueOf(call))
	return err
}

func (l *feedLoad[C]) deleteOp(ctx context.Context, call dst.Call) error {
	_, err := l.write(ctx, call.Client, l.key(), "")
	return err
}

func (l *feedLoad[C]) write(ctx context.Context, client int, key, value string) (int64, error) {
	revision, err := l.model.As(clientName(client)).Write(key, value, func() (revision int64, err error) {
		err = l.Call(ctx, client, func(ctx context.Context, c C) (err error) {
			revision, err = l.calls.write(ctx, c, key, value)
			return err
		})
		return revision, err
	})
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.first = cmp.Or(l.first, revision)
		l.latest = max(l.latest, revision)
	}
	return revision, err
}

// change deletes or writes a key, and returns the revision of that.
func (l *feedLoad[C]) change(ctx context.Context, call dst.Call) (int64, error) {
	if l.w.Rand().IntN(2) == 0 {
		if revision, err := l.write(ctx, call.Client, l.key(), ""); revision != 0 || err != nil {
			return revision, err
		}
	}
	return l.write(ctx, call.Client, l.key(), valueOf(call))
}

func (l *feedLoad[C]) listOp(ctx context.Context, call dst.Call) error {
	return l.list(clientName(call.Client), func(list request[C]) error { return l.Call(ctx, call.Client, list) })
}

// list reads the current state, and an earlier one, through the node that via chooses.
func (l *feedLoad[C]) list(client string, via func(request[C]) error) error {
	err := l.model.As(client).Read(func() (map[string]string, int64, error) { return l.read(0, via) })
	if err != nil {
		return err
	}
	_ = l.listPast(client, l.revision(), via) // a client may be compacting it: see checkHistory
	return nil
}

func (l *feedLoad[C]) listPast(client string, at int64, via func(request[C]) error) error {
	return l.model.As(client).ReadAt(at, func() (map[string]string, error) {
		values, _, err := l.read(at, via)
		return values, err
	})
}

func (l *feedLoad[C]) read(at int64, via func(request[C]) error) (values map[string]string, revision int64, err error) {
	err = via(func(ctx context.Context, c C) (err error) {
		values, revision, err = l.calls.list(ctx, c, at)
		return err
	})
	return values, revision, err
}

func (l *feedLoad[C]) compactOp(ctx context.Context, call dst.Call) error {
	revision := l.revision()
	l.mu.Lock()
	repeats := revision <= l.compacted
	l.mu.Unlock()
	if repeats {
		var err error
		if revision, err = l.change(ctx, call); err != nil {
			return err
		}
	}
	return l.compact(ctx, call.Client, revision)
}

func (l *feedLoad[C]) compact(ctx context.Context, client int, revision int64) error {
	l.mu.Lock()
	l.compacted = max(l.compacted, revision)
	l.mu.Unlock()
	err := l.Call(ctx, client, func(ctx context.Context, c C) error { return l.calls.compact(ctx, c, revision) })
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.discarded = max(l.discarded, revision)
	}
	return err
}

// eraseLastWrite ends the history with a deletion, and compacts it there. No key then has the
// current revision, so the store has to recover that in another way.
//
// A compaction may go on in the background. An earlier one takes most of its work, so that it
// fits into the time in which the nodes go down.
func (l *feedLoad[C]) eraseLastWrite() (aftermath time.Duration) {
	l.writeAndCompact("last")
	sleep(l.timeout)
	l.writeAndCompact("")
	return time.Second
}

// writeAndCompact makes a write, and compacts at its revision. The model allows for a failure of either.
func (l *feedLoad[C]) writeAndCompact(value string) {
	_ = l.attempt(func(ctx context.Context) error {
		revision, err := l.write(ctx, 0, "f-last", value)
		if err != nil || revision == 0 || l.calls.compact == nil {
			return err
		}
		return l.compact(ctx, 0, revision)
	})
}

func (l *feedLoad[C]) catchUp(nodes []*Node) func() error {
	var awaited, revision int64
	steps := newRounds(nodes)
	read := l.reader.each(nodes, func(m *Node) error { return l.readNode(m, revision, steps[m]) })
	return func() (err error) {
		revision, err = l.writeLate()
		if err != nil {
			return err
		}
		awaited = cmp.Or(awaited, revision)
		if err := l.checkWatchers(nodes, awaited); err != nil { // it is cheap, and may wait for TCP
			return err
		}
		return read()
	}
}

func (l *feedLoad[C]) inspect(nodes []*Node) func() error {
	l.mu.Lock()
	latest := l.latest
	l.mu.Unlock()
	list := l.reader.each(nodes, l.listNode)
	return func() error {
		if err := l.checkWatchers(nodes, latest); err != nil {
			return err
		}
		return list()
	}
}

const lateFeedKey = "f-late"

func (l *feedLoad[C]) put(ctx context.Context, client int, value string) error {
	_, err := l.write(ctx, client, lateFeedKey, value)
	return err
}

func (l *feedLoad[C]) writeLate() (int64, error) {
	var revision atomic.Int64 // the call may outlive its attempt
	_, err := l.Probe(func(ctx context.Context, client int, value string) error {
		r, err := l.write(ctx, client, lateFeedKey, value)
		revision.Store(r)
		return err
	})
	return revision.Load(), err
}

// readNode lists a node's keys, and watches its history, which includes a revision.
func (l *feedLoad[C]) readNode(m *Node, revision int64, r *round) error {
	steps := []func() error{
		func() error { return l.listNode(m) },
		func() error { return l.watchNode(m, revision) },
	}
	hasClients := l.begun.Load() && !l.Healed()
	if !hasClients {
		checkHistory := func() error { return l.checkHistory(m) }
		steps = append(steps, func() error { return insist(checkHistory) })
	}
	return r.run(len(steps), func(i int) error { return steps[i]() })
}

func (l *feedLoad[C]) listNode(m *Node) error {
	return l.attempt(func(ctx context.Context) error {
		return l.list(readerName(m), func(list request[C]) error { return l.CallNode(ctx, m, list) })
	})
}

func (l *feedLoad[C]) watchNode(m *Node, revision int64) error {
	l.mu.Lock()
	oldest := min(max(l.compacted, 1), revision)
	l.mu.Unlock()
	if l.follow(m, oldest, revision) == nil { // a store may also discard history by itself
		return nil
	}
	return insist(func() error {
		latest, err := l.writeLate()
		if err != nil {
			return err
		}
		return l.follow(m, latest, latest)
	})
}
