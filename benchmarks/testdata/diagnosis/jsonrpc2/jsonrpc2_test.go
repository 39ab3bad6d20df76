//go:build dst

package jsonrpc2_test

import (
	"context"
	"encoding/json"
	"log"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/sourcegraph/jsonrpc2"
)

var control = os.Getenv("CONTROL") != ""

// start runs a server whose methods set or increase value.
func start(w *dst.World, value *atomic.Int64, async bool) {
	w.Host("server", func() error {
		var h jsonrpc2.Handler = jsonrpc2.HandlerWithError(func(_ context.Context, _ *jsonrpc2.Conn, r *jsonrpc2.Request) (any, error) {
			var n int64
			if err := json.Unmarshal(*r.Params, &n); err != nil {
				return nil, err
			}
			if r.Method == "reserve" {
				return value.Add(n), nil
			}
			return value.Swap(n), nil
		})
		if async {
			h = jsonrpc2.AsyncHandler(h)
		}
		l, err := net.Listen("tcp", ":4000")
		if err != nil {
			return err
		}
		for {
			c, err := l.Accept()
			if err != nil {
				return err
			}
			jsonrpc2.NewConn(context.Background(), jsonrpc2.NewPlainObjectStream(c), h)
		}
	})
	time.Sleep(time.Second)
}

func dial(w *dst.World) *jsonrpc2.Conn {
	c, err := net.Dial("tcp", "server:4000")
	if err != nil {
		w.Fatalf("%v", err)
	}
	return jsonrpc2.NewConn(context.Background(), jsonrpc2.NewPlainObjectStream(c), nil)
}

func TestSeats(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var reserved atomic.Int64
		start(w, &reserved, false)
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 20*time.Millisecond), Loss: 0.03})
		w.Host("kiosk").Do(func() {
			c, timeout, sold := dial(w), 500*time.Millisecond, int64(0)
			if control {
				timeout = time.Minute
			}
			for range 40 {
				ctx, cancel := context.WithTimeout(context.Background(), timeout)
				if err := c.Call(ctx, "reserve", 1, nil); err != nil {
					log.Print(err)
				} else {
					sold++
				}
				cancel()
				time.Sleep(300 * time.Millisecond)
			}
			if got := reserved.Load(); got != sold {
				w.Failf("%d seats are reserved, but %d were sold", got, sold)
			}
		})
	})
}

func TestDocumentVersion(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var version atomic.Int64
		start(w, &version, !control)
		w.Host("editor").Do(func() {
			c := dial(w)
			for i := range 3 {
				if err := c.Notify(context.Background(), "didChange", i+1); err != nil {
					w.Fatalf("%v", err)
				}
			}
		})
		time.Sleep(time.Second)
		if got := version.Load(); got != 3 {
			w.Failf("the server has version %d, want 3", got)
		}
	})
}
