package cluster

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// A watcher is a watch that runs in the background.
type watcher struct {
	world  *dst.World
	node   *Node
	from   int64
	cancel context.CancelFunc
	next   atomic.Int64          // the revision from which to resume
	result atomic.Pointer[error] // nil until the watch has returned

	silentAt atomic.Int64 // when it will count as silent, unless it gets to a later revision
}

// startWatcher must be called on the clients' host.
func (l *feedLoad[C]) startWatcher(ctx context.Context, m *Node, from int64) *watcher {
	ctx, cancel := context.WithCancel(ctx)
	w := &watcher{world: l.w, node: m, from: from, cancel: cancel}
	w.next.Store(from)
	record := l.model.As("watcher of " + m.Name()).Watch(from)
	watch := func(ctx context.Context, c C) error {
		if l.embedded { // its graceful stop waits for the call
			var stop context.CancelFunc
			ctx, stop = signal.NotifyContext(ctx, syscall.SIGTERM)
			defer stop()
		}
		return l.calls.watch(ctx, c, from, func(change oracle.Change) {
			record(change)
			if before := w.next.Swap(change.Revision + 1); before <= change.Revision {
				w.silentAt.Store(int64(l.w.Elapsed() + l.longTimeout()))
			}
		})
	}
	l.client.Go(func() {
		err := l.CallNode(ctx, m, watch)
		w.result.Store(&err)
	})
	return w
}

func (w *watcher) ended() bool { return w.result.Load() != nil }

var (
	errSilent = errors.New("it is open, but silent")
	errSlow   = errors.New("it is slow, and still catching up; to allow for that, raise Load.Patience")
)

// lacks returns an error unless the watcher has got as far as a revision.
func (w *watcher) lacks(revision int64) error {
	if w.next.Load() > revision {
		return nil
	}
	reason := w.node.wrap(errSilent)
	switch result := w.result.Load(); {
	case result != nil && *result != nil:
		reason = *result
	case result != nil:
		reason = w.node.wrap(errors.New("it has ended"))
	case w.world.Elapsed() < time.Duration(w.silentAt.Load()):
		reason = w.node.wrap(errSlow)
	}
	return fmt.Errorf("a watch from revision %d does not deliver revision %d: %w", w.from, revision, reason)
}

// watchOp replaces a watcher by one on any node, and then makes a write for it to see.
func (l *feedLoad[C]) watchOp(ctx context.Context, call dst.Call) error {
	members := l.Nodes()
	m := members[l.w.Rand().IntN(len(members))]
	from := l.revision()
	down := slices.IndexFunc(members, func(m *Node) bool { return !m.Running() })

	l.mu.Lock()
	slot := l.watcherToReplace()
	old := l.watchers[slot]
	if old != nil {
		old.cancel()
	}
	from = l.restart(old, from)
	if down >= 0 && l.w.Rand().IntN(2) == 0 { // a client that waits for it sees all that it recovers
		m = members[down]
		from = max(l.discarded, 1)
	}
	lifetime := context.WithoutCancel(ctx)
	if l.ended { // NoLeaks repeats the operations, and nothing would end the watch
		lifetime = ctx
	}
	l.watchers[slot] = l.startWatcher(lifetime, m, from)
	l.mu.Unlock()

	return l.writeOp(ctx, call)
}

// watcherToReplace prefers a watcher that has ended. Otherwise it spares half of them, so that those
// live through whole faults. It is called with l.mu held.
func (l *feedLoad[C]) watcherToReplace() int {
	if i := slices.IndexFunc(l.watchers[:], func(w *watcher) bool { return w == nil || w.ended() }); i >= 0 {
		return i
	}
	return l.w.Rand().IntN(len(l.watchers) / 2)
}

// restart returns the start of the successor of a watcher, which may be nil: where it has stopped, a
// near or distant future revision, or other. It is called with l.mu held.
func (l *feedLoad[C]) restart(old *watcher, other int64) int64 {
	const maxDoublings = 10
	random := l.w.Rand()
	switch choice := random.IntN(5); {
	case choice < 2 && old != nil && old.next.Load() >= l.compacted:
		return old.next.Load()
	case choice == 2:
		return l.latest + 1 + random.Int64N(2<<random.IntN(maxDoublings))
	}
	return other
}

// checkWatchers returns nil if the watchers of some nodes have delivered a revision, or have ended.
func (l *feedLoad[C]) checkWatchers(nodes []*Node, revision int64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, w := range l.watchers {
		if w == nil || w.ended() || !slices.Contains(nodes, w.node) {
			continue
		}
		if err := w.lacks(revision); err != nil {
			return err
		}
	}
	return nil
}

// follow returns nil if a new watch on a node gets from one revision to another. Unless the watch
// ends there, it also has to deliver a later write.
func (l *feedLoad[C]) follow(m *Node, from, last int64) error {
	w := l.watchFrom(m, from)
	defer l.client.Do(w.cancel)
	if err := l.awaitRevision(w, last); err != nil {
		return err
	}
	later, err := l.writeLate()
	if err != nil {
		return err
	}
	err = l.awaitRevision(w, later)
	if w.ended() {
		return nil
	}
	return err
}

func (l *feedLoad[C]) watchFrom(m *Node, from int64) (w *watcher) {
	l.client.Do(func() { w = l.startWatcher(context.Background(), m, from) })
	return w
}

// awaitRevision returns nil once a watcher has delivered a revision.
func (l *feedLoad[C]) awaitRevision(w *watcher, revision int64) error {
	for pause := time.Millisecond; w.lacks(revision) != nil && !w.ended() && pause < l.longTimeout(); pause *= 2 {
		sleep(pause)
	}
	return w.lacks(revision)
}

func (l *feedLoad[C]) endWatches() {
	l.client.Do(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.ended = true
		for _, w := range l.watchers {
			if w != nil {
				w.cancel()
			}
		}
	})
}
