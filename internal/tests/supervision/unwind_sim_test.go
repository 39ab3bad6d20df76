//go:build dst

package supervision

import (
	"errors"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A signalValue is control flow if a function of this package recovers it.
type signalValue string

// slowPanic starts a worker that panics, and returns while its deferred calls are running. Last is the
// last of them.
func slowPanic(delay time.Duration, last func()) {
	var wg sync.WaitGroup
	wg.Add(1)
	go func() {
		defer last()
		defer time.Sleep(delay)
		defer wg.Done()
		panic(signalValue("the first panic"))
	}()
	wg.Wait()
}

func nothing() {}

func recoverAll() { _ = recover() }

func recoverAndPanic() {
	if r := recover(); r != nil {
		time.Sleep(time.Second)
		panic(r)
	}
}

// interruptions are what may follow while a panic runs its deferred calls. Each passes if the panic is
// recovered, unless it fails by itself.
var interruptions = map[string]func(t *testing.T, w *dst.World, start func()){
	"body returns": func(_ *testing.T, w *dst.World, start func()) { w.Host("app").Do(start) },
	"body's own":   func(_ *testing.T, _ *dst.World, start func()) { start() },
	"crash": func(_ *testing.T, w *dst.World, start func()) {
		app := w.Host("app")
		app.Do(start)
		app.Crash()
	},
	"stop": func(_ *testing.T, w *dst.World, start func()) {
		app := w.Host("app", func() error {
			signals := make(chan os.Signal, 1)
			signal.Notify(signals, syscall.SIGTERM)
			<-signals
			start()
			return nil
		})
		time.Sleep(time.Second)
		app.Stop()
	},
	"main returns": func(_ *testing.T, w *dst.World, start func()) {
		w.Host("app", func() error {
			start()
			return nil
		})
		time.Sleep(time.Minute)
	},
	"exit": func(_ *testing.T, w *dst.World, start func()) {
		w.Host("app", func() error {
			start()
			os.Exit(0)
			return nil
		})
		time.Sleep(time.Minute)
	},
	"fails: Fatalf": func(_ *testing.T, w *dst.World, start func()) {
		w.Host("app").Do(start)
		w.Fatalf("a consequence")
	},
	"fails: Failf": func(_ *testing.T, w *dst.World, start func()) {
		w.Host("app").Do(start)
		w.Failf("a consequence")
	},
	"fails: t.Fatal": func(t *testing.T, w *dst.World, start func()) {
		t.Helper()
		w.Host("app").Do(start)
		t.Fatal("a consequence")
	},
	"fails: Always": func(_ *testing.T, w *dst.World, start func()) {
		w.Host("app").Do(start)
		w.Always("order", func() error { return errors.New("a consequence") })
	},
	"fails: second panic": func(_ *testing.T, w *dst.World, start func()) {
		w.Host("app").Do(func() {
			start()
			panic("a consequence")
		})
	},
}

// discards are deferred calls that keep a panic from ending its process.
var discards = map[string]func(){
	"then exited":              func() { os.Exit(0) },
	"then ended the goroutine": runtime.Goexit,
	"then had a fatal error":   func() { new(sync.Mutex).Unlock() },
	"never returned":           func() { select {} },
}

func init() {
	child.Tests["unwinding"] = func(t *testing.T) {
		last := map[string]func(){"nothing": nothing, "recover": recoverAll, "again": recoverAndPanic}[os.Getenv("LAST")]
		dst.Run(t, func(w *dst.World) {
			interruptions[os.Getenv("CASE")](t, w, func() { slowPanic(5*time.Second, last) })
		}, dst.Seeds(3), dst.Limit(61*time.Second))
	}
	child.Tests["discarded"] = func(t *testing.T) {
		discard := discards[os.Getenv("CASE")]
		dst.Run(t, func(w *dst.World) {
			w.Host("app").Go(func() { slowPanic(0, discard) })
			time.Sleep(time.Second)
		}, dst.Seeds(1))
	}
	child.Tests["deadlocked panic"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("app").Do(func() {
				var mu sync.Mutex
				defer mu.Lock()
				mu.Lock()
				panic("the first panic")
			})
		}, dst.Seeds(1))
	}
	child.Tests["two panics of a goroutine"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("app").Do(func() {
				defer panic("a consequence")
				panic("the first panic")
			})
		}, dst.Seeds(1))
	}
	child.Tests["known panic"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("app").Do(func() {
				slowPanic(time.Second, nothing)
				panic("another bug")
			})
		}, dst.Seeds(1), dst.KnownFailure("the first panic"))
	}
	child.Tests["paused panic"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			app := w.Host("app")
			app.Go(func() {
				defer time.Sleep(time.Second)
				panic("the first panic")
			})
			time.Sleep(time.Millisecond)
			app.Pause()
		}, dst.Seeds(1))
	}
	child.Tests["panic after expected"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Failf("the planted bug")
			w.Host("app").Do(func() { panic("another bug") })
		}, dst.Seeds(1), dst.ExpectFailure(os.Getenv("PATTERN")))
	}
}

