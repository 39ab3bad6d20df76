//go:build dstsim

// Package supervision tests which exits fail a seed, and which hosts restart.
package supervision

import (
	"context"
	"io"
	"log"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

func TestChild(t *testing.T) { child.Main(t) }

func service(args ...string) func() error {
	return dst.Main("../../../testdata/mains/service", args...)
}

// database listens on port 5432 after the given time for its recovery.
func database(recovery time.Duration) func() error {
	return func() error {
		time.Sleep(recovery)
		l, err := net.Listen("tcp", ":5432")
		for err == nil {
			var c net.Conn
			if c, err = l.Accept(); err == nil {
				go func() { _, _ = io.Copy(io.Discard, c); _ = c.Close() }()
			}
		}
		return err
	}
}

// deploy starts a database, and a service that exits without it.
func deploy(w *dst.World, recovery time.Duration, args ...string) (db, api *dst.Host) {
	db = w.Host("db", database(recovery)).WaitTCP(5432)
	return db, w.Host("api", service(append(args, "-needs=db:5432")...)).WaitTCP(80)
}

// starts returns the times at which h started the service.
func starts(h *dst.Host) (times []time.Duration) {
	for _, line := range h.Output() {
		if line.Text == "starting" {
			times = append(times, line.At)
		}
	}
	return times
}

func wantListening(w *dst.World, hosts ...*dst.Host) {
	for _, h := range hosts {
		if len(h.Listeners()) == 0 {
			w.Failf("%s is not listening; Err is %v", h.Name(), h.Err())
		}
	}
}

func TestCrashOnlyServicesSurviveChaos(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for _, recovery := range []time.Duration{50 * time.Millisecond, 40 * time.Second} {
		t.Run(recovery.String(), func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				db, api := deploy(w, recovery)
				proxy := w.Host("proxy", service("-needs=api:80")).WaitTCP(80)
				w.Chaos(dst.Chaos{Kinds: dst.DefaultKinds &^ dst.BlackHoles}).Wait()
				wantListening(w, db)
				time.Sleep(5 * time.Minute) // for keep-alives to notice a power loss
				wantListening(w, api, proxy)
			}, dst.Seeds(40))
		})
	}
}

func TestWaitReturnsOnceHostsAreBack(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db, api := deploy(w, 20*time.Second, "-startup=15s")
		w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
		wantListening(w, db, api)
	}, dst.Seeds(20))
}

func TestScriptedFaultsExcuseExits(t *testing.T) {
	for name, fault := range map[string]func(w *dst.World, db, api *dst.Host){
		"crash":  func(_ *dst.World, db, _ *dst.Host) { db.Crash() },
		"stop":   func(_ *dst.World, db, _ *dst.Host) { db.Stop() },
		"signal": func(_ *dst.World, db, _ *dst.Host) { db.Signal(syscall.SIGTERM) },
		"reset":  func(w *dst.World, _, _ *dst.Host) { w.Net().Connections("api", "db")[0].Reset() },
		"partition": func(w *dst.World, _, api *dst.Host) {
			w.Net().Partition([]string{"api"}, []string{"db"})
			api.Restart()
		},
		"rule": func(w *dst.World, _, api *dst.Host) { w.Net().Rule("r", "drop 100%"); api.Restart() },
		"dns": func(w *dst.World, db, api *dst.Host) {
			w.Net().DNS().Add("db.example.com A " + db.Addr().String())
			w.Net().DNS().Fail(simnet.DNSFault{Answer: simnet.DNSServFail})
			api.Boot(service("-needs=db.example.com:5432"))
		},
		"disk": func(_ *dst.World, _, api *dst.Host) {
			api.Disk().SetFaults(simfs.Faults{NoSpace: 1})
			api.Boot(service("-once"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				db, api := deploy(w, time.Second)
				fault(w, db, api)
				time.Sleep(5 * time.Minute)
				api.Disk().Heal()
				w.HealAll()
				if api.WaitTCP(80); len(starts(api)) < 3 && name != "reset" {
					w.Failf("the service started at %v, want restarts throughout the fault", starts(api))
				}
			}, dst.Seeds(2))
		})
	}
}

