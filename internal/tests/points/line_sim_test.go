//go:build dst

package points

import (
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A leader must write entries only in its own term, 0.
type leader struct {
	leads   atomic.Bool
	term    atomic.Int32
	racy    bool // it reads the term after its role
	intrude func()
}

func (l *leader) propose() {
	term := l.term.Load()
	if !l.leads.Load() {
		return
	}
	if l.racy {
		term = l.term.Load() // line 6 of the function
	}
	if term != 0 {
		l.intrude()
	}
}

func (l *leader) main() error {
	l.leads.Store(true)
	c, err := net.ListenPacket("udp", ":7")
	if err != nil {
		return err
	}
	follower, err := net.ResolveUDPAddr("udp", "b:7")
	if err != nil {
		return err
	}
	go func() {
		_, _, _ = c.ReadFrom(make([]byte, 8))
		l.leads.Store(false)
		time.Sleep(time.Millisecond) // to store the term
		l.term.Store(1)
	}()
	for range time.Tick(200 * time.Millisecond) {
		l.propose()
		_, _ = c.WriteTo([]byte("entry"), follower)
	}
	return nil
}

// follow takes over after a second of silence.
func follow() error {
	c, err := net.ListenPacket("udp", ":7")
	if err != nil {
		return err
	}
	for err == nil {
		_ = c.SetReadDeadline(time.Now().Add(time.Second))
		_, _, err = c.ReadFrom(make([]byte, 8))
	}
	former, _ := net.ResolveUDPAddr("udp", "a:7")
	_, _ = c.WriteTo([]byte("mine"), former)
	select {}
}

func election(w *dst.World, racy bool, intrude func()) *dst.Host {
	w.Host("b", follow)
	return w.Host("a", (&leader{racy: racy, intrude: intrude}).main)
}

func pauseLeader(w *dst.World) {
	w.Chaos(dst.Chaos{Hosts: []string{"a"}, Kinds: dst.Pauses | dst.Stalls}).Wait()
}

func TestPauseBetweenStatements(t *testing.T) {
	intrusions := func(racy bool) int {
		return share(t, 200, func(w *dst.World) (intruded bool) {
			election(w, racy, func() { intruded = true })
			pauseLeader(w)
			return intruded
		})
	}
	if racy, correct := intrusions(true), intrusions(false); racy == 0 || correct > 0 {
		t.Errorf("%d seeds hit the race, and %d its correct twin", racy, correct)
	}
}

func TestScenarioAtALine(t *testing.T) {
	intrusions := func(line string, stall time.Duration) int {
		return share(t, 10, func(w *dst.World) bool {
			var intruded atomic.Bool
			a := election(w, true, func() { intruded.Store(true) })
			w.At(a.BeforeLine(line).Nth(2)).Stall(stall).Pause().For(2 * time.Second).Wait()
			time.Sleep(time.Second)
			return intruded.Load()
		})
	}
	if n := intrusions("propose+6", 10*time.Millisecond); n != 10 {
		t.Errorf("a stall between the reads hit the race in %d of 10 seeds", n)
	}
	if n := intrusions("propose+6", time.Microsecond) + intrusions("line_sim_test.go:propose+2", 10*time.Millisecond); n > 0 {
		t.Errorf("a short stall, or one before the reads, hit the race in %d seeds", n)
	}
}

func init() {
	child.Tests["election"] = func(t *testing.T) {
		t.Setenv("DST_PROFILE", "lines")
		racy := os.Getenv("FIXED") == ""
		dst.Run(t, func(w *dst.World) {
			election(w, racy, func() { w.Failf("an entry has the wrong term") })
			pauseLeader(w)
		}, dst.Seeds(200))
	}
}

func TestFaultAtALineIsSaved(t *testing.T) {
	p := saveFailure(t, "election", "line_sim_test.go:propose+6 woke", "dst.Replay")
	if saved := child.ReadFile(t, p.file()); !strings.Contains(saved, `before a runs "line_sim_test.go:propose+6"`) || !strings.Contains(saved, " stall ") {
		t.Errorf("the file has no step at the line:\n%s", saved)
	}
	p.replay(report.Applied).Has(t, "an entry has the wrong term")
	child.RunEnv(t, "election", []string{"FIXED=1"}, "-dst.seeds=40", "-dst.check").Passes(t)
}

func TestCoverageOfLines(t *testing.T) {
	r := child.RunEnv(t, "election", []string{"FIXED=1"}, "-dst.seeds=40", "-dst.points").Passes(t)
	if !regexp.MustCompile(`faults hit [1-9]\d* of \d+ lines of code`).MatchString(r.Out) {
		t.Errorf("the report has no count of lines:\n%s", r.Out)
	}
}

// tally keeps two counters equal, and saves them at an interval and soon after each change. It
// reports whether it has found them unequal after a crash.
func tally(w *dst.World, kinds dst.Kinds, interval time.Duration, guard func(*sync.Mutex, func())) (torn bool) {
	w.Host("a", func() error {
		if saved, _ := os.ReadFile("/counts"); len(saved) == 2 && saved[0] != saved[1] {
			torn = true
		}
		var (
			mu            sync.Mutex
			debit, credit atomic.Int32
		)
		save := func() {
			mu.Lock()
			counts := []byte{byte(debit.Load()), byte(credit.Load())}
			mu.Unlock()
			_ = os.WriteFile("/counts", counts, 0o600)
		}
		go func() {
			for range time.Tick(interval) {
				save()
			}
		}()
		for range time.Tick(73 * time.Millisecond) {
			guard(&mu, func() {
				debit.Add(1)
				credit.Add(1)
			})
			time.Sleep(time.Millisecond)
			save()
		}
		return nil
	})
	w.Chaos(dst.Chaos{Kinds: kinds, Until: 10 * time.Second}).Wait()
	return torn
}

func unguarded(_ *sync.Mutex, f func()) { f() }

func guarded(mu *sync.Mutex, f func()) {
	mu.Lock()
	defer mu.Unlock()
	f()
}

func TestStallThenCrash(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	const (
		kinds    = dst.Crashes | dst.Stalls
		interval = 100 * time.Millisecond
	)
	racy := share(t, 200, func(w *dst.World) bool { return tally(w, kinds, interval, unguarded) })
	locked := share(t, 100, func(w *dst.World) bool { return tally(w, kinds, interval, guarded) })
	if racy < 3 || locked > 0 {
		t.Errorf("%d seeds saved unequal counters, and %d with a lock", racy, locked)
	}
}

// A stall is too short to meet a rare checkpoint often.
func TestPauseThenCrash(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	t.Setenv("DST_PROFILE", "lines")
	const kinds = dst.Pauses | dst.Crashes | dst.Stalls
	racy := share(t, 800, func(w *dst.World) bool { return tally(w, kinds, time.Second, unguarded) })
	locked := share(t, 100, func(w *dst.World) bool { return tally(w, kinds, time.Second, guarded) })
	if racy < 65 || locked > 0 {
		t.Errorf("%d seeds saved unequal counters, and %d with a lock", racy, locked)
	}
}

// A process that ended within its critical section would leave the test's lock locked.
func TestLinesSpareSharedLocks(t *testing.T) {
	for _, c := range []struct {
		name    string
		kinds   dst.Kinds
		section func()
	}{
		{"output", dst.Crashes | dst.Restarts, func() {
			fmt.Fprintln(os.Stderr, "counting")
			new(atomic.Int32).Add(1)
		}},
		{"the time zone", dst.Crashes | dst.Pauses, func() { log.Print("counting") }},
		{"the time zone, and SIGTERM", dst.Restarts, func() { log.Print("counting") }},
		{"a second lock", dst.Restarts, func() { guarded(new(sync.Mutex), func() {}) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				var mu sync.Mutex
				w.Host("a", func() error {
					for range time.Tick(200 * time.Millisecond) {
						go guarded(&mu, c.section)
						guarded(&mu, c.section)
					}
					return nil
				})
				w.Chaos(dst.Chaos{Kinds: c.kinds | dst.Stalls, Until: 10 * time.Second}).Wait()
				w.Within("the lock", time.Minute, mu.Lock)
			}, dst.Seeds(100))
		})
	}
}

