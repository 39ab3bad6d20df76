//go:build dst

package workerpool_test

import (
	"log"
	"os"
	"sync"
	"testing"

	"github.com/dstkit/dst"
	"github.com/gammazero/workerpool"
)

var control = os.Getenv("CONTROL") != ""

func TestDrain(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app").Do(func() {
			pool := workerpool.New(2)
			var wg sync.WaitGroup
			wg.Go(func() {
				for i := range 5 {
					if !pool.Stopped() {
						pool.Submit(func() { log.Print("thumbnail ", i) })
					}
				}
			})
			if control {
				wg.Wait()
			}
			wg.Go(pool.StopWait)
			wg.Wait()
		})
	})
}