func TestPanicInProgress(t *testing.T) {
	for name := range interruptions {
		t.Run(name, func(t *testing.T) {
			run := func(last string) child.Result {
				return child.RunEnv(t, "unwinding", []string{"CASE=" + name, "LAST=" + last})
			}
			headline := "of virtual time: host app panicked: the first panic"
			if name == "body's own" {
				headline = "of virtual time: the test itself panicked: the first panic"
			}
			run("nothing").Has(t, "3 of 3 seeds failed", headline)
			twin := run("recover").HasNot(t, "the first panic", "panicked at")
			if strings.HasPrefix(name, "fails") {
				twin.Has(t, "a consequence")
			} else {
				twin.Passes(t)
			}
		})
	}
}

func TestPanicRecoveredAndRepeated(t *testing.T) {
	for _, name := range []string{"body returns", "main returns", "crash"} {
		child.RunEnv(t, "unwinding", []string{"CASE=" + name, "LAST=again"}).Has(t, "host app panicked: the first panic")
	}
}

func TestPanicDiscarded(t *testing.T) {
	for how := range discards {
		child.RunEnv(t, "discarded", []string{"CASE=" + how}).Has(t, "host app panicked: the first panic (a deferred function "+how+")")
	}
}

func TestFirstPanicIsHeadline(t *testing.T) {
	for _, name := range []string{"deadlocked panic", "two panics of a goroutine"} {
		child.Run(t, name).Has(t, "of virtual time: host app panicked: the first panic")
	}
}

func TestPanicThatIsCutShort(t *testing.T) {
	child.Run(t, "paused panic", "-test.v").Has(t, "host app panicked: the first panic")
}

func TestPanicAfterExpectedFailure(t *testing.T) {
	child.RunEnv(t, "panic after expected", []string{"PATTERN=planted"}).
		Has(t, "of virtual time: host app panicked: another bug", "the expected failure came first")
	child.RunEnv(t, "panic after expected", []string{"PATTERN=planted|another bug"}).Passes(t)
}

// A worker that goes on in the deferred call that recovered its panic is correct.
func TestEndlessRecovery(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app").Do(func() {
			slowPanic(0, func() {
				for _ = recover(); ; {
					time.Sleep(time.Second)
				}
			})
		})
	})
}

func TestKnownPanicHidesNoOther(t *testing.T) {
	child.Run(t, "known panic").Has(t, "of virtual time: host app panicked: another bug")
	child.Run(t, "two panics of a goroutine", "-dst.known=first").Has(t, "of virtual time: host app panicked: a consequence")
	child.Run(t, "two panics of a goroutine", "-dst.known=consequence").Has(t, "of virtual time: host app panicked: the first panic")
}

// A goroutine that exits with a lock held keeps the deferred calls from reaching recover.
func TestExitBlocksRecovery(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app").Do(func() {
			var mu sync.Mutex
			mu.Lock()
			slowPanic(0, func() {
				mu.Lock()
				_ = recover()
			})
			os.Exit(0)
		})
	}, dst.Seeds(1))
}

// The wait for a panic must not be part of a run in which the panic is recovered.
func TestRecoveredPanicDelaysNoEnd(t *testing.T) {
	for name, end := range map[string]func(*dst.Host){
		"crash": (*dst.Host).Crash,
		"exit":  func(h *dst.Host) { h.Do(func() { os.Exit(0) }) },
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				app := w.Host("app")
				app.Go(func() {
					time.Sleep(time.Second)
					t.Error("the process has outlived its end")
				})
				app.Do(func() { slowPanic(time.Minute, recoverAll) })
				end(app)
				time.Sleep(time.Hour / 2)
			}, dst.Seeds(3))
		})
	}
}

// Some panic is always in progress in these programs, and each is recovered.
func TestPanicsWithoutEnd(t *testing.T) {
	var restarting func()
	restarting = func() {
		defer func() {
			_ = recover()
			restarting()
		}()
		defer time.Sleep(time.Second)
		time.Sleep(time.Second)
		panic(signalValue("recovered"))
	}
	overlapping := func() {
		for range time.Tick(time.Second) {
			slowPanic(3*time.Second, recoverAll)
		}
	}
	for _, program := range []func(){restarting, overlapping} {
		dst.Run(t, func(w *dst.World) {
			w.Host("other").Go(program)
			app := w.Host("app")
			app.Go(program)
			time.Sleep(25*time.Minute + 1500*time.Millisecond)
			before := w.Elapsed()
			app.Crash()
			if took := w.Elapsed() - before; took > time.Second {
				w.Failf("the crash took %v", took)
			}
		}, dst.Seeds(1))
	}
}
