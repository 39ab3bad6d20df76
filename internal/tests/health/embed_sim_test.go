//go:build dst

package health

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

func TestEmbed(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var stops atomic.Int32
		opens, h := 0, w.Host("app")
		lib := dst.Embed(h, func() (int, error) { opens++; time.Sleep(time.Second); return opens, nil }, func(int) error { stops.Add(1); return nil })
		use := func(d time.Duration) (got int, err error) {
			err = lib.Do(func(n int) error { time.Sleep(d); got = n; return nil })
			return got, err
		}
		expect := func(what string, d time.Duration, want int, problem string) {
			if got, err := use(d); got != want || (err == nil) != (problem == "") || err != nil && !strings.Contains(err.Error(), problem) {
				w.Fatalf("%s: got %d, %v; want %d, %q", what, got, err, want, problem)
			}
		}
		expect("from the body", 0, 1, "")
		h.Do(func() { expect("on its host", 0, 1, "") })
		w.Host("other").Do(func() { expect("from another host", 0, 1, "") })

		time.AfterFunc(time.Second, h.Crash)
		expect("across a crash", time.Minute, 0, "went down during the call")
		expect("while down", 0, 0, "is down")
		h.Restart()
		expect("while it opens", 0, 2, "")

		time.AfterFunc(time.Second, h.Stop)
		time.AfterFunc(2*time.Second, func() { expect("after SIGTERM", 0, 0, "is stopping") })
		expect("across SIGTERM", 3*time.Second, 2, "")
		if time.Sleep(time.Second); stops.Load() != 1 || h.Running() {
			w.Fatalf("got %d calls of stop, running: %t; want 1, false", stops.Load(), h.Running())
		}
	})
}

func TestEmbedFailsToOpen(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		dst.Embed(w.Host("app"), func() (int, error) { return 0, errors.New("corrupt") }, nil)
	}, dst.ExpectFailure("main of host app returned an error: corrupt"))
}

// appendLog tests a log that never syncs.
func appendLog(excused bool) func(*dst.World) {
	return func(w *dst.World) {
		app := w.Host("app")
		log := dst.Embed(app, func() (*os.File, error) { return os.OpenFile("/log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600) }, (*os.File).Close)
		entries := oracle.NewEffects[string](oracle.ExactlyOnce | oracle.InOrder)
		if excused {
			entries.MayLose("app", 0)
		}
		clients := app.Clients(dst.Workload{Checks: dst.AllChecks}, dst.Op{Name: "append", Do: func(_ context.Context, c dst.Call) error {
			id := fmt.Sprintf("%07d", c.ID)
			return entries.Request(id, func() error {
				return log.Do(func(f *os.File) error { _, err := f.WriteString(id + "\n"); return err })
			})
		}})
		w.Chaos(dst.Chaos{Kinds: dst.Crashes | dst.PowerLosses | dst.Restarts})
		clients.Wait()
		data, _ := app.Disk().ReadFile("/log")
		var found []string
		for line := range bytes.Lines(data) {
			if len(line) == 8 && bytes.IndexByte(line, 0) < 0 { // a power loss may tear a line
				found = append(found, string(line[:7]))
			}
		}
		if err := entries.Compare(found); err != nil {
			w.Failf("%v", err)
		}
	}
}

func TestMayLose(t *testing.T) {
	dst.Run(t, appendLog(false), dst.Seeds(50), dst.ExpectFailure("missing effect"))
	dst.Run(t, func(w *dst.World) {
		e := oracle.NewEffects[int](oracle.ExactlyOnce).MayLose("db", time.Second)
		request := func(id int) { _ = e.Request(id, func() error { return nil }) }
		request(1)
		time.Sleep(2 * time.Second)
		request(2)
		w.Host("db").PowerLoss()
		time.Sleep(time.Millisecond)
		request(3)
		w.Host("other").PowerLoss()
		if e.Compare([]int{1, 3}) != nil || e.Compare([]int{2, 3}) == nil || e.Compare([]int{1, 2}) == nil {
			w.Fatalf("only the request in the second before db's power loss may be lost")
		}
		_ = e.Compare([]int{1, 2, 3}) // the last check has to pass
	})
}

func TestUnsyncedLog(t *testing.T) { dst.Run(t, appendLog(true), dst.Seeds(20)) }

// An operation cannot meet its deadline while the host of its library is paused.
func TestDeadlineOnPausedHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		library := dst.Embed(w.Host("app"), func() (int, error) { return 0, nil }, nil)
		clients := w.Host("client").Clients(dst.Workload{Checks: dst.Deadlines}, library.Op("use", func(context.Context, dst.Call, int) error { return nil }))
		time.Sleep(time.Second)
		w.Host("app").Pause()
		time.Sleep(20 * time.Second)
		w.Host("app").Resume()
		clients.Wait()
	})
}
