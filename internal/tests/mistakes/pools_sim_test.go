//go:build dst

package mistakes_test

import (
	"context"
	"hash/crc32"
	"net"
	"net/http"
	"strconv"
	"sync"

	"github.com/dstkit/dst"
)

// A pool hands out its slots in turn. A slot is nil until its first user connects.
type pool chan net.Conn

func newPool(size int) pool {
	p := make(pool, size)
	for range size {
		p <- nil
	}
	return p
}

func (p pool) take(ctx context.Context) (net.Conn, error) {
	select {
	case c := <-p:
		return c, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// exercisePool tests a library that has a pool of connections to the host echo.
func exercisePool(w *dst.World, size int, get func(context.Context, dst.Call, pool) error) {
	startEcho(w)
	library := dst.Embed(w.Host("api"), func() (pool, error) { return newPool(size), nil }, nil)
	exercise(w, apiAsClient, library.Op("get", get))
}

// slotLostOnDial loses a slot with each failed dial. The pool is large and fills lazily.
func slotLostOnDial(w *dst.World, bug bool) {
	exercisePool(w, 32, func(ctx context.Context, _ dst.Call, p pool) error {
		c, err := p.take(ctx)
		if err != nil {
			return err
		}
		l := link{conn: c}
		if err := l.connect(ctx); err != nil {
			if !bug {
				p <- nil
			}
			return err
		}
		err = l.send(ctx, "GET")
		p <- l.conn
		return err
	})
}

// brokenConnectionReused returns broken connections to the pool, so some requests fail forever.
func brokenConnectionReused(w *dst.World, bug bool) {
	exercisePool(w, 4, func(ctx context.Context, _ dst.Call, p pool) error {
		c, err := p.take(ctx)
		if err != nil {
			return err
		}
		defer func() { p <- c }()
		if c == nil {
			if c, err = dial(ctx, "tcp", "echo"); err != nil {
				return err
			}
		}
		if err = exchange(ctx, c, "GET"); err != nil && !bug {
			closeQuietly(c)
			c = nil
		}
		return err
	})
}

// workerPerKey starts a permanent worker for each key. The twin starts one for each of 256
// shards, on demand.
func workerPerKey(w *dst.World, bug bool) {
	startHTTP(w, "api", func() http.Handler {
		var queues sync.Map
		return routes{"submit": func(ctx context.Context, key int) error {
			if !bug {
				key = int(crc32.ChecksumIEEE([]byte(strconv.Itoa(key))) % 256)
			}
			entry, started := queues.LoadOrStore(key, make(chan func()))
			queue := entry.(chan func())
			if !started {
				go func() {
					for job := range queue {
						job()
					}
				}()
			}
			done := make(chan error, 1)
			queue <- func() { done <- work(ctx, key) }
			return <-done
		}}
	})
	exercise(w, dst.Chaos{}, op("submit"))
}