// A crash during that lookup would keep a lock around the first call of log.Print from the test.
func TestMissingTimeZoneNeedsNoDisk(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		h.Disk().SetFaults(simfs.Faults{MetadataLatency: simnet.Uniform(time.Second, 2*time.Second)})
		h.Do(func() { log.Print("the first line") })
		if took := w.Elapsed(); took >= time.Second {
			w.Failf("the first line took %v", took)
		}
		h.Do(func() { _, _ = os.ReadFile("/etc/other") })
		if took := w.Elapsed(); took < time.Second {
			w.Failf("another lookup took only %v", took)
		}
	}, dst.Seeds(1))
}

func init() {
	child.Tests["channel as a lock"] = func(t *testing.T) {
		kind := map[string]dst.Kinds{"crash": dst.Crashes, "stop": dst.Restarts}[os.Getenv("FAULT")]
		dst.Run(t, func(w *dst.World) {
			lock := make(chan struct{}, 1)
			step := func() {
				lock <- struct{}{}
				<-lock
			}
			w.Host("a", func() error {
				go func() {
					for range time.Tick(50 * time.Millisecond) {
						step()
					}
				}()
				stop := make(chan os.Signal, 1)
				signal.Notify(stop, syscall.SIGTERM)
				<-stop
				return nil
			})
			w.Chaos(dst.Chaos{Kinds: kind | dst.Stalls, Until: 10 * time.Second}).Wait()
			w.Within("step", time.Minute, step)
		}, dst.Seeds(1000))
	}
}

// The scheduler cannot tell such a lock from another channel, so the report has to name this cause.
func TestEndUnderUnknownLockIsNoted(t *testing.T) {
	for _, fault := range []string{"crash", "stop"} {
		r := child.RunEnv(t, "channel as a lock", []string{"FAULT=" + fault}, "-test.failfast", "-dst.profile=lines")
		r.Has(t, "a process ended while a goroutine was stalled")
	}
}

func TestRareCallerGetsFaults(t *testing.T) {
	put := func(f *os.File, slot int64, value byte) {
		_, _ = f.WriteAt([]byte{value}, slot)
		_ = f.Sync()
	}
	torn := share(t, 100, func(w *dst.World) (torn bool) {
		w.Host("a", func() error {
			saved, _ := os.ReadFile("/db")
			torn = torn || len(saved) > 1 && saved[0] != saved[1]
			f, err := os.OpenFile("/db", os.O_RDWR|os.O_CREATE, 0o600)
			for ; err == nil; time.Sleep(20 * time.Millisecond) {
				put(f, 2, 1)
				if w.Rand().IntN(750) == 0 {
					term := byte(w.Elapsed()/time.Second) + 1
					put(f, 0, term)
					put(f, 1, term)
				}
			}
			return err
		})
		w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
		return torn
	})
	if torn < 15 {
		t.Errorf("only %d of 100 seeds crashed between the two rare writes", torn)
	}
}
