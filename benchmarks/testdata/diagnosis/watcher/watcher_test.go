//go:build dst

package watcher_test

import (
	"log"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/radovskyb/watcher"
)

var control = os.Getenv("CONTROL") != ""

func TestUnwatch(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app").Do(func() {
			files := watcher.New()
			if err := files.Add("/var/lib"); err != nil {
				w.Fatalf("%v", err)
			}
			go files.Start(100 * time.Millisecond)
			if control {
				files.Wait()
			}
			log.Print("live reload is disabled")
			files.Close()
			if err := os.WriteFile("/var/lib/app.conf", []byte("debug"), 0o600); err != nil {
				w.Fatalf("%v", err)
			}
			select {
			case e := <-files.Event:
				w.Failf("unexpected reload: %v", e)
			case <-time.After(time.Second):
			}
		})
	})
}
