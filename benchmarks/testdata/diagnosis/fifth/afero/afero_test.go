//go:build dst

package afero_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/spf13/afero"
)

var control = os.Getenv("CONTROL") != ""

// open makes sure that only one indexer uses the directory.
func open() (afero.Fs, error) {
	fs := afero.NewBasePathFs(afero.NewOsFs(), "/var/lib/indexer")
	if err := fs.MkdirAll("/", 0o755); err != nil {
		return nil, err
	}
	flags := os.O_CREATE | os.O_WRONLY | os.O_EXCL
	if control {
		flags &^= os.O_EXCL
	}
	f, err := fs.OpenFile("LOCK", flags, 0o644)
	if err != nil {
		return nil, fmt.Errorf("another indexer is running: %w", err)
	}
	return fs, f.Close()
}

func index(_ context.Context, c dst.Call, fs afero.Fs) error {
	return afero.WriteFile(fs, fmt.Sprint("segment", c.Client), fmt.Append(nil, "document ", c.ID), 0o644)
}

func TestIndexer(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		app := dst.Embed(w.Host("indexer"), open, func(fs afero.Fs) error { return fs.Remove("LOCK") })
		clients := w.Host("crawler").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, app.Op("index", index))
		w.Chaos(dst.Chaos{})
		clients.Wait()
	})
}
