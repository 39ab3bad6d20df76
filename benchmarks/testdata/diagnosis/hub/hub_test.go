//go:build dst

package hub_test

import (
	"log"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/leandro-lugaresi/hub"
)

var control = os.Getenv("CONTROL") != ""

func TestWatcherLeaves(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app").Do(func() {
			h := hub.New()
			subscribe := h.Subscribe
			if control {
				subscribe = h.NonBlockingSubscribe
			}
			sub := subscribe(2, "build.*")
			var wg sync.WaitGroup
			wg.Go(func() {
				defer h.Unsubscribe(sub)
				for range 3 {
					log.Print((<-sub.Receiver).Name)
					time.Sleep(time.Duration(w.Rand().IntN(30)) * time.Millisecond)
				}
			})
			for range 10 {
				h.Publish(hub.Message{Name: "build.progress"})
				time.Sleep(10 * time.Millisecond)
			}
			wg.Wait()
		})
	})
}
