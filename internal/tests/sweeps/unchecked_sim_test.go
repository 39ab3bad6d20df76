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
	child.Tests["always-skips"] = func(t *testing.T) { dst.Run(t, func(*dst.World) { t.SkipNow() }) }
}

// The body returns while each of these is in progress, or has yet to begin.
func TestWorkThatOutlivesTheBodyCounts(t *testing.T) {
	for name, start := range map[string]func(w *dst.World, check func()){
		"Scenario.Do": func(w *dst.World, check func()) {
			w.At(w.Host("app").AfterFile(dst.FileWrite, "state")).Do(func() { time.Sleep(time.Minute); check() })
			w.Host("app").Go(func() { _ = os.WriteFile("/tmp/state", []byte("x"), 0o600) })
			time.Sleep(time.Second)
		},
		"Within": func(w *dst.World, check func()) {
			w.Host("app").Go(func() { w.Within("a nap", time.Hour, func() { time.Sleep(time.Minute); check() }) })
			time.Sleep(time.Second)
		},
		"Eventually": func(w *dst.World, check func()) {
			go w.Eventually("a nap", time.Hour, func() error { time.Sleep(time.Minute); check(); return nil })
			time.Sleep(time.Second)
		},
		"main": func(w *dst.World, check func()) { w.Host("app", func() error { check(); return nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { start(w, func() {}) })
			dst.Run(t, func(w *dst.World) { start(w, func() { t.Error("too late") }) }, dst.ExpectFailure("too late"))
			dst.Run(t, func(w *dst.World) { start(w, func() { w.Failf("too late") }) }, dst.ExpectFailure("too late"))
		})
	}
}

func TestNoSeedChecked(t *testing.T) {
	child.Run(t, "always-skips", "-test.v").Passes(t).Says(t, "--- SKIP: TestChild ", "under every seed")
	child.Run(t, "quick", "-test.v", "-test.run=TestChild/seed=9[89]").Passes(t).Says(t, "--- SKIP: TestChild ", "excluded every seed")
	oldProject(t, "always-skips").run("-dst.verify").Passes(t).HasNot(t, "confidence")
}

func TestFailureOutsideSeedsIsInResults(t *testing.T) {
	p := newProject(t, "expect")
	p.run("HOW=fixed", "-dst.json=results").Has(t, "found none")
	child.Result{Out: p.read("results")}.Says(t, `"otherFailure":true`)
}
