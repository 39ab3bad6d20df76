//go:build dst

package workload

import (
	"context"
	"errors"
	"net"
	"os/signal"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/sourcegraph/jsonrpc2"
)

// TestCalls checks a client that reconnects after an error and closes its connection at SIGTERM.
func TestCalls(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var succeeded atomic.Bool
		w.Host("server", serve)
		w.Host("client", func() error {
			ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
			defer stop()
			for ctx.Err() == nil {
				time.Sleep(100 * time.Millisecond)
				session(ctx, w, &succeeded)
			}
			return nil
		})
		w.Chaos(dst.Chaos{}).Wait()
		succeeded.Store(false)
		w.Eventually("the client recovers", 3*time.Minute, func() error {
			if !succeeded.Load() {
				return errors.New("no call succeeded")
			}
			return nil
		})
	})
}

// session makes concurrent calls on one connection until a call fails or ctx ends.
func session(ctx context.Context, w *dst.World, succeeded *atomic.Bool) {
	socket, err := net.DialTimeout("tcp", "server:7000", time.Second)
	if err != nil {
		return
	}
	conn := newConn(socket)
	defer conn.Close()
	ctx, end := context.WithCancel(ctx)
	defer end()
	for i := 0; ; i++ {
		select {
		case <-ctx.Done():
			return
		case <-time.After(100 * time.Millisecond):
		}
		go func() {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			var got int
			if conn.Call(ctx, "echo", i, &got) != nil {
				end()
				return
			}
			if got != i {
				w.Fatalf("echo of %d returned %d", i, got)
			}
			succeeded.Store(true)
		}()
	}
}

func newConn(socket net.Conn) *jsonrpc2.Conn {
	echo := func(_ context.Context, _ *jsonrpc2.Conn, request *jsonrpc2.Request) (any, error) {
		return request.Params, nil
	}
	return jsonrpc2.NewConn(context.Background(), jsonrpc2.NewPlainObjectStream(socket), jsonrpc2.HandlerWithError(echo))
}

func serve() error {
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		newConn(conn)
	}
}