// A server can be recovering without a restart, as during an election or PostgreSQL's crash recovery.
func TestRecoveryWithinAProcess(t *testing.T) {
	// The database closes its port for 20 seconds after each client that it has lost.
	touchy := func() error {
		for ; ; time.Sleep(20 * time.Second) {
			l, err := net.Listen("tcp", ":5432")
			if err != nil {
				return err
			}
			c, err := l.Accept()
			if err != nil {
				return err
			}
			_, _ = io.Copy(io.Discard, c)
			_, _ = c.Close(), l.Close()
		}
	}
	for name, fault := range map[string]func(*dst.World){
		"scripted": func(w *dst.World) { w.Net().Connections("api", "db")[0].Reset(); time.Sleep(time.Second) },
		"chaos":    func(w *dst.World) { w.Chaos(dst.Chaos{Kinds: dst.Resets, Until: 5 * time.Second}).Wait() },
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("db", touchy).WaitTCP(5432)
				api := w.Host("api", service("-needs=db:5432")).WaitTCP(80)
				fault(w)
				api.WaitTCP(80)
			})
		})
	}
}

func TestRestartsBackOff(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db, api := deploy(w, 0)
		db.Crash()
		time.Sleep(20 * time.Second)
		times := starts(api)
		want := []int64{100, 200, 400, 800, 1600, 3200, 5000, 5000}
		if len(times) != len(want)+1 {
			w.Fatalf("the service started at %v", times)
		}
		for i, ms := range want {
			if got := (times[i+1] - times[i]).Round(100 * time.Millisecond); got.Milliseconds() != ms {
				w.Failf("restart %d came after %v, want %d ms", i+1, got, ms)
			}
		}
		api.Stop()
		if time.Sleep(time.Minute); len(starts(api)) > len(times) {
			w.Failf("the service restarted after Stop")
		}
	})
}

func TestHostsStartInAnyOrder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("db", database(3*time.Second))
		w.Host("api", service("-needs=db:5432")).WaitTCP(80)
	})
}

// Under Chaos, goroutines stall and links lose packets even while no fault is in effect.
func TestLostPacketsExcuseExitsAndStallsDoNot(t *testing.T) {
	watchdog := func() error {
		for {
			begin := time.Now()
			if time.Sleep(10 * time.Millisecond); time.Since(begin) > 45*time.Millisecond {
				log.Fatal("missed a heartbeat")
			}
		}
	}
	impatient := func() error {
		for ; ; time.Sleep(100 * time.Millisecond) {
			c, err := net.DialTimeout("tcp", "db:5432", 200*time.Millisecond)
			if err != nil {
				log.Fatal(err)
			}
			_ = c.Close()
		}
	}
	var exits atomic.Int64
	test := func(main func() error) func(*dst.World) {
		return func(w *dst.World) {
			w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond), Loss: 0.002})
			w.Host("db", database(0)).WaitTCP(5432)
			w.Host("api", main).OnDown(func() { exits.Add(1) })
			w.Chaos(dst.Chaos{Kinds: dst.Stalls, Until: 10 * time.Second}).Wait()
		}
	}
	dst.Run(t, test(impatient), dst.Seeds(15))
	if exits.Load() == 0 {
		t.Error("no seed made the function exit")
	}
	dst.Run(t, test(watchdog), dst.Seeds(15), dst.ExpectFailure("missed a heartbeat"))
}

