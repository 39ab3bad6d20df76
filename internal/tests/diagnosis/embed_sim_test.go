//go:build dst

package diagnosis

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"github.com/dstkit/dst"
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

func init() {
	const open = "the open function of Embed on host app has not returned"
	const stack = "diagnosis.replayLog  @replay"
	short := func(checks dst.Checks) dst.Workload {
		return dst.Workload{Clients: 1, Until: time.Second, Checks: checks}
	}
	add("open hangs for an operation", scenario{want: []string{"@embed: " + open + " after 10s", stack}, not: []string{`operation "get"`, "program_embed.go"}, body: func(w *dst.World) {
		store := hangsAfterCrash(w)
		w.Host("client").Clients(short(dst.Deadlines), store.Op("get", nop)).Wait()
	}})
	add("open hangs for another check", scenario{want: []string{"still false", open + " after 1m0s; it is in diagnosis.replayLog (@replay)"}, body: func(w *dst.World) {
		hangsAfterCrash(w)
		w.Eventually("it serves", time.Minute, func() error { return errors.New("refused") })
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
