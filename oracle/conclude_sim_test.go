//go:build dst

package oracle_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/oracle"
)

func TestChild(t *testing.T) { child.Main(t) }

const ignored = "the test ignored the error of the oracle's last check"

func TestExpiredLease(t *testing.T) {
	jobs := func(runs int) func(*dst.World) {
		return func(w *dst.World) {
			e := oracle.NewEffects[int](oracle.ExactlyOnce)
			work := func(id int) {
				e.Observe(id)
				for range runs - 1 {
					time.AfterFunc(5*time.Minute, func() { e.Observe(id) })
				}
			}
			enqueue := dst.Op{Name: "enqueue", Do: func(_ context.Context, c dst.Call) error {
				return e.Request(c.ID, func() error { go work(c.ID); return nil })
			}}
			w.Host("queue").Clients(dst.Workload{Until: time.Second, Checks: dst.Stops}, enqueue).Wait()
			w.Eventually("each job runs once", time.Minute, e.Check)
		}
	}
	dst.Run(t, jobs(1), dst.Seeds(2), dst.Limit(time.Minute))
	dst.Run(t, jobs(2), dst.Seeds(1), dst.ExpectFailure("last check: repeated effect"))
}

func TestLateRead(t *testing.T) {
	read := func(value int, checksAgain bool) func(*dst.World) {
		return func(*dst.World) {
			r := oracle.NewRegister(7)
			_ = r.Check()
			_, _ = r.Read(is(value, nil))
			if checksAgain {
				_ = r.Check()
				_ = r.Write(1, ok)
			}
		}
	}
	dst.Run(t, read(7, false), dst.Seeds(1))
	dst.Run(t, read(8, true), dst.Seeds(1), dst.ExpectFailure(ignored))
	dst.Run(t, read(8, false), dst.Seeds(1), dst.ExpectFailure("after the oracle's last check"))
}

func TestUnfinishedEffectsPass(t *testing.T) {
	dst.Run(t, func(*dst.World) {
		unfinished := oracle.NewEffects[int](oracle.ExactlyOnce)
		_ = unfinished.Check()
		_ = unfinished.Batch([]int{1, 2}, ok)
		unfinished.Observe(1)
	}, dst.Seeds(1))
}

func init() {
	for name, use := range map[string]func(*dst.World, *oracle.Effects[int]){
		"unchecked":  func(*dst.World, *oracle.Effects[int]) {},
		"unobserved": func(_ *dst.World, e *oracle.Effects[int]) { _ = e.Check() },
		"sometimes": func(w *dst.World, e *oracle.Effects[int]) {
			if w.Seed() == 2 {
				_ = e.Compare([]int{1})
			}
		},
	} {
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				e := oracle.NewEffects[int](oracle.AtMostOnce)
				_ = e.Request(1, ok)
				use(w, e)
			})
		}
	}
}

func TestUncheckedOracleFailsTheSweep(t *testing.T) {
	const unchecked = "checked nothing in 5 seeds: call its Check"
	child.Run(t, "unchecked").Has(t, "the oracle at conclude_sim_test.go:", unchecked, "dst.AllowMissed")
	child.Run(t, "sometimes").Passes(t).HasNot(t, "the oracle")
	child.Run(t, "unobserved").Passes(t).Says(t, "it saw no effect")

	// These run too few seeds to judge the test.
	child.Run(t, "sometimes", "-dst.seed=3").Passes(t).HasNot(t, "the oracle")
	child.Run(t, "unchecked", "-dst.seeds=3").Passes(t).Says(t, "[oracle-unchecked]")
	child.Run(t, "unchecked", "-dst.seeds=20", "-dst.part=1/2").Passes(t).Says(t, "[oracle-unchecked]")

	dst.Run(t, func(*dst.World) { oracle.NewRegister(0) }, dst.AllowMissed())
}

func TestIgnoredViolationFails(t *testing.T) {
	// Each function returns a check of an oracle, and a way to make the service's state right.
	effects := func(compare func(*oracle.Effects[int], []int) error) func() (func() error, func()) {
		return func() (func() error, func()) {
			e := oracle.NewEffects[int](oracle.ExactlyOnce | oracle.InOrder)
			_ = e.Request(1, ok)
			_ = e.Request(2, ok)
			stored := []int{2}
			return func() error { return compare(e, stored) }, func() { stored = []int{1, 2} }
		}
	}
	for name, start := range map[string]func() (check func() error, repair func()){
		"Compare":        effects((*oracle.Effects[int]).Compare),
		"CompareReplica": effects(func(e *oracle.Effects[int], found []int) error { return e.CompareReplica("a", found) }),
		"Store": func() (func() error, func()) {
			s := oracle.NewStore(0)
			_ = s.Put("a", "x", "1", is("", nil))
			stored := map[string]string{"x": ""}
			return func() error { return s.Compare(stored) }, func() { stored["x"] = "1" }
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(*dst.World) {
				check, _ := start()
				_ = check()
			}, dst.Seeds(1), dst.ExpectFailure(ignored))
			dst.Run(t, func(w *dst.World) {
				check, repair := start()
				w.Eventually("the state is right", time.Minute, func() error {
					defer repair()
					return check()
				})
			})
		})
	}
}

