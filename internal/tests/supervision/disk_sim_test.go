//go:build dst

package supervision

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func TestDiskExcusesOnlyAPromptStop(t *testing.T) {
	failedWrite := func(delay, pause time.Duration, react func()) func(*dst.World) {
		return func(w *dst.World) {
			app := w.Host("app", func() error {
				for os.WriteFile("/tmp/state", []byte("x"), 0o600) == nil {
					time.Sleep(time.Minute)
				}
				time.Sleep(delay)
				react()
				return nil
			})
			w.At(app.BeforeFile(dst.FileWrite, "state")).Fail(syscall.ENOSPC).Wait()
			app.Pause()
			time.Sleep(pause)
			app.Resume()
			time.Sleep(2 * time.Minute)
		}
	}
	stop := func() { panic("cannot save") }
	dst.Run(t, failedWrite(time.Second, 0, stop), dst.Seeds(2))
	dst.Run(t, failedWrite(time.Second, time.Minute, stop), dst.Seeds(2))
	dst.Run(t, failedWrite(time.Minute, 0, stop), dst.Seeds(1), dst.ExpectFailure("cannot save"))
	dst.Run(t, failedWrite(0, 0, dereference), dst.Seeds(1), dst.ExpectFailure("nil pointer"))
}

func TestOnlyRotExcusesForGood(t *testing.T) {
	stopLate := func(kind dst.Kinds) func(*dst.World) {
		return func(w *dst.World) {
			app := w.Host("app", func() error {
				for {
					_ = os.WriteFile("/tmp/state", []byte("x"), 0o600) // only the late panic is of interest
					time.Sleep(100 * time.Millisecond)
				}
			})
			faults := w.Chaos(dst.Chaos{Kinds: kind, Until: 10 * time.Second})
			faults.Wait()
			time.Sleep(time.Minute)
			if hit := faults.Count(kind) > 0; faults.Excuses(app) != hit {
				w.Fatalf("after %d of %v, Excuses is %v", faults.Count(kind), kind, !hit)
			} else if hit {
				app.Do(func() { panic("bad data") })
			}
		}
	}
	dst.Run(t, stopLate(dst.RottingDisks))
	dst.Run(t, stopLate(dst.FullDisks), dst.ExpectFailure("bad data"))
}
