//go:build dst

package diagnosis

import (
	"context"
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

func replayLog() {
	var pending sync.WaitGroup
	pending.Add(1)
	pending.Wait() // @replay
}

// hangsAfterCrash returns a library that opens only once, and whose host has just been restarted.
func hangsAfterCrash(w *dst.World) *dst.Embedded[int] {
	h := w.Host("app")
	store := dst.Embed(h, func() (int, error) { // @embed
		if os.Mkdir("/store", 0o700) != nil {
			replayLog()
		}
		return 0, nil
	}, nil)
	h.Crash()
	h.Restart()
	return store
}

func opened() (int, error) { return 0, nil }

func nop(context.Context, dst.Call, int) error { return nil }

// slowAfterCrash returns a library that waits for a lease at each boot but the first.
func slowAfterCrash(w *dst.World) *dst.Embedded[int] {
	return dst.Embed(w.Host("app"), func() (int, error) {
		if os.Mkdir("/store", 0o700) != nil {
			time.Sleep(15 * time.Second)
		}
		return 0, nil
	}, nil)
}

func TestSlowOpenIsNoHang(t *testing.T) {
	testbin.ExpectNotice(t, "failed for over three quarters of the time")
	for _, kinds := range []dst.Kinds{dst.Crashes, dst.DefaultKinds} {
		dst.Run(t, func(w *dst.World) {
			load := dst.Workload{Clients: 1, Until: 5 * time.Second, Checks: dst.AllChecks}
			clients := w.Host("client").Clients(load, slowAfterCrash(w).Op("get", nop))
			w.Chaos(dst.Chaos{Kinds: kinds, Until: 5 * time.Second})
			clients.Wait()
		}, dst.Seeds(10))
	}
}

func TestEventuallyOutlastsASlowCall(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		store := slowAfterCrash(w)
		w.Host("app").Crash()
		w.Host("app").Restart()
		w.Eventually("it opens", time.Minute, func() error { return store.Do(func(int) error { return nil }) })
		w.Eventually("a scan finds it", time.Second, func() error {
			return store.Do(func(int) error { time.Sleep(16 * time.Minute); return nil })
		})
		time.Sleep(time.Hour)
	}, dst.Seeds(1))
}

func init() {
	const open = "the open function of Embed on host app has not returned"
	const stack = "diagnosis.replayLog  @replay"
	short := func(checks dst.Checks) dst.Workload {
		return dst.Workload{Clients: 1, Until: time.Second, Checks: checks}
	}
	add("open hangs for an operation", scenario{want: []string{"@embed: " + open + " after 3m", stack}, not: []string{`operation "get"`, "program_embed.go"}, body: func(w *dst.World) {
		store := hangsAfterCrash(w)
		w.Host("client").Clients(short(dst.Deadlines), store.Op("get", nop)).Wait()
	}})
	add("open hangs for another check", scenario{want: []string{"still false", open + " after 1m0s; it is in diagnosis.replayLog (@replay)"}, body: func(w *dst.World) {
		hangsAfterCrash(w)
		w.Eventually("it serves", time.Minute, func() error { return errors.New("refused") })
	}})
	add("open hangs for Eventually", scenario{want: []string{open + " after 1m1s", stack}, not: []string{"more failure"}, body: func(w *dst.World) {
		store := hangsAfterCrash(w)
		w.Host("other").Go(func() { time.Sleep(time.Hour) }) // so that it is no deadlock
		w.Eventually("it serves", time.Minute, func() error { return store.Do(func(int) error { return nil }) })
	}})
	add("the function of Eventually hangs", scenario{want: []string{`@hangs: "it serves" still false after 1m0s: its function has not returned`, "@slow"}, body: func(w *dst.World) {
		w.Eventually("it serves", time.Minute, func() error { // @hangs
			time.Sleep(time.Hour) // @slow
			return nil
		})
	}})
	add("Eventually is in a deadlock", scenario{want: []string{"failed: deadlock", "@replay"}, not: []string{"still false"}, body: func(w *dst.World) {
		w.Eventually("it serves", time.Minute, func() error { replayLog(); return nil })
	}})
	add("first open deadlocks", scenario{want: []string{open, stack}, body: func(w *dst.World) {
		dst.Embed(w.Host("app"), func() (int, error) { replayLog(); return 0, nil }, nil)
	}})
	add("first open retries forever", scenario{want: []string{open + " after ", "@retry"}, body: func(w *dst.World) {
		dst.Embed(w.Host("app"), func() (int, error) {
			for {
				time.Sleep(time.Hour) // @retry
			}
		}, nil)
	}})
	add("operation hangs after open", scenario{want: []string{`operation "get" has not returned`, stack}, not: []string{"function of Embed", "program_embed.go"}, body: func(w *dst.World) {
		store := dst.Embed(w.Host("app"), opened, nil)
		w.Host("app").Clients(short(dst.Deadlines), store.Op("get", func(context.Context, dst.Call, int) error { replayLog(); return nil })).Wait()
	}})
	add("stop hangs", scenario{want: []string{"after SIGTERM: the stop function of Embed has not returned", stack}, body: func(w *dst.World) {
		store := dst.Embed(w.Host("app"), opened, func(int) error { replayLog(); return nil })
		w.Host("app").Clients(short(dst.Stops), store.Op("get", nop)).Wait()
	}})
	add("stop waits for a call", scenario{want: []string{"still running", stack}, not: []string{"function of Embed"}, body: func(w *dst.World) {
		store := dst.Embed(w.Host("app"), opened, func(int) error { return nil })
		w.Host("client").Go(func() { _ = store.Do(func(int) error { replayLog(); return nil }) })
		w.Host("app").Clients(short(dst.Stops), store.Op("get", nop)).Wait()
	}})
}
