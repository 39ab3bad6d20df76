//go:build dst

package gocache_test

import (
	"log"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/patrickmn/go-cache"
)

var control = os.Getenv("CONTROL") != ""

func TestPageViews(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("web").Do(func() {
			views := cache.New(time.Hour, time.Minute)
			var wg sync.WaitGroup
			for range 3 {
				wg.Go(func() {
					if control {
						views.Add("home", 0, cache.DefaultExpiration)
					}
					if err := views.Increment("home", 1); err != nil {
						views.SetDefault("home", 1)
					}
				})
			}
			wg.Wait()
			if got, _ := views.Get("home"); got != 3 {
				w.Failf("got %v views, want 3", got)
			}
		})
	})
}

func TestSessions(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		const path = "/var/lib/sessions.gob"
		web := w.Host("web", func() error {
			sessions := cache.New(time.Hour, time.Minute)
			if err := sessions.LoadFile(path); os.IsNotExist(err) {
				sessions.SetDefault("ann", "token")
			} else if err != nil {
				log.Print("starting empty: ", err)
			}
			for {
				time.Sleep(500 * time.Millisecond)
				if control {
					if sessions.SaveFile(path+".new") == nil {
						os.Rename(path+".new", path)
					}
				} else if err := sessions.SaveFile(path); err != nil {
					return err
				}
			}
		})
		time.Sleep(time.Second)
		w.Chaos(dst.Chaos{Kinds: dst.FullDisks | dst.FailingDisks | dst.SlowDisks, Until: 10 * time.Second}).Wait()
		time.Sleep(1200 * time.Millisecond)
		web.Do(func() {
			saved := cache.New(time.Hour, 0)
			if err := saved.LoadFile(path); err != nil {
				w.Fatalf("%v", err)
			}
			if _, ok := saved.Get("ann"); !ok {
				w.Failf("ann has no session")
			}
		})
	})
}
