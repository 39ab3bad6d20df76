//go:build dst

package points

import (
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
)

func awaitSIGTERM() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
}

// saveAtShutdown runs a program that writes its state to a file as it stops, and then renames that
// file to /state. It reports whether a process has found the state empty.
func saveAtShutdown(w *dst.World, kinds dst.Kinds, file string) (lost bool) {
	w.Host("a", func() error {
		state, err := os.ReadFile("/state")
		if err == nil && len(state) == 0 {
			lost = true
		}
		go func() { // a scenario needs a point for its signal
			for range time.Tick(time.Second) {
				_ = os.WriteFile("/heartbeat", nil, 0o600)
			}
		}()
		awaitSIGTERM()
		if err := os.WriteFile(file, []byte("state"), 0o600); err != nil {
			return err
		}
		return os.Rename(file, "/state")
	})
	w.Chaos(dst.Chaos{Kinds: kinds, Until: 10 * time.Second}).Wait()
	return lost
}

func TestCrashDuringShutdown(t *testing.T) {
	losses := func(kinds dst.Kinds, file string) int {
		return share(t, 100, func(w *dst.World) bool { return saveAtShutdown(w, kinds, file) })
	}
	if n := losses(dst.Restarts|dst.Crashes, "/state"); n < 10 {
		t.Errorf("only %d of 100 seeds lost a state that is rewritten in place", n)
	}
	if n := losses(dst.Restarts|dst.Crashes, "/state.new"); n > 0 {
		t.Errorf("%d seeds lost a state that is replaced atomically", n)
	}
	if n := losses(dst.Restarts, "/state"); n > 0 {
		t.Errorf("%d seeds lost the state without Crashes", n)
	}
}

func init() {
	child.Tests["shutdown"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if saveAtShutdown(w, dst.Restarts|dst.Crashes, "/state") {
				w.Failf("the state is lost")
			}
		}, dst.Seeds(100))
	}
}

func TestCrashDuringShutdownIsSaved(t *testing.T) {
	saveFailure(t, "shutdown", ".Stop()", ".Crash()").replay(report.Applied).Has(t, "the state is lost")
}

// closeQuickly runs a program whose shutdown takes 2 ms. It reports whether a worker has used a resource
// after the shutdown had closed it.
func closeQuickly(w *dst.World, guard func(*sync.Mutex, func())) bool {
	var misused atomic.Bool
	w.Host("a", func() error {
		var (
			mu     sync.Mutex
			closed atomic.Bool
		)
		work := func() {
			if closed.Load() {
				return
			}
			if closed.Load() {
				misused.Store(true)
			}
		}
		go func() {
			for range time.Tick(50 * time.Millisecond) {
				guard(&mu, work)
			}
		}()
		awaitSIGTERM()
		guarded(&mu, func() { closed.Store(true) })
		time.Sleep(2 * time.Millisecond)
		return nil
	})
	w.Chaos(dst.Chaos{Kinds: dst.Restarts | dst.Stalls, Until: 10 * time.Second}).Wait()
	return misused.Load()
}

func TestStallMeetsQuickShutdown(t *testing.T) {
	racy := share(t, 400, func(w *dst.World) bool { return closeQuickly(w, unguarded) })
	locked := share(t, 100, func(w *dst.World) bool { return closeQuickly(w, guarded) })
	if racy < 25 || locked > 0 {
		t.Errorf("%d seeds used a closed resource, and %d with a lock", racy, locked)
	}
}
