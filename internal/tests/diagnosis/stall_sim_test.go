//go:build dst

package diagnosis

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// racesAfterPowerLoss returns a test whose server races in its second life, some time after it boots.
// The race needs a stall, and the power loss only leads up to it.
func racesAfterPowerLoss(idle time.Duration) func(*dst.World) {
	return func(w *dst.World) {
		boots := 0
		server := w.Host("server", func() error {
			if boots++; boots == 1 {
				select {}
			}
			time.Sleep(idle)
			var ready atomic.Bool
			go ready.Store(true)
			time.Sleep(time.Millisecond)
			if !ready.Load() {
				w.Failf("the server is not ready")
			}
			select {}
		})
		time.Sleep(time.Second)
		server.PowerLoss()
		server.Restart()
		time.Sleep(idle + time.Second)
	}
}

func addWithStalls(name string, s scenario) {
	scenarios[name] = s
	child.Tests[name] = func(t *testing.T) {
		dst.Run(t, s.body, dst.Seeds(300), dst.MaxStall(dst.DefaultMaxStall))
	}
}

func init() {
	addWithStalls("stall-long-after-kill", scenario{
		body: racesAfterPowerLoss(time.Minute),
		want: []string{"because goroutine … late", "required: server lost power"},
		not:  []string{"A crash suffices"},
	})
	addWithStalls("stall-beside-kill", scenario{
		body: racesAfterPowerLoss(0),
		want: []string{"because server lost power…A crash suffices", "required: goroutine … late"},
	})
}
