//go:build dst

//nolint:staticcheck // these tests are about deprecated names
package dst_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simtime"
	"github.com/dstkit/dst/testdata/globals"
)

func TestDeprecatedPerProcess(t *testing.T) {
	dst.PerProcess(&globals.Count)
	sched.Own(&globals.Count)
	dst.Run(t, func(w *dst.World) {
		sched.Current().OwnNow(&globals.Count)
		a, b := w.Host("a"), w.Host("b")
		var onA, onB int
		a.Do(func() { globals.Count = 1 })
		b.Do(func() { globals.Count = 2 })
		a.Do(func() { onA = globals.Count })
		b.Do(func() { onB = globals.Count })
		if onA != 1 || onB != 2 {
			w.Failf("the hosts read %d and %d, want 1 and 2", onA, onB)
		}
	}, dst.Seeds(1))
}

func TestDeprecatedClockOfHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		a := w.Host("a")
		a.Do(func() { simtime.Of(sched.CurrentHost()).Step(time.Hour) })
		if got := a.Clock().Offset(); got != time.Hour {
			w.Failf("the offset is %v, want 1h", got)
		}
	}, dst.Seeds(1))
}