func TestExitsThatFail(t *testing.T) {
	const locked = `on host api failed \(exit status 1\); last output: "open /lock: file exists"`
	const gaveUp = `on host api failed \(exit status 1\); last output: "giving up"`
	crashes := func(w *dst.World) { w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait() }
	for name, c := range map[string]struct {
		want string
		body func(*dst.World)
	}{
		"crash loop":      {locked, func(w *dst.World) { w.Host("api", service("-once")).WaitTCP(80); crashes(w) }},
		"slow crash loop": {locked, func(w *dst.World) { w.Host("api", service("-once", "-startup=25s")).WaitTCP(80); crashes(w) }},
		"crash loop beside a database": {locked, func(w *dst.World) {
			deploy(w, time.Second, "-once")
			crashes(w)
		}},
		"crash loops that excuse each other": {"open /lock: file exists", func(w *dst.World) {
			a, b := w.Host("a", service("-once")).WaitTCP(80), w.Host("b", service("-once")).WaitTCP(80)
			faults := w.Chaos(dst.Chaos{Kinds: dst.Duplication, Until: time.Second})
			a.Crash()
			b.Crash()
			faults.Wait()
		}},
		"crash loop of a function": {`main of host api failed \(exit status 1\).*file exists`, func(w *dst.World) {
			w.Host("api", func() error {
				if err := os.Mkdir("/lock", 0o777); err != nil {
					log.Fatal(err)
				}
				select {}
			})
			crashes(w)
		}},
		"crash loop with RestartAlways": {gaveUp, func(w *dst.World) {
			w.Host("api", service("-life=1s")).RestartPolicy(dst.RestartAlways)
			time.Sleep(time.Minute)
		}},
		"under Chaos, before any fault": {gaveUp, func(w *dst.World) {
			w.Host("api", service("-life=1s"))
			w.Chaos(dst.Chaos{})
			time.Sleep(1500 * time.Millisecond)
		}},
		"once the world has recovered": {gaveUp, func(w *dst.World) {
			_, api := deploy(w, time.Second)
			crashes(w)
			api.Boot(service("-life=1s"))
			time.Sleep(2 * time.Second)
		}},
		"after a reload": {gaveUp, func(w *dst.World) {
			w.Host("api", service("-life=2s")).WaitTCP(80).Signal(syscall.SIGHUP)
			time.Sleep(time.Minute)
		}},
		"long after SIGTERM": {gaveUp, func(w *dst.World) {
			w.Host("api", service("-drain=1h")).WaitTCP(80).Signal(syscall.SIGTERM)
			time.Sleep(2 * time.Hour)
		}},
		"on slow links and disks": {gaveUp, func(w *dst.World) {
			w.Host("api", service("-life=1s")).Disk().SetFaults(simfs.Faults{SyncLatency: simnet.Constant(time.Millisecond)})
			w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
			time.Sleep(1500 * time.Millisecond)
		}},
		"with RestartNever": {"lost the connection", func(w *dst.World) {
			db, api := deploy(w, 0)
			api.RestartPolicy(dst.RestartNever)
			db.Restart()
			time.Sleep(time.Minute)
		}},
		"function that returns an error": {"main of host api returned an error: EOF", func(w *dst.World) {
			w.Host("api", func() error { time.Sleep(time.Second); return io.EOF }).RestartPolicy(dst.RestartAlways)
			w.Net().Down("api")
			time.Sleep(time.Minute)
		}},
		"function that exits": {`main of host api failed \(exit status 3\)`, func(w *dst.World) {
			w.Host("api", func() error { os.Exit(3); return nil })
			time.Sleep(time.Second)
		}},
		"after the body has returned": {`main of host api failed \(exit status 3\)`, func(w *dst.World) {
			w.Host("api", func() error { os.Exit(3); return nil })
		}},
		"server that returns under load": {"host api stopped serving", func(w *dst.World) {
			w.Host("api", service("-life=2s", "-status=0")).WaitTCP(80)
			work(w)
		}},
		"returns instead of starting again": {"host api stopped serving", func(w *dst.World) {
			h := w.Host("api", service()).WaitTCP(80)
			faults := w.Chaos(dst.Chaos{Kinds: dst.Stalls})
			h.Args("service", "-h").Crash() // -h exits with status 0
			faults.Wait()
		}},
		"dependency that never listens": {"on host api failed .*connection refused", func(w *dst.World) {
			w.Host("db")
			w.Host("api", service("-needs=db:5432"))
			time.Sleep(time.Second)
		}},
		"Running does not excuse Go": {"Host.Go never ran", func(w *dst.World) {
			h := w.Host("api", func() error {
				w.Host("api").Go(func() {})
				return nil
			})
			time.Sleep(time.Second)
			h.Running()
		}},
	} {
		t.Run(name, func(t *testing.T) { dst.Run(t, c.body, dst.Seeds(20), dst.ExpectFailure(c.want)) })
	}
}

func TestDoWhileRunning(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		for h := w.Host("job", func() error { time.Sleep(10 * time.Microsecond); return nil }); h.Running(); {
			h.Do(func() {})
		}
	}, dst.Seeds(50))
}

func TestSignalExcusesItsExit(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("api", service("-drain=20s")).WaitTCP(80)
		h.Signal(syscall.SIGTERM)
		if time.Sleep(time.Minute); h.Running() || len(starts(h)) != 1 {
			w.Failf("running: %v, after starts at %v", h.Running(), starts(h))
		}
	})
}

