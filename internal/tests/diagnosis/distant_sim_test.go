//go:build dst

package diagnosis

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

// lostIncrements returns how many of two concurrent increments are lost.
func lostIncrements() int32 {
	var counter atomic.Int32
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() { counter.Store(counter.Load() + 1) })
	}
	wg.Wait()
	return 2 - counter.Load()
}

// A race long before the failure is named only if its effect lasts.
func init() {
	add("distant race", scenario{want: []string{"It fails because goroutine …lostIncrements"}, body: func(w *dst.World) {
		w.Host("app").Do(func() {
			lost := lostIncrements()
			time.Sleep(30 * time.Second)
			if lost > 0 {
				w.Failf("the total is wrong")
			}
		})
	}})
	add("distant race that only shifts", scenario{seed: 24, not: []string{"lostIncrements"}, body: func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 100*time.Millisecond)})
		w.Host("server", serveEcho).WaitTCP(7)
		w.Host("app").Do(func() {
			time.Sleep(30*time.Second + time.Duration(lostIncrements())*50*time.Millisecond)
			check(checkEcho(w, 1))
			if expiry := 30*time.Second + 270*time.Millisecond; (w.Elapsed() - expiry).Abs() < 10*time.Millisecond {
				w.Failf("the lease was renewed as it expired")
			}
		})
	}})
}
