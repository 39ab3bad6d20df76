//go:build dst

package processes

import (
	"log"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/probe"
	_ "github.com/dstkit/dst/testdata/badinit"
)

func forever() { select {} }

func TestSkippedWorkFails(t *testing.T) {
	testbin.ExpectNotice(t, "followed the expected one: deadlock")
	broken := func(w *dst.World) *dst.Host { return w.Host("a").Env("BAD_INIT=no DSN") }
	const inInit = ` never ran: host a ended during package initialization \(exit status 1\); last output: ".*no DSN"`
	for _, c := range []struct {
		name, want string
		body       func(*dst.World)
	}{
		{"Do after init", `task_sim_test.go:\d+: the function passed to Host.Do` + inInit, func(w *dst.World) { broken(w).Do(forever) }},
		{"Go after init", "Host.Go" + inInit, func(w *dst.World) { broken(w).Go(forever) }},
		{"main after init", "main" + inInit, func(w *dst.World) {
			broken(w).Boot(func() error { return nil })
			time.Sleep(time.Second)
		}},
		{"cause of a deadlock", inInit, func(w *dst.World) { broken(w).Go(forever); forever() }},
		{"log.Fatal in Do", "Host.Do did not finish.*wrong value", func(w *dst.World) {
			w.Host("a").Do(func() { log.Fatal("wrong value") })
		}},
		{"log.Fatal in Go", "Host.Go did not finish", func(w *dst.World) {
			w.Host("a", func() error { select {} }).Go(func() { log.Fatal("wrong value") })
			time.Sleep(time.Second)
		}},
		{"main exits", "Host.Do did not finish.*exit status 3", func(w *dst.World) {
			w.Host("a", func() error { time.Sleep(time.Second); os.Exit(3); return nil }).Do(forever)
		}},
		{"Err of a later boot", "Host.Do did not finish", func(w *dst.World) {
			w.Host("a").Do(func() { os.Exit(1) })
			_ = w.Host("a").Boot(nil).Err()
		}},
		{"Go as the last statement", "late check", func(w *dst.World) {
			w.Host("a").Go(func() { w.Failf("late check") })
		}},
		{"probe after the body", "invariant", func(w *dst.World) {
			w.Host("a", func() error { probe.Unreachable("invariant"); return nil })
		}},
	} {
		t.Run(c.name, func(t *testing.T) { dst.Run(t, c.body, dst.Seeds(1), dst.ExpectFailure(c.want)) })
	}
}

func TestIntendedEndsPass(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a")
		for _, end := range []func(){h.Crash, h.PowerLoss, h.Stop, func() { h.Signal(syscall.SIGQUIT) }} {
			time.AfterFunc(time.Second, end)
			h.Boot(nil).Do(forever)
		}
		h.Boot(nil).Do(func() { os.Exit(0) })
		h.Boot(func() error { time.Sleep(time.Second); return nil }).Do(forever)
		h.Env("BAD_INIT=no DSN").Boot(nil).Do(forever)
		if h.Err() == nil {
			w.Failf("Err is nil after log.Fatal")
		}
	})
}

func init() {
	child.Tests["untested"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("b").Go(forever)
			w.Host("b").Pause()
			w.Chaos(dst.Chaos{Hosts: []string{"b"}})
		})
	}
}

func TestUntestedWorkIsReported(t *testing.T) {
	child.Run(t, "untested", "-test.v").Passes(t).Says(t, "Chaos injected no fault in 5 seeds")
	child.Run(t, "untested", "-dst.seeds=100").Has(t, "Chaos injected no fault in 100 seeds")
}
