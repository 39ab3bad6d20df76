package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/oracle"
)

// historyAttempts is how often a read of the past has to fail before the node counts as lacking it.
const historyAttempts = 12

// checkHistory checks that a node serves the past, while no client compacts it.
func (l *feedLoad[C]) checkHistory(m *Node) error {
	recent, err := l.writeLate()
	if err != nil {
		return err
	}
	last, err := l.writeLate()
	if err != nil {
		return err
	}
	if err := l.replay(m, recent, last); err != nil {
		return err
	}
	if !l.Healed() {
		err := insist(func() error { return l.listAt(m, recent) })
		l.listsNoPast = l.listsNoPast || err != nil
		if err != nil && !oracle.IsNotDone(err) {
			l.notice(notice.NoSnapshotReads, err.Error())
		}
		return nil
	}
	if !l.listsNoPast {
		if err := l.listAt(m, recent); err != nil {
			return fmt.Errorf("a list of the previous revision fails, unlike before the faults: %w", err)
		}
	}
	return l.checkOldHistory(m, last)
}

// checkOldHistory reads from the first write that no client has compacted.
func (l *feedLoad[C]) checkOldHistory(m *Node, last int64) error {
	oldest := func() int64 {
		l.mu.Lock()
		defer l.mu.Unlock()
		return min(max(l.compacted, l.first), last)
	}
	if !l.listsNoPast {
		err := insist(func() error { return l.listAt(m, oldest()) })
		if err != nil && !oracle.IsNotDone(err) {
			return lacksHistory("list", err)
		}
	}
	err := insist(func() error { return l.replay(m, oldest(), last) })
	switch {
	case err == nil || oracle.IsNotDone(err):
		return nil
	case errors.Is(err, errSilent):
		return err
	}
	return lacksHistory("watch", err)
}

func lacksHistory(call string, err error) error {
	const advice = "if the store discards that history by design, return oracle.NotDone"
	return fmt.Errorf("a %s fails at a revision that no client has compacted: %w\n%s", call, err, advice)
}

// insist repeats a read that fails, since the network may have lost one of its calls.
func insist(read func() error) (err error) {
	for range historyAttempts {
		err = read()
		if err == nil || oracle.IsNotDone(err) || errors.Is(err, errSilent) {
			break
		}
		sleep(firstPause)
	}
	return err
}

func (l *feedLoad[C]) listAt(m *Node, revision int64) error {
	return l.attempt(func(ctx context.Context) error {
		return l.listPast(readerName(m), revision, func(list request[C]) error { return l.CallNode(ctx, m, list) })
	})
}

// replay returns nil if watches on a node get from one revision to another. A watch may end after any
// change, and the next one resumes there. One that stays open has to go on by itself.
func (l *feedLoad[C]) replay(m *Node, from, last int64) error {
	for {
		w := l.watchFrom(m, from)
		err := l.awaitBacklog(w, last)
		l.client.Do(w.cancel)
		next := w.next.Load()
		if err == nil || next <= from || errors.Is(err, errSilent) {
			return err
		}
		if next > last {
			return nil
		}
		from = next
	}
}

// awaitBacklog is like awaitRevision, but accepts a watcher that is only slow.
func (l *feedLoad[C]) awaitBacklog(w *watcher, last int64) error {
	for end := l.w.Elapsed() + l.Spec().Load.Patience; l.w.Elapsed() < end; {
		if err := l.awaitRevision(w, last); !errors.Is(err, errSlow) {
			return err
		}
	}
	return nil
}
