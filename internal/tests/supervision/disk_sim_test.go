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
	for _, kind := range []dst.Kinds{dst.FullDisks, dst.RottingDisks} {
		dst.Run(t, func(w *dst.World) {
			app := w.Host("app", func() error { select {} })
			faults := w.Chaos(dst.Chaos{Kinds: kind, Until: 10 * time.Second})
			faults.Wait()
			hit, soon := faults.Count(kind) > 0, faults.Excuses(app)
			time.Sleep(time.Minute)
			if late := faults.Excuses(app); soon != hit || late != (hit && kind == dst.RottingDisks) {
				w.Failf("after %d of %v, Excuses is %v, and %v a minute later", faults.Count(kind), kind, soon, late)
			}
		}, dst.Seeds(5))
	}
}
