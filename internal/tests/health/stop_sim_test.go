//go:build dst

package health

import (
	"context"
	"errors"
	"log"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func TestStops(t *testing.T) {
	slow := func() error { time.Sleep(20 * time.Second); return nil }
	for _, c := range []struct {
		name    string
		stop    func() error
		timeout time.Duration
		want    string
	}{
		{"error", func() error { return errors.New("3 iterators are open") }, time.Minute, "app did not stop cleanly .* 3 iterators are open"},
		{"gives up", func() error { log.Fatal("forced to shut down"); return nil }, time.Minute, "status 1; last output: .*forced to shut down"},
		{"too slow", slow, 15 * time.Second, "still running 15s after SIGTERM"},
		{"slow", slow, 30 * time.Second, ""},
		{"acknowledges", func() error { return context.Canceled }, time.Minute, ""},
		{"needs a later host", pingOnce, time.Minute, ""},
	} {
		opts := []dst.Option{dst.Seeds(1)}
		if c.want != "" {
			opts = append(opts, dst.ExpectFailure(c.want))
		}
		t.Run(c.name, func(t *testing.T) {
			dst.Run(t, alone(func(w *dst.World) func(int) error {
				dst.Embed(w.Host("app").StopTimeout(c.timeout), func() (int, error) { return 0, nil }, func(int) error { return c.stop() })
				w.Host("backend", backend).WaitTCP(7)
				return func(int) error { return nil }
			}), opts...)
		})
	}
}
