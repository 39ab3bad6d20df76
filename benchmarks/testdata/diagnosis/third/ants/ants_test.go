//go:build dst

package ants_test

import (
	"context"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/panjf2000/ants/v2"
)

var control = os.Getenv("CONTROL") != ""

// importAlbum runs as a task of the pool, and resizes each photo in a task of its own.
func importAlbum(albums, photos *ants.Pool, size int) error {
	done := make(chan struct{})
	err := albums.Submit(func() {
		defer close(done)
		time.Sleep(20 * time.Millisecond) // unpacks the archive
		var wg sync.WaitGroup
		for range size {
			wg.Add(1)
			if photos.Submit(func() { time.Sleep(30 * time.Millisecond); wg.Done() }) != nil {
				wg.Done()
			}
		}
		wg.Wait()
	})
	if err == nil {
		<-done
	}
	return err
}

func TestAlbums(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		app := dst.Embed(w.Host("gallery"), func() ([2]*ants.Pool, error) {
			albums, err := ants.NewPool(4)
			photos := albums
			if control {
				photos, err = ants.NewPool(4)
			}
			return [2]*ants.Pool{albums, photos}, err
		}, nil)
		upload := func(context.Context, dst.Call) error {
			size := 1 + w.Rand().IntN(4)
			return app.Do(func(p [2]*ants.Pool) error { return importAlbum(p[0], p[1], size) })
		}
		browse := func(context.Context, dst.Call) error {
			return app.Do(func([2]*ants.Pool) error { time.Sleep(time.Millisecond); return nil })
		}
		w.Host("users").Clients(dst.Workload{Clients: 5, Until: 10 * time.Second, Checks: dst.Returns},
			dst.Op{Name: "upload", Do: upload}, dst.Op{Name: "browse", Weight: 2, Do: browse}).Wait()
	})
}
