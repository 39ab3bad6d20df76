//go:build dst

package workload

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/containerd/ttrpc"
	"github.com/dstkit/dst"
	"github.com/gogo/protobuf/types"
)

// TestCalls checks that the server closes every connection after its client has gone.
func TestCalls(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var accepted []*trackedConn
		w.Host("server", func() error {
			accepted = nil
			return serve(func(conn *trackedConn) { accepted = append(accepted, conn) })
		})
		var done, succeeded atomic.Bool
		w.Host("client", func() error {
			for !done.Load() {
				time.Sleep(250 * time.Millisecond)
				succeeded.Store(call(w) == nil)
			}
			return nil
		})
		w.Chaos(dst.Chaos{}).Wait()
		succeeded.Store(false)
		w.Eventually("the client recovers", time.Minute, func() error {
			if !succeeded.Load() {
				return errors.New("the last call failed")
			}
			return nil
		})
		done.Store(true)
		w.Eventually("no connection leaks", 20*time.Minute, func() error {
			var leaks []error
			for _, conn := range accepted {
				if !conn.closed {
					leaks = append(leaks, fmt.Errorf("a connection is still open (last read: %v)", conn.readErr))
				}
			}
			return errors.Join(leaks...)
		})
	})
}

func call(w *dst.World) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", "server:7000")
	if err != nil {
		return err
	}
	client := ttrpc.NewClient(conn)
	defer client.Close()
	var response types.StringValue
	err = client.Call(ctx, "test", "Echo", &types.StringValue{Value: "hello"}, &response)
	if err == nil && response.Value != "hello" {
		w.Fatalf("Echo returned %q", response.Value)
	}
	return err
}

func serve(track func(*trackedConn)) error {
	server, err := ttrpc.NewServer()
	if err != nil {
		return err
	}
	server.Register("test", map[string]ttrpc.Method{
		"Echo": func(_ context.Context, unmarshal func(any) error) (any, error) {
			request := new(types.StringValue)
			return request, unmarshal(request)
		},
	})
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		return err
	}
	return server.Serve(context.Background(), &trackingListener{listener, track})
}

type trackingListener struct {
	net.Listener
	track func(*trackedConn)
}

func (l *trackingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	tracked := &trackedConn{Conn: conn}
	l.track(tracked)
	return tracked, nil
}

type trackedConn struct {
	net.Conn
	readErr error // of the last read
	closed  bool
}

func (c *trackedConn) Read(p []byte) (n int, _ error) {
	n, c.readErr = c.Conn.Read(p)
	return n, c.readErr
}

func (c *trackedConn) Close() error {
	c.closed = true
	return c.Conn.Close()
}