func TestReportedViolationFailsOnce(t *testing.T) {
	child.Run(t, "reported").Has(t, "invented effect").HasNot(t, ignored)
}

func TestKnownPanicHidesNoIgnoredViolation(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			defer func() { _ = recover() }()
			var counts map[string]int
			counts["x"]++ //nolint:staticcheck // the planted bug
		})
		_ = oracle.NewEffects[int](oracle.ExactlyOnce).Compare([]int{1})
	}, dst.Seeds(1), dst.KnownFailure("nil map"), dst.ExpectFailure(ignored))
}

// polled returns a test of a queue whose worker polls, and whose body ends with a sleep.
func polled(poll, sleep time.Duration) func(*testing.T) {
	return func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("worker").Go(func() {
				for {
					time.Sleep(poll)
				}
			})
			e := oracle.NewEffects[int](oracle.ExactlyOnce)
			enqueue := dst.Op{Name: "enqueue", Do: func(_ context.Context, c dst.Call) error {
				return e.Request(c.ID, func() error { e.Observe(c.ID); return nil })
			}}
			w.Host("queue").Clients(dst.Workload{Until: time.Second, Checks: dst.Returns}, enqueue).Wait()
			time.Sleep(sleep)
			w.Eventually("each job runs once", time.Minute, e.Check)
		}, dst.Seeds(1))
	}
}

func init() {
	child.Tests["reported"] = func(t *testing.T) {
		dst.Run(t, func(*dst.World) { t.Error(oracle.NewEffects[int](oracle.ExactlyOnce).Compare([]int{1})) })
	}
	child.Tests["busy worker"] = polled(10*time.Millisecond, 0)
	child.Tests["busy worker, long body"] = polled(10*time.Millisecond, 2*time.Minute)
	child.Tests["idle worker"] = polled(time.Second, 0)
}

func TestShortWaitForRepeatsGetsANotice(t *testing.T) {
	const notice = "wait for repeated effects"
	child.Run(t, "busy worker").Passes(t).Says(t, notice)
	child.Run(t, "busy worker, long body").Passes(t).HasNot(t, notice)
	child.Run(t, "idle worker").Passes(t).HasNot(t, notice)
}

func TestKnownViolationHidesNoOther(t *testing.T) {
	testbin.ExpectNotice(t, "had a known failure")
	compare := func(found ...int) func(*dst.World) {
		return func(w *dst.World) {
			e := oracle.NewEffects[int](oracle.ExactlyOnce | oracle.InOrder)
			_ = e.Request(1, ok)
			_ = e.Request(2, ok)
			if w.Seed() == 2 { // a test without a passing seed is skipped
				w.Fatalf("orders: %v", e.Compare(found))
			}
		}
	}
	seeds, missing := dst.Seeds(2), dst.ExpectFailure("missing effect")
	dst.Run(t, compare(1, 1), seeds, dst.KnownFailure("repeated effect"), missing)
	dst.Run(t, compare(1, 3), seeds, dst.KnownFailure("orders: invented"), missing)
	dst.Run(t, compare(1, 1, 2), seeds, dst.KnownFailure("repeated effect"))
	dst.Run(t, compare(1, 1), seeds, dst.KnownFailure("orders"))
}

func TestMayLoseInCrash(t *testing.T) {
	for name, c := range map[string]struct {
		end   func(*dst.Host)
		loses bool
	}{
		"crash":      {(*dst.Host).Crash, true},
		"power loss": {(*dst.Host).PowerLoss, true},
		"paused":     {func(h *dst.Host) { h.Pause(); time.Sleep(time.Minute); h.Crash() }, true},
		"stop":       {(*dst.Host).Stop, false},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				e := oracle.NewEffects[int](oracle.ExactlyOnce).MayLoseInCrash("db", time.Second)
				db := w.Host("db", func() error { select {} })
				_ = e.Request(1, ok)
				time.Sleep(2 * time.Second)
				_ = e.Request(2, ok)
				c.end(db)
				if recent, old := e.Compare([]int{1}), e.Compare([]int{2}); (recent == nil) != c.loses || old == nil {
					w.Failf("without the recent effect: %v; without the old one: %v", recent, old)
				}
				_ = e.Compare([]int{1, 2}) // the last check has to pass
			}, dst.Seeds(1))
		})
	}
}

func TestUnknownHost(t *testing.T) {
	testbin.ExpectNotice(t, "1 was acknowledged, but is not present")
	type effects = oracle.Effects[int]
	for _, allow := range []func(*effects, string, time.Duration) *effects{(*effects).MayLose, (*effects).MayLoseInCrash} {
		dst.Run(t, func(w *dst.World) {
			w.Host("db")
			e := allow(oracle.NewEffects[int](oracle.ExactlyOnce), "bd", 0)
			_ = e.Request(1, ok)
			w.Fatalf("%v", e.Check())
		}, dst.Seeds(1), dst.ExpectFailure(`found "bd"`))
		dst.Run(t, func(w *dst.World) {
			_ = allow(oracle.NewEffects[int](oracle.ExactlyOnce), "bd", 0).Check()
		}, dst.Seeds(1), dst.ExpectFailure(`found "bd"`))
	}
}
