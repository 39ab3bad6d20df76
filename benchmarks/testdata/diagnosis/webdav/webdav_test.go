//go:build dst

package webdav_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/emersion/go-webdav"
)

var control = os.Getenv("CONTROL") != ""

func serve() error {
	return http.ListenAndServe(":80", &webdav.Handler{FileSystem: webdav.LocalFileSystem("/var/lib")})
}

func connect(w *dst.World) *webdav.Client {
	c, err := webdav.NewClient(&http.Client{Timeout: 2 * time.Second}, "http://dav/")
	if err != nil {
		w.Fatalf("%v", err)
	}
	return c
}

func put(c *webdav.Client, name, text string) error {
	f, err := c.Create(context.Background(), name)
	if err != nil {
		return err
	}
	_, err = io.WriteString(f, text)
	return errors.Join(err, f.Close())
}

func TestReplaceCatalog(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		dav := w.Host("dav", serve)
		dav.Disk().SetFaults(simfs.Faults{MetadataLatency: simnet.Uniform(time.Millisecond, 3*time.Millisecond)})
		time.Sleep(time.Second)
		w.Host("editor").Go(func() {
			c := connect(w)
			for i := 0; put(c, "/draft.xml", fmt.Sprint("edition ", i)) == nil; i++ {
				if c.Move(context.Background(), "/draft.xml", "/catalog.xml", nil) != nil {
					return
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
		time.Sleep(time.Duration(300+w.Rand().IntN(300)) * time.Millisecond)
		if control {
			time.Sleep(50 * time.Millisecond)
		}
		dav.Crash()
		dav.Restart()
		time.Sleep(10 * time.Millisecond)
		w.Host("reader").Do(func() {
			if _, err := connect(w).Stat(context.Background(), "/catalog.xml"); err != nil {
				w.Failf("no catalog: %v", err)
			}
		})
	})
}

func TestSavedNotes(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("dav", serve)
		config := dst.Chaos{Until: 10 * time.Second}
		if control {
			config.Kinds = dst.Survivable &^ dst.PowerLosses
		}
		chaos := w.Chaos(config)
		w.Host("laptop").Do(func() {
			c := connect(w)
			var saved []string
			for i := range 20 {
				time.Sleep(500 * time.Millisecond)
				if name := fmt.Sprintf("/note%d.txt", i); put(c, name, "buy milk") == nil {
					saved = append(saved, name)
				}
			}
			chaos.Wait()
			time.Sleep(time.Second)
			for i, name := range saved {
				if info, err := c.Stat(context.Background(), name); err != nil || info.Size != 8 {
					w.Fatalf("saved note %d is incomplete (error: %v)", i, err)
				}
			}
		})
	})
}
