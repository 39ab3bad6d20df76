//go:build dst

package health

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/probe"
)

// A repeated is a test whose server fills a cache of files, so that NoLeaks repeats its workload.
// Each function may be nil.
type repeated struct {
	serve   func(late bool)            // for each request; late once the body has returned
	operate func(late bool, err error) // after each request
	during  func()                     // while the clients run
	finish  func()                     // at the end of the body
}

func (r repeated) run(w *dst.World) {
	var late atomic.Bool
	w.Host("backend", func() error {
		cache := fileCache(200)(w)
		l, err := net.Listen("tcp", ":7") //nolint:noctx,gosec // a simulated host
		for id := 0; err == nil; id++ {
			var c net.Conn
			if c, err = l.Accept(); err != nil {
				break
			}
			if r.serve != nil {
				r.serve(late.Load())
			}
			_ = c.SetDeadline(time.Now().Add(time.Second))
			_, _ = c.Read(make([]byte, 1))
			_, _ = c.Write([]byte("p"))
			err = errors.Join(c.Close(), cache(id))
		}
		return err
	}).WaitTCP(7)
	request := op("request", func() error {
		c, err := redial()
		if err == nil {
			err = errors.Join(ping(c), c.Close())
		}
		if r.operate != nil {
			r.operate(late.Load(), err)
		}
		return err
	})
	clients := w.Host("app").Clients(dst.Workload{Clients: 1, Until: 5 * time.Second, Checks: dst.NoLeaks | dst.Returns}, request)
	if r.during != nil {
		r.during()
	}
	clients.Wait()
	if r.finish != nil {
		r.finish()
	}
	late.Store(true)
}

func panicsLate(late bool) {
	if late {
		panic("the late bug")
	}
}

func TestFailureInRepetitionCounts(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	for name, test := range map[string]func(*dst.World) repeated{
		"panic of the server": func(*dst.World) repeated { return repeated{serve: panicsLate} },
		"panic of an operation": func(*dst.World) repeated {
			return repeated{operate: func(late bool, _ error) { panicsLate(late) }}
		},
		"probe": func(*dst.World) repeated {
			return repeated{serve: func(late bool) { probe.Always(!late, "the late bug") }}
		},
		"check, also without the scripted fault": func(w *dst.World) repeated {
			return repeated{
				during: func() { w.Host("backend").Restart() },
				operate: func(late bool, _ error) {
					if late {
						w.Failf("the late bug")
					}
				},
			}
		},
		"exit": func(w *dst.World) repeated {
			return repeated{
				during: func() { w.Host("backend").RestartPolicy(dst.RestartNever) },
				serve: func(late bool) {
					if late {
						_, _ = os.Stderr.WriteString("the late bug\n")
						os.Exit(1)
					}
				},
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { test(w).run(w) }, dst.Seeds(1), dst.Twice(), dst.ExpectFailure("the late bug"))
		})
	}
}

func TestOperationMustReturnInRepetition(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var hung atomic.Bool
		repeated{operate: func(late bool, _ error) {
			if late && !hung.Swap(true) {
				time.Sleep(1000 * time.Hour)
			}
		}}.run(w)
	}, dst.Seeds(1), dst.ExpectFailure(`"request" has not returned`))
}

func init() {
	child.Tests["closes its client"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			alone(func(w *dst.World) func(int) error {
				cache := fileCache(20)(w)
				return func(id int) error { return cmp.Or(ctx.Err(), cache(id)) }
			})(w)
		}, dst.Seeds(1))
	}
}

func TestRepetitionNeedsWhatTheTestHasClosed(t *testing.T) {
	child.Run(t, "closes its client").Has(t, "no longer succeeds when NoLeaks repeats it: context canceled", "leave the hosts running and their clients open")
}

// These checks hold only outside of the test's faults, which the repetitions bring back.
func TestRepeatedFaultsDoNotFailLaterChecks(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	t.Run("operation", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			repeated{
				during: func() {
					w.Net().Partition([]string{"backend"})
					time.Sleep(time.Second)
					w.HealAll()
				},
				operate: func(late bool, err error) {
					if late && err != nil {
						w.Failf("an error after the partition: %v", err)
					}
				},
			}.run(w)
		}, dst.Seeds(1))
	})
	t.Run("invariant", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			var fails atomic.Bool
			repeated{
				during: func() {
					w.Chaos(dst.Chaos{Clients: []string{"app"}, Kinds: dst.Partitions, Until: 5 * time.Second})
				},
				operate: func(late bool, err error) { fails.Store(late && err != nil) },
				finish: func() {
					w.Always("no errors after the faults", func() error { return errorUnless(!fails.Load(), "a request has failed") })
				},
			}.run(w)
		})
	})
}

