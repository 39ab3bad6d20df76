//go:build dst

package health

import (
	"context"
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simfs"
)

func TestChild(t *testing.T) { child.Main(t) }

// conflicts fails one call in usual, and one in later after a crash. The control omits that crash.
func conflicts(usual, later int) func(*dst.World) {
	return func(w *dst.World) {
		store := w.Host("backend", backend).WaitTCP(7)
		calls := 0
		period := usual
		clients := w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.Recovers}, op("save", func() error {
			calls++
			if calls%period == 0 {
				return errors.New("conflict")
			}
			return nil
		}))
		store.Crash()
		time.Sleep(time.Millisecond)
		if !store.Running() {
			period = later
			store.Restart()
		}
		clients.Wait()
	}
}

// drains has a shutdown that waits up to five seconds for a job.
func drains(job time.Duration) func(*dst.World) {
	return alone(func(w *dst.World) func(int) error {
		dst.Embed(w.Host("app"), func() (int, error) { return 0, nil }, func(int) error {
			var jobs sync.WaitGroup
			jobs.Go(func() { time.Sleep(job) })
			ctx, done := context.WithTimeout(context.Background(), 5*time.Second)
			go func() {
				jobs.Wait()
				done()
			}()
			<-ctx.Done()
			return nil
		})
		return func(int) error { return nil }
	})
}

// fullDisk has a file stay open after each failed write, unless closes is set.
func fullDisk(closes bool) func(*dst.World) {
	return func(w *dst.World) {
		var open []*os.File
		app := w.Host("app")
		clients := app.Clients(dst.Workload{Clients: 1, Checks: dst.NoLeaks}, op("save", func() error {
			f, err := openTable(0)
			if err != nil {
				return err
			}
			_, err = f.WriteString("x")
			if err != nil && !closes {
				open = append(open, f)
				return err
			}
			return errors.Join(err, f.Close())
		}))
		app.Disk().SetFaults(simfs.Faults{WriteError: 1})
		time.Sleep(5 * time.Second)
		app.Disk().Heal()
		clients.Wait()
	}
}

// byBody has the body open files that no operation opens, and close them only if closes is set.
func byBody(closes bool) func(*dst.World) {
	return func(w *dst.World) {
		var open []*os.File
		alone(func(*dst.World) func(int) error { return fileCache(4)(w) })(w)
		w.Host("app").Do(func() {
			for range 20 {
				f, _ := os.Create("/export")
				open = append(open, f)
				if closes {
					_ = f.Close()
				}
			}
		})
		w.Host("app").Go(func() {
			time.Sleep(1000 * time.Hour)
			clear(open)
		})
	}
}

// NoLeaks cannot repeat the cause of each of these leaks, and says so. Their twins get no notice.
var doubts = map[string]struct{ bug, twin func(*dst.World) }{
	"leak on full disk": {fullDisk(false), fullDisk(true)},
	"leak by the body":  {byBody(false), byBody(true)},
}

func init() {
	for name, c := range doubts {
		child.Tests[name] = func(t *testing.T) { dst.Run(t, c.bug, dst.Seeds(1)) }
		child.Tests["twin of "+name] = func(t *testing.T) { dst.Run(t, c.twin, dst.Seeds(1)) }
	}
	child.Tests["damaged"] = func(t *testing.T) { dst.Run(t, conflicts(1000, 1), dst.Seeds(1)) }
	child.Tests["sold out"] = func(t *testing.T) {
		dst.Run(t, alone(func(*dst.World) func(int) error {
			stock := 1
			return func(int) error {
				if stock == 0 {
					return errors.New("sold out")
				}
				stock--
				return nil
			}
		}), dst.Seeds(1))
	}
}

func TestDoubtsGetNotices(t *testing.T) {
	for name := range doubts {
		t.Run(name, func(t *testing.T) {
			child.Run(t, name, "-test.v").Passes(t).Says(t, "[leak-not-repeated]", "(-dst.seed=1)")
			child.Run(t, "twin of "+name, "-test.v").Passes(t).HasNot(t, "in 1 seed,")
		})
	}
}

func TestUsualErrorMustNotSurge(t *testing.T) {
	dst.Run(t, conflicts(3, 3), dst.Seeds(1))
	dst.Run(t, conflicts(20, 3), dst.Seeds(1), dst.ExpectFailure("still fails .*: conflict"))
}

// Reads of the keys whose writes have failed stay frequent for as long as nothing else is written.
func TestFailedWritesAreNoSurge(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	dst.Run(t, func(w *dst.World) {
		store := w.Host("backend", backend).WaitTCP(7)
		stored := []bool{false, true, true, true, true, true, true, true}
		put := op("put", func() error {
			err := pingOnce()
			stored = append(stored, err == nil && len(stored)%8 != 0)
			return err
		})
		get := op("get", func() error {
			if !stored[w.Rand().IntN(len(stored))] {
				return errors.New("not found")
			}
			return nil
		})
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.Recovers, Until: 10 * time.Second}, put, get)
		time.Sleep(time.Second)
		store.Crash()
		time.Sleep(4 * time.Second)
		store.Restart()
		clients.Wait()
	}, dst.Seeds(20))
}

func TestStopMustNotAbandonWorkers(t *testing.T) {
	dst.Run(t, drains(3*time.Second), dst.Seeds(1))
	dst.Run(t, drains(time.Hour), dst.Seeds(1), dst.ExpectFailure("host app did not stop cleanly .* WaitGroup"))
}

func TestStockThatRunsOut(t *testing.T) {
	child.Run(t, "sold out").Has(t, "sold out", "uses up a stock")
	child.Run(t, "damaged").Has(t, "still fails").HasNot(t, "uses up a stock")
}
