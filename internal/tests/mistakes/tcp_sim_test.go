//go:build dst

package mistakes_test

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/dstkit/dst"
)

// failedHandshake does not close a connection whose handshake fails.
func failedHandshake(w *dst.World, bug bool) {
	startEcho(w)
	exerciseLibrary(w, func(ctx context.Context, _ int) error {
		c, err := dial(ctx, "tcp", "echo")
		if err != nil {
			return err
		}
		if err := exchange(ctx, c, "HELLO"); err != nil {
			if !bug {
				closeQuietly(c)
			}
			return err
		}
		defer closeQuietly(c)
		return exchange(ctx, c, "GET")
	})
}

// proxyHalfOpen does not end the upstream connection when the client has gone.
func proxyHalfOpen(w *dst.World, bug bool) {
	startEcho(w)
	startTCP(w, "proxy", func(down net.Conn) {
		up, err := dial(context.Background(), "tcp", "echo")
		if err != nil {
			return
		}
		defer closeQuietly(up)
		go func() {
			_, _ = io.Copy(up, down)
			if !bug {
				closeQuietly(up)
			}
		}()
		_, _ = io.Copy(down, up)
	})
	exercise(w, dst.Chaos{}, ping("tcp", "proxy"))
}

// noReadDeadline applies its context only to the dial.
func noReadDeadline(w *dst.World, bug bool) {
	startEcho(w)
	exerciseLibrary(w, func(ctx context.Context, _ int) error {
		c, err := dial(ctx, "tcp", "echo")
		if err != nil {
			return err
		}
		defer closeQuietly(c)
		if !bug {
			stop := context.AfterFunc(ctx, func() { closeQuietly(c) })
			defer stop()
		}
		return exchange(context.Background(), c, "GET")
	})
}

// A link is one shared connection to the host echo. Its users hold the lock.
type link struct {
	sync.Mutex
	conn net.Conn
}

func (l *link) connect(ctx context.Context) (err error) {
	if l.conn == nil {
		l.conn, err = dial(ctx, "tcp", "echo")
	}
	return err
}

// send exchanges a line, and drops the connection if that fails.
func (l *link) send(ctx context.Context, line string) error {
	if l.conn == nil {
		return errors.New("not connected")
	}
	err := exchange(ctx, l.conn, line)
	if err != nil {
		closeQuietly(l.conn)
		l.conn = nil
	}
	return err
}

// onlyWritesReconnect fails all reads after a broken connection, until the next write.
func onlyWritesReconnect(w *dst.World, bug bool) {
	startEcho(w)
	startHTTP(w, "api", func() http.Handler {
		var l link
		if err := l.connect(context.Background()); err != nil {
			log.Print(err)
		}
		command := func(line string, reconnect bool) endpoint {
			return func(ctx context.Context, _ int) error {
				l.Lock()
				defer l.Unlock()
				if reconnect {
					if err := l.connect(ctx); err != nil {
						return err
					}
				}
				return l.send(ctx, line)
			}
		}
		return routes{"put": command("PUT", true), "get": command("GET", !bug)}
	})
	exercise(w, apiAsClient, op("put"), op("get"))
}

// heartbeatPerReconnect starts a heartbeat with each connection, and never ends the old one.
func heartbeatPerReconnect(w *dst.World, bug bool) {
	startEcho(w)
	startHTTP(w, "api", func() http.Handler {
		var l link
		beat := func(c net.Conn) (alive bool) {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			l.Lock()
			defer l.Unlock()
			return l.conn == c && l.send(ctx, "PING") == nil
		}
		heartbeat := func(c net.Conn) {
			for range time.Tick(30 * time.Second) {
				if !beat(c) && !bug {
					return
				}
			}
		}
		return routes{"get": func(ctx context.Context, _ int) error {
			l.Lock()
			defer l.Unlock()
			if l.conn == nil {
				if err := l.connect(ctx); err != nil {
					return err
				}
				go heartbeat(l.conn)
			}
			return l.send(ctx, "GET")
		}}
	})
	exercise(w, apiAsClient, op("get"))
}