// A restarted is a test whose host api exits while db is down. A fault-free control run then shows
// that the fault has caused the exit.
type restarted struct {
	faults func(*dst.World)
	serve  func(w *dst.World, exits int64) // in api, after a minute
	finish func(w *dst.World, exits int64) // in the body
}

func (r restarted) run(w *dst.World) {
	var exits atomic.Int64
	w.Host("backend", backend).WaitTCP(7)
	w.Host("api", func() error {
		for w.Elapsed() < time.Minute {
			c, err := redial()
			if err != nil {
				exits.Add(1)
				os.Exit(1)
			}
			_ = c.Close()
			time.Sleep(100 * time.Millisecond)
		}
		r.serve(w, exits.Load())
		return nil
	})
	r.faults(w)
	time.Sleep(time.Minute)
	r.finish(w, exits.Load())
}

func crashesOfChaos(w *dst.World) {
	w.Chaos(dst.Chaos{Hosts: []string{"backend"}, Kinds: dst.Crashes}).Wait()
}

func scriptedCrash(w *dst.World) {
	w.Chaos(dst.Chaos{Hosts: []string{"backend"}, Kinds: dst.Pauses, Until: time.Millisecond}).Wait()
	w.Host("backend").Crash()
	time.Sleep(time.Second)
	w.HealAll()
}

func checkNothing(*dst.World, int64) {}

func checkExits(w *dst.World, exits int64) {
	if exits == 0 {
		w.Failf("no exit")
	}
}

func panicWithoutExits(_ *dst.World, exits int64) {
	if exits == 0 {
		panic("no exit")
	}
}

func loseEffectWithoutExits(w *dst.World, exits int64) {
	effects := oracle.NewEffects[int](oracle.AtLeastOnce)
	_ = effects.Request(1, func() error { return nil })
	var found []int
	if exits > 0 {
		found = []int{1}
	}
	if err := effects.Compare(found); err != nil {
		w.Failf("no exit: %v", err)
	}
}

func TestFailureInControlRunCounts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for name, test := range map[string]restarted{
		"panic":                          {faults: crashesOfChaos, serve: panicWithoutExits, finish: checkExits},
		"panic without a scripted fault": {faults: scriptedCrash, serve: panicWithoutExits, finish: checkNothing},
		"check on a host":                {faults: crashesOfChaos, serve: checkExits, finish: checkNothing},
		"oracle":                         {faults: crashesOfChaos, serve: checkNothing, finish: loseEffectWithoutExits},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, test.run, dst.Seeds(1), dst.Twice(), dst.ExpectFailure("no exit"))
		})
	}
}

func TestControlRunLacksTheFaultsThatTheTestExpects(t *testing.T) {
	for name, test := range map[string]restarted{
		"the body expects faults": {faults: crashesOfChaos, serve: checkNothing, finish: checkExits},
		"the body panics on a host without its scripted fault": {
			faults: scriptedCrash, serve: checkNothing,
			finish: func(w *dst.World, exits int64) { w.Host("backend").Do(func() { panicWithoutExits(w, exits) }) },
		},
		"a host expects a scripted fault": {faults: scriptedCrash, serve: checkExits, finish: checkNothing},
	} {
		t.Run(name, func(t *testing.T) { dst.Run(t, test.run, dst.Seeds(1)) })
	}
}

func init() {
	child.Tests["needs its hosts"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			dst.Embed(w.Host("monitor"), func() (int, error) { return 0, nil }, func(int) error {
				if _, err := redial(); err != nil {
					w.Failf("it is down")
				}
				return nil
			})
			w.Host("backend", backend).WaitTCP(7)
			w.Host("app").Clients(dst.Workload{Checks: dst.Stops}, op("nothing", func() error { return nil })).Wait()
		}, dst.Seeds(1))
	}
}

func TestFailureDuringStopsNamesThatCheck(t *testing.T) {
	child.Run(t, "needs its hosts").Has(t, "it is down", "the check Stops was stopping the hosts")
}

// A control run tries a narrowed mix before any other operation has run.
func TestOperationMayRelyOnTheWarmUp(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var expiries []time.Time
		put := op("put", func() error {
			expiries = append(expiries, time.Now().Add(3*time.Second))
			return nil
		})
		get := op("get", func() error { return errorUnless(time.Now().Before(expiries[len(expiries)-1]), "miss") })
		clients := w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.Recovers | dst.NoLeaks}, put, get)
		clients.Wait()
		w.Eventually("many hits", time.Second, func() error { return errorUnless(clients.Succeeded("get") >= 42, "too few") })
	}, dst.Seeds(30))
}

func TestKnownLeakHidesNoFailedRestart(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	store := segments{kept: unbounded, bootsOnce: true}
	dst.Run(t, store.test, dst.Seeds(1), dst.KnownFailure("file leak"), dst.ExpectFailure("the log exists"))
}
