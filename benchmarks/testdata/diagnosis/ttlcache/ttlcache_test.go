//go:build dst

package ttlcache_test

import (
	"context"
	"log"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/jellydator/ttlcache/v3"
)

var control = os.Getenv("CONTROL") != ""

func TestPresence(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("chat").Do(func() {
			var online sync.Map
			sessions := ttlcache.New[string, int]()
			sessions.OnInsertion(func(_ context.Context, item *ttlcache.Item[string, int]) {
				online.Store(item.Key(), true)
			})
			sessions.OnEviction(func(_ context.Context, _ ttlcache.EvictionReason, item *ttlcache.Item[string, int]) {
				online.Delete(item.Key())
			})
			sessions.Set("ann", 1, time.Minute)
			log.Print("ann logged in")
			if control {
				time.Sleep(time.Millisecond)
			}
			sessions.Delete("ann")
			time.Sleep(time.Second)
			if _, ok := online.Load("ann"); ok {
				w.Failf("ann is still online")
			}
		})
	})
}
