//go:build dst

package fsm_test

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/dstkit/dst"
	"github.com/looplab/fsm"
)

var control = os.Getenv("CONTROL") != ""

func TestOrder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("shop").Do(func() {
			order := fsm.NewFSM("paid", fsm.Events{
				{Name: "ship", Src: []string{"paid"}, Dst: "shipped"},
				{Name: "refund", Src: []string{"paid"}, Dst: "refunded"},
			}, nil)
			var actions atomic.Int64
			var wg sync.WaitGroup
			for _, event := range []string{"ship", "refund"} {
				wg.Go(func() {
					if !order.Can(event) {
						return
					}
					if err := order.Event(context.Background(), event); err != nil && control {
						return
					}
					actions.Add(1)
				})
			}
			wg.Wait()
			if actions.Load() > 1 {
				w.Failf("the order was both shipped and refunded")
			}
		})
	})
}
