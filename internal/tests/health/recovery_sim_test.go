//go:build dst

package health

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
)

func op(name string, do func() error) dst.Op {
	return dst.Op{Name: name, Do: func(context.Context, dst.Call) error { return do() }}
}

// withResets returns a test of the operations that setup returns.
func withResets(load dst.Workload, setup func() []dst.Op) func(*dst.World) {
	load.Checks = dst.AllChecks
	return func(w *dst.World) {
		w.Host("backend", backend).WaitTCP(7)
		clients := w.Host("app").Clients(load, setup()...)
		w.Chaos(dst.Chaos{Kinds: dst.Resets})
		clients.Wait()
	}
}

// A link dials on demand.
type link struct{ conn net.Conn }

// ping drops a broken connection only if repairs is set.
func (l *link) ping(repairs bool) (err error) {
	if l.conn == nil {
		if l.conn, err = redial(); err != nil {
			return err
		}
	}
	if err = ping(l.conn); err != nil && repairs {
		_ = l.conn.Close()
		l.conn = nil
	}
	return err
}

func pingOnce() error {
	c, err := redial()
	if err != nil {
		return err
	}
	return errors.Join(ping(c), c.Close())
}

// Some calls also fail by design, but only from the middle of the faults on.
func TestPartialRecovery(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	test := func(bug bool) func(*dst.World) {
		return withResets(dst.Workload{Clients: 1}, func() []dst.Op {
			var pool [4]link
			n := 0
			return []dst.Op{op("ping", func() error {
				if n++; n > 60 && n%3 == 0 {
					return fmt.Errorf("item %d is sold out", n)
				}
				return pool[n%4].ping(!bug || n%4 > 0)
			})}
		})
	}
	dst.Run(t, test(false), dst.Twice())
	dst.Run(t, test(true), dst.ExpectFailure(`"ping" still fails .*: write tcp .* \(\d+ of \d+ calls under load\)`))
}

// Two of three slots leak, which one client at a time does not notice.
func TestRecoveryUnderConcurrency(t *testing.T) {
	test := func(leaked int64) func(*dst.World) {
		return withResets(dst.Workload{}, func() []dst.Op {
			var busy, failures atomic.Int64
			return []dst.Op{op("ping", func() error {
				defer busy.Add(-1)
				if busy.Add(1) > 3 {
					return errors.New("overloaded")
				}
				err := pingOnce()
				if err != nil && failures.Add(1) <= leaked {
					busy.Add(1)
				}
				return err
			})}
		})
	}
	dst.Run(t, test(0))
	dst.Run(t, test(2), dst.ExpectFailure(`still fails .*: overloaded`))
}

func TestOneOperationRepairs(t *testing.T) {
	test := func(bug, fixed bool) func(*dst.World) {
		return withResets(dst.Workload{Clients: 1, FixedMix: fixed}, func() []dst.Op {
			var l link
			return []dst.Op{op("get", func() error { return l.ping(!bug) }), op("put", func() error { return l.ping(true) })}
		})
	}
	dst.Run(t, test(false, false), dst.Seeds(20))
	dst.Run(t, test(true, true), dst.Seeds(20))
	dst.Run(t, test(true, false), dst.Seeds(20), dst.ExpectFailure(`"get" still fails .* of only "get"`))
}

func TestOperationsNeedOneAnother(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	for name, setup := range map[string]func() []dst.Op{
		"after a fault": func() []dst.Op {
			var l link
			return []dst.Op{op("connect", func() error { return l.ping(true) }), op("send", func() error {
				if l.conn == nil {
					return errors.New("not connected")
				}
				return l.ping(true)
			})}
		},
		"after some time": func() []dst.Op {
			var l link
			renewed := time.Now()
			return []dst.Op{op("renew", func() error { renewed = time.Now(); return nil }), op("use", func() error {
				if time.Since(renewed) > 10*time.Second {
					return errors.New("expired")
				}
				return l.ping(true)
			})}
		},
		"for its data": func() []dst.Op {
			stored := []bool{true}
			return []dst.Op{op("put", func() error {
				err := pingOnce()
				stored = append(stored, err == nil)
				return err
			}), op("get", func() error {
				if !stored[rand.IntN(len(stored))] {
					return errors.New("not found")
				}
				return nil
			})}
		},
		"or block": func() []dst.Op {
			queue := make(chan bool, 30)
			return []dst.Op{op("add", func() error { queue <- true; return nil }), op("drain", func() error {
				for len(queue) > 0 {
					<-queue
				}
				return pingOnce()
			})}
		},
	} {
		t.Run(name, func(t *testing.T) { dst.Run(t, withResets(dst.Workload{Clients: 1}, setup), dst.Seeds(20)) })
	}
}

func TestCountsOnEachOperation(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		nothing := func() error { return nil }
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.AllChecks}, op("a", nothing), op("b", nothing))
		if clients.Wait(); min(clients.Succeeded("a"), clients.Succeeded("b")) < 140 {
			t.Error("an operation has run too rarely")
		}
	}, dst.Seeds(10))
}

