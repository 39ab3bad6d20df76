//go:build dst

//go:debug panicnil=1

package directives

import (
	"runtime/metrics"
	"testing"
	"time"
	_ "unsafe"

	"github.com/dstkit/dst"
)

// The go command passes go:debug directives and go.mod's godebug lines to the runtime as one list.
func TestDefaultGodebug(t *testing.T) {
	recoversNil := func() (isNil bool) {
		defer func() { isNil = recover() == nil }()
		panic(any(nil))
	}
	dst.Run(t, func(w *dst.World) {
		w.Host("default").Do(func() {
			if !recoversNil() {
				w.Failf("the directive was ignored")
			}
			samples := []metrics.Sample{{Name: "/godebug/non-default-behavior/panicnil:events"}}
			metrics.Read(samples)
			if got := samples[0].Value.Uint64(); got != 1 {
				w.Failf("%s = %d, want 1", samples[0].Name, got)
			}
		})
		w.Host("override").Env("GODEBUG=panicnil=0").Do(func() {
			if recoversNil() {
				w.Failf("the environment did not override the directive")
			}
		})
	}, dst.Seeds(2))
}

//go:linkname now time.now
func now() (sec int64, nsec int32, mono int64)

//go:linkname nanotime runtime.nanotime
func nanotime() int64

//go:linkname cputicks runtime.cputicks
func cputicks() int64

func TestLinkedClocks(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Clock().Step(time.Minute)
		w.Host("a").Do(func() {
			start, ticks := nanotime(), cputicks()
			time.Sleep(time.Hour)
			sec, nsec, mono := now()
			if got, want := time.Unix(sec, int64(nsec)), time.Now(); want.Sub(got).Abs() > time.Second {
				w.Failf("time.now returned %v, want %v", got, want)
			}
			for i, elapsed := range []int64{mono - start, nanotime() - start, cputicks() - ticks} {
				if got := time.Duration(elapsed); got.Round(time.Minute) != time.Hour {
					w.Failf("clock %d advanced by %v in an hour", i, got)
				}
			}
		})
	}, dst.Seeds(1))
}
