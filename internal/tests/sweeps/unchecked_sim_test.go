//go:build dst

package sweeps

import (
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["unfinished"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			app, nap := w.Host("app"), func() { time.Sleep(2 * time.Second) }
			w.At(app.AfterFile(dst.FileWrite, "state")).Do(nap)
			app.Go(func() { _ = os.WriteFile("/tmp/state", []byte("x"), 0o600) })
			app.Go(func() { w.Within("a nap", time.Minute, nap) })
			if time.Sleep(time.Second); os.Getenv("FIXED") != "" {
				nap()
			}
		})
	}
	child.Tests["late-error"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("app", func() error { t.Error("too late"); return nil })
		})
	}
	child.Tests["always-skips"] = func(t *testing.T) { dst.Run(t, func(*dst.World) { t.SkipNow() }) }
}

func TestUnfinishedChecksGetNotices(t *testing.T) {
	p := newProject(t, "unfinished")
	p.run().Passes(t).Says(t, "Scenario.Do was still running", "Within was still running")
	p.run("FIXED=1").Passes(t).HasNot(t, "still running")
	child.Run(t, "late-error").Passes(t).Says(t, "t.Error after the body returned was ignored")
}

func TestNoSeedChecked(t *testing.T) {
	child.Run(t, "always-skips", "-test.v").Passes(t).Says(t, "--- SKIP: TestChild ", "under every seed")
	child.Run(t, "quick", "-test.v", "-test.run=TestChild/seed=99").Passes(t).Says(t, "--- SKIP: TestChild ", "excluded every seed")
	oldProject(t, "always-skips").run("-dst.verify").Passes(t).HasNot(t, "confidence")
}

func TestFailureOutsideSeedsIsInResults(t *testing.T) {
	p := newProject(t, "expect")
	p.run("HOW=fixed", "-dst.json=results").Has(t, "found none")
	child.Result{Out: p.read("results")}.Says(t, `"otherFailure":true`)
}
