//go:build dst

package determinism

import (
	"context"
	"errors"
	"math"
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

// The longest duration is for ever: it does not wrap around to at once.
func TestForEver(t *testing.T) {
	const forEver = time.Duration(math.MaxInt64)
	for _, latency := range []simnet.Link{
		{Latency: simnet.Constant(forEver)},
		{Latency: simnet.Uniform(forEver-1, forEver)},
		{Latency: simnet.Recorded(forEver)},
		{Latency: simnet.Constant(forEver), Reorder: 1, ReorderDelay: simnet.Constant(forEver)},
	} {
		t.Run(latency.String(), func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Net().SetDefault(latency)
				w.Host("server", func() error {
					l, err := net.Listen("tcp", ":80")
					if err == nil {
						_, err = l.Accept()
					}
					return err
				})
				time.Sleep(time.Second) // until it listens
				w.Host("client").Do(func() {
					// The deadlines of the socket and of the dial's context race.
					_, err := net.DialTimeout("tcp", "10.0.0.1:80", time.Minute)
					if !errors.Is(err, os.ErrDeadlineExceeded) && !errors.Is(err, context.DeadlineExceeded) {
						w.Failf("dialling over a link that takes for ever: %v", err)
					}
				})
				if w.Elapsed() < time.Minute {
					w.Failf("it took %v", w.Elapsed())
				}
			}, dst.Seeds(2), dst.Limit(forEver))
		})
	}
	t.Run("Eventually", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			n := 0
			w.Eventually("the fifth time", forEver, func() error {
				if n++; n < 5 {
					return errors.New("not yet")
				}
				return nil
			})
		}, dst.Seeds(1))
	})
}

func init() {
	child.Tests["forever"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			for {
				time.Sleep(math.MaxInt64 / 100)
			}
		}, dst.Seeds(1), dst.Limit(math.MaxInt64))
	}
}

// Even a run without a limit ends, before its clock does.
func TestEndOfTime(t *testing.T) {
	child.Run(t, "forever").Has(t, "still running after ", "TestChild/seed=1")
}
