//go:build dst

package clusters

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

func TestNoticeOfAnExitQuotesThePanic(t *testing.T) {
	testbin.ExpectNotice(t, "last output of c: panic: no peers")
	passes(t, func(w *dst.World) {
		var panicked atomic.Bool
		spec := idleSpec(3)
		spec.Chaos.Kinds = dst.ClockDrift
		spec.Main = func() error {
			if hostname() == "c" && !panicked.Swap(true) {
				time.Sleep(time.Millisecond)
				panic("no peers")
			}
			return idle()
		}
		c := cluster.New(w, spec)
		time.Sleep(time.Second)
		c.Run(ping(works))
	}, dst.AllowPanics())
}
