//go:build dst

package health

import (
	"context"
	"errors"
	"net"
	"net/http"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A webClient keeps a connection to the host web.
type webClient struct {
	http.Client
	w *dst.World
}

func newWebClient(w *dst.World) *webClient {
	w.Host("web", func() error { return http.ListenAndServe(":80", http.NotFoundHandler()) }).WaitTCP(80) //nolint:gosec // a simulated host
	return &webClient{Client: http.Client{Transport: &http.Transport{}}, w: w}
}

func (c *webClient) get() {
	resp, err := c.Head("http://web/") //nolint:noctx // a simulated host
	if err == nil {
		err = resp.Body.Close()
	}
	if err != nil {
		c.w.Failf("unexpected error: %v", err)
	}
}

// A redialer dials the host web when it has no connection, until it is closed.
type redialer struct {
	conn   net.Conn
	closed bool
}

func (l *redialer) use() {
	if l.closed {
		panic("the redialer is closed")
	}
	if l.conn == nil {
		l.conn, _ = net.Dial("tcp", "web:80") //nolint:noctx // a simulated host
	}
	_, _ = l.conn.Write([]byte("x"))
}

func (l *redialer) disconnect() {
	_ = l.conn.Close()
	l.conn = nil
}

func TestReplacedConnectionExcusesNothing(t *testing.T) {
	for name, test := range map[string]func(*dst.World, *webClient) repeated{
		"idle connections of a server": func(_ *dst.World, c *webClient) repeated {
			return repeated{finish: c.CloseIdleConnections, serve: func(late bool) {
				c.get()
				panicsLate(late)
			}}
		},
		"idle connections of the clients, on their host": func(w *dst.World, c *webClient) repeated {
			return repeated{
				finish: func() { w.Host("app").Do(c.CloseIdleConnections) },
				operate: func(late bool, _ error) {
					c.get()
					panicsLate(late)
				},
			}
		},
		"another client that reconnects": func(*dst.World, *webClient) repeated {
			l := new(redialer)
			return repeated{finish: l.disconnect, operate: func(late bool, _ error) {
				l.use()
				panicsLate(late)
			}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { test(w, newWebClient(w)).run(w) }, dst.Seeds(1), dst.Twice(), dst.ExpectFailure("the late bug"))
		})
	}
}

func TestReplacedConnectionLeavesOtherExcuses(t *testing.T) {
	testbin.ExpectNotice(t, "[leak-or-pool]")
	for name, test := range map[string]func(*dst.World, *webClient) repeated{
		"a client that stays closed": func(_ *dst.World, c *webClient) repeated {
			l := new(redialer)
			return repeated{
				operate: func(bool, error) {
					c.get()
					l.use()
				},
				finish: func() {
					c.CloseIdleConnections()
					l.disconnect()
					l.closed = true
				},
			}
		},
		"a context": func(_ *dst.World, c *webClient) repeated {
			ctx, cancel := context.WithCancel(context.Background())
			return repeated{
				serve: func(bool) {
					c.get()
					if errors.Is(ctx.Err(), context.Canceled) {
						panic("the server is closed")
					}
				},
				finish: func() {
					c.CloseIdleConnections()
					cancel()
				},
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { test(w, newWebClient(w)).run(w) }, dst.Seeds(1), dst.Twice())
		})
	}
}
