//go:build dst

package stores_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simfs"
)

// A store is an open storage engine.
type store interface {
	Write(keys []string, value []byte) error // in one durable transaction
	Keys() ([]string, error)
	Maintain() error
	Close() error
}

// keepsBatches checks that acknowledged batches survive, and that all batches are atomic.
func keepsBatches(model simfs.Model, open func() (store, error)) func(*dst.World) {
	return func(w *dst.World) {
		h := w.Host("db")
		h.Disk().SetModel(model)
		db, written := dst.Embed(h, open, store.Close), oracle.NewEffects[string](oracle.ExactlyOnce)
		write := db.Op("write", func(_ context.Context, c dst.Call, s store) error {
			keys := []string{fmt.Sprint("a", c.ID), fmt.Sprint("z", c.ID)}
			return written.Batch(keys, func() error { return s.Write(keys, make([]byte, w.Rand().IntN(3000))) })
		})
		write.Weight = 10
		const duration = time.Second
		clients := h.Clients(dst.Workload{Until: duration, Interval: 20 * time.Millisecond, Checks: dst.AllChecks}, write,
			db.Op("read", func(_ context.Context, _ dst.Call, s store) error { _, err := s.Keys(); return err }),
			db.Op("maintain", func(_ context.Context, _ dst.Call, s store) error { return s.Maintain() }))
		w.Chaos(dst.Chaos{Until: duration, Kinds: dst.Restarts | dst.Crashes | dst.PowerLosses | dst.RestartStorm | dst.SlowDisks})

		check := func(s store) error {
			keys, err := s.Keys()
			return errors.Join(err, written.Compare(keys))
		}
		// A random power loss leaves one of many possible states. Try several more.
		time.Sleep(time.Duration(w.Rand().Int64N(int64(duration))))
		states, _ := h.Disk().CrashStates(3)
		for i, state := range states {
			other := w.Host(fmt.Sprint("recovered", i))
			other.Disk().Restore(state)
			other.Do(func() {
				s, err := open()
				if err == nil {
					_, err = s.Keys()
					err = errors.Join(err, s.Close())
				}
				if err != nil {
					w.Fatalf("a crash state cannot be read: %v", err)
				}
			})
		}
		clients.Wait()
		if err := db.Do(check); err != nil {
			w.Failf("%v", err)
		}
	}
}

// lostData matches the ways in which a store shows that a power loss has damaged it.
const lostData = `(missing|partial) effect|panic|fatal error|cannot be read|returned an error`