func TestRestartAlways(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		job := w.Host("job", service("-life=1s", "-status=0")).RestartPolicy(dst.RestartAlways)
		flaky := w.Host("flaky", service("-life=15s")).RestartPolicy(dst.RestartAlways)
		time.Sleep(2 * time.Minute)
		if len(starts(job)) < 20 || len(starts(flaky)) != 8 {
			w.Failf("the job started %d times, and the flaky service %d times", len(starts(job)), len(starts(flaky)))
		}
		flaky.Crash()
		flaky.WaitTCP(80).Stop()
		if time.Sleep(time.Minute); flaky.Running() {
			w.Failf("the service restarted after Stop")
		}
		begin := w.Elapsed()
		if w.Chaos(dst.Chaos{Kinds: dst.Stalls, Until: time.Second}).Wait(); w.Elapsed() > begin+time.Minute {
			w.Failf("Wait took %v for a job that ends by design", w.Elapsed()-begin)
		}
	})
}

func TestBootDoesNotHideCrashLoop(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("api").RestartPolicy(dst.RestartAlways)
		for range 10 {
			h.Boot(func() error {
				time.Sleep(50 * time.Millisecond)
				os.Exit(1)
				return nil
			})
			time.Sleep(500 * time.Millisecond)
		}
	}, dst.ExpectFailure("main of host api failed"))
}

func TestRestartNever(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db, api := deploy(w, 0)
		api.RestartPolicy(dst.RestartNever)
		faults := w.Chaos(dst.Chaos{Kinds: dst.Stalls})
		db.Restart()
		if faults.Wait(); api.Err() == nil || len(starts(api)) != 1 {
			w.Failf("Err is %v, after starts at %v", api.Err(), starts(api))
		}
	})
}

func TestCountHasEveryKill(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var ends atomic.Int64
		w.Host("a", func() error { select {} }).OnDown(func() { ends.Add(1) })
		faults := w.Chaos(dst.Chaos{Kinds: dst.Crashes | dst.PowerLosses | dst.RestartStorm})
		faults.Wait()
		want := int(ends.Load())
		if n := faults.Count(dst.Crashes) + faults.Count(dst.PowerLosses); n != want {
			w.Failf("the host went down %d times, and Count has %d", want, n)
		}
		if n := faults.Count(dst.DefaultKinds); n < want || n > want+1 {
			w.Failf("the host went down %d times, and Count has %d faults in all", want, n)
		}
	}, dst.Seeds(50))
}

func dial(ctx context.Context, _ dst.Call) error {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", "api:80")
	if err != nil {
		return err
	}
	return c.Close()
}

func work(w *dst.World) {
	w.Host("client").Clients(dst.Workload{}, dst.Op{Name: "dial", Do: dial}).Wait()
}

func TestEndingsThatPass(t *testing.T) {
	for name, body := range map[string]func(*dst.World){
		"job after the workload": func(w *dst.World) {
			w.Host("api", service("-life=1m", "-status=0")).WaitTCP(80)
			work(w)
			time.Sleep(time.Minute)
		},
		"restarted": func(w *dst.World) {
			db, api := deploy(w, 0)
			db.Restart()
			time.Sleep(time.Second)
			api.WaitTCP(80)
		},
		"the test keeps its dependency down": func(w *dst.World) {
			db, _ := deploy(w, 0)
			db.Crash()
			time.Sleep(time.Minute)
		},
		"replaced after a crash loop": func(w *dst.World) {
			db, api := deploy(w, 0)
			db.Crash()
			time.Sleep(time.Minute)
			api.Boot(func() error { select {} })
			db.Restart()
		},
		"the body returns during Chaos": func(w *dst.World) {
			deploy(w, time.Second)
			w.Chaos(dst.Chaos{Kinds: dst.Crashes})
			time.Sleep(10 * time.Second)
		},
		"expected exit": func(w *dst.World) {
			h := w.Host("api", func() error { os.Exit(3); return nil })
			time.Sleep(time.Second)
			w.Logf("it ended with %v", h.Err())
		},
		"canceled by the body's cleanup": func(w *dst.World) {
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			w.Host("api", func() error { <-ctx.Done(); return ctx.Err() })
			time.Sleep(time.Second)
		},
		"stops long after rot": func(w *dst.World) {
			h := w.Host("api", func() error { select {} })
			for !w.Chaos(dst.Chaos{Kinds: dst.RottingDisks, Until: time.Minute}).Excuses(h) {
				time.Sleep(2 * time.Minute)
			}
			time.Sleep(time.Hour)
			h.Do(func() { panic("bad data") })
		},
		"job on a former server": func(w *dst.World) {
			h := w.Host("api", service()).WaitTCP(80)
			w.Chaos(dst.Chaos{Kinds: dst.Stalls}).Wait()
			h.Boot(func() error { return nil })
			time.Sleep(time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) { dst.Run(t, body) })
	}
}
