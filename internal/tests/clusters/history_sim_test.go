//go:build dst

package clusters

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/oracle"
)

// A shortMemory is a store that fails reads of the past.
type shortMemory struct {
	lists, watches int64         // how many revisions they reach back
	since          time.Duration // from when
	err            error         // of the others; with nil, a watch stays silent
}

func (s shortMemory) run(w *dst.World) {
	lacks := func(ctx context.Context, c caller, revision, reach int64) bool {
		_, current, _ := list(ctx, c, 0)
		return revision != 0 && revision < current-reach && w.Elapsed() >= s.since
	}
	shortList := func(ctx context.Context, c caller, at int64) (map[string]string, int64, error) {
		if lacks(ctx, c, at, s.lists) {
			return nil, 0, s.err
		}
		return list(ctx, c, at)
	}
	shortWatch := func(ctx context.Context, c caller, from int64, receive func(oracle.Change)) error {
		if !lacks(ctx, c, from, s.watches) {
			return noBug.watch(ctx, c, from, receive)
		}
		if s.err == nil {
			<-ctx.Done()
		}
		return s.err
	}
	spec := design{}.library()
	spec.Sizes = []int{2}
	spec.Chaos.Kinds = dst.ClockDrift
	cluster.New(w, spec).Run(cluster.Feed(write, shortList, shortWatch, nil))
}

func TestFeedChecksHistory(t *testing.T) {
	const all = 1 << 30
	for _, c := range []struct {
		name            string
		store           shortMemory
		failure, notice string
	}{
		{"lists break", shortMemory{0, all, 3 * time.Second, errDown}, "a list of the previous revision fails", ""},
		{"no backlog", shortMemory{all, 0, 0, errDown}, "does not deliver revision", ""},
		{"silent on a backlog", shortMemory{all, 10, 0, nil}, "open, but silent", ""},
		{"no lists", shortMemory{0, all, 0, errDown}, "", "snapshot reads are not checked"},
		{"no old lists", shortMemory{10, all, 0, errDown}, "a list fails at a revision that no client", ""},
		{"no long backlog", shortMemory{all, 10, 0, errDown}, "a watch fails at a revision that no client", ""},
		{"discards history", shortMemory{1, 1, 0, errRefused}, "", ""},
		{"refuses lists", shortMemory{0, all, 0, errRefused}, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.failure != "" {
				fails(t, c.failure, c.store.run)
				return
			}
			if c.notice != "" {
				testbin.ExpectNotice(t, c.notice)
			}
			passes(t, c.store.run)
		})
	}
}

func TestFeedDoesNotResumeASilentWatch(t *testing.T) {
	// A watch replays a backlog in batches. The bug never sends the second one, and the twin is slow.
	run := func(pause time.Duration) func(*dst.World) {
		return func(w *dst.World) {
			const batch = 10
			watch := func(ctx context.Context, c caller, from int64, receive func(oracle.Change)) error {
				_, current, _ := list(ctx, c, 0)
				afterFaults := w.Elapsed() > 30*time.Second
				return noBug.watch(ctx, c, from, func(change oracle.Change) {
					if afterFaults && change.Revision == from+batch && change.Revision < current {
						select {
						case <-time.After(pause):
						case <-ctx.Done():
						}
					}
					if ctx.Err() == nil {
						receive(change)
					}
				})
			}
			spec := design{}.library()
			spec.Sizes = []int{2}
			spec.Load.Until = 5 * time.Second
			spec.Chaos = dst.Chaos{Kinds: dst.ClockDrift, Until: 30 * time.Second}
			cluster.New(w, spec).Run(cluster.Feed(write, list, watch, nil))
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "open, but silent", run(time.Hour)) })
	t.Run("twin", func(t *testing.T) { passes(t, run(time.Second)) })
}

func TestFeedCallsASlowWatchSlow(t *testing.T) {
	watch := func(ctx context.Context, c caller, from int64, receive func(oracle.Change)) error {
		return noBug.watch(ctx, c, from, func(change oracle.Change) {
			time.Sleep(5 * time.Second)
			receive(change)
		})
	}
	fails(t, "it is slow.*raise Load.Patience", func(w *dst.World) {
		spec := design{}.library()
		spec.Sizes = []int{2}
		spec.Load = dst.Workload{}
		spec.Chaos.Kinds = dst.ClockDrift
		cluster.New(w, spec).Run(cluster.Feed(write, list, watch, nil))
	})
}

func TestFeedDoesNotCallAStalledWatchSlow(t *testing.T) {
	// After one change, the watch only repeats how far it has come.
	watch := func(ctx context.Context, c caller, from int64, receive func(oracle.Change)) error {
		return noBug.watch(ctx, c, from, func(change oracle.Change) {
			receive(change)
			for ctx.Err() == nil {
				receive(oracle.Change{Revision: change.Revision})
				time.Sleep(time.Second)
			}
		})
	}
	fails(t, "open, but silent", func(w *dst.World) {
		cluster.New(w, design{}.library()).Run(cluster.Feed(write, list, watch, nil))
	})
}