// Chaos prefers power losses for a host that writes, and each of those would erase the damage.
func TestSomeSeedsWithoutRestart(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		type firstError = atomic.Pointer[error] // a call that its client has given up overlaps the next
		store := dst.Embed(w.Host("app"), func() (*firstError, error) { return new(firstError), nil }, nil)
		clients := w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.Recovers}, store.Op("save", func(_ context.Context, _ dst.Call, sticky *firstError) error {
			if first := sticky.Load(); first != nil {
				return *first
			}
			err := os.WriteFile("/state", []byte("x"), 0o600)
			if err != nil {
				sticky.Store(&err)
			}
			return err
		}))
		w.Chaos(dst.Chaos{})
		clients.Wait()
	}, dst.Seeds(30), dst.ExpectFailure(`"save" still fails`))
}

func TestKnownLateReturnHidesNoHang(t *testing.T) {
	test := alone(func(*dst.World) func(int) error {
		return func(id int) error {
			if id == 20 {
				neverDone()
			}
			return nil
		}
	})
	dst.Run(t, test, dst.Seeds(1), dst.KnownFailure("after its deadline"), dst.ExpectFailure("has not returned 3m0s after"))
}

// afterReset returns a test whose one operation is told whether a connection has been reset.
func afterReset(do func(call int, damaged bool) error) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("backend", backend).WaitTCP(7)
		var l link
		calls := 0
		damaged := false
		load := dst.Workload{Clients: 1, Checks: dst.Recovers}
		clients := w.Host("app").Clients(load, op("ping", func() error {
			calls++
			if err := l.ping(true); err != nil {
				damaged = true
				return err
			}
			return do(calls, damaged)
		}))
		time.Sleep(10 * time.Second)
		w.Net().Connections("app", "backend")[0].Reset()
		clients.Wait()
	}
}

// The error hits the first two batches of load after the workload, and then one call in 100.
func TestRareDamage(t *testing.T) {
	test := func(fails func(call int, damaged bool) bool) func(*dst.World) {
		return afterReset(func(call int, damaged bool) error {
			if (call == 125 || call%100 == 50) && fails(call, damaged) {
				return errors.New("shard is closed")
			}
			return nil
		})
	}
	lasts := func(_ int, damaged bool) bool { return damaged }
	heals := func(call int, damaged bool) bool { return damaged && call < 400 }
	byDesign := func(int, bool) bool { return true }
	dst.Run(t, test(lasts), dst.Seeds(1), dst.ExpectFailure("still fails .* shard is closed"))
	dst.Run(t, test(heals), dst.Seeds(1))
	dst.Run(t, test(byDesign), dst.Seeds(1))
}

// One call in ten is refused from the start.
func TestRiseOfAnEarlyError(t *testing.T) {
	test := func(rises func(call int, damaged bool) bool) func(*dst.World) {
		return afterReset(func(call int, damaged bool) error {
			if call%10 == 2 || rises(call, damaged) && call%2 == 0 {
				return errors.New("no free worker")
			}
			return nil
		})
	}
	lasts := func(_ int, damaged bool) bool { return damaged }
	heals := func(call int, damaged bool) bool { return damaged && call < 200 }
	byDesign := func(call int, _ bool) bool { return call > 60 }
	dst.Run(t, test(lasts), dst.Seeds(1), dst.ExpectFailure("still fails .* no free worker"))
	dst.Run(t, test(heals), dst.Seeds(1))
	dst.Run(t, test(byDesign), dst.Seeds(1))
}

// Most calls are refused by design, so their share cannot double.
func TestFallOfSuccesses(t *testing.T) {
	test := func(falls func(call int, damaged bool) bool) func(*dst.World) {
		return afterReset(func(call int, damaged bool) error {
			if call%9 > 3 || falls(call, damaged) && call%27 > 0 {
				return errors.New("rate limit exceeded")
			}
			return nil
		})
	}
	lasts := func(_ int, damaged bool) bool { return damaged }
	byDesign := func(call int, _ bool) bool { return call > 110 }
	dst.Run(t, test(lasts), dst.Seeds(1), dst.ExpectFailure("still fails .* rate limit exceeded"))
	dst.Run(t, test(byDesign), dst.Seeds(1))
}

// The errors that come from a small disk are no damage, so the fault-free run has to keep that disk.
func TestErrorsOfTheSurroundings(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	dst.Run(t, func(w *dst.World) {
		w.Host("backend", backend).WaitTCP(7)
		app := w.Host("app")
		app.Disk().SetFaults(simfs.Faults{WriteError: 0.3})
		start := w.Elapsed()
		clients := app.Clients(dst.Workload{Checks: dst.Recovers}, op("ping", func() error {
			if w.Elapsed()-start > 20*time.Second {
				return os.WriteFile("/tmp/cache", []byte("x"), 0o600)
			}
			return pingOnce()
		}))
		w.Chaos(dst.Chaos{Kinds: dst.Resets})
		clients.Wait()
	})
}
