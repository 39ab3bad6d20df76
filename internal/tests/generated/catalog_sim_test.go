//go:build dst

package generated_test

import (
	"context"
	"errors"
	"iter"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
)

// A Catalog has the less usual shapes of a client: a service in a field, an iterator, handles without Close
// or errors, and values in interfaces. It has no server.
type Catalog struct {
	Items *ItemService
	Log   LogService
	bug   bug
	mu    sync.Mutex
}

type ItemService struct{ bug bug }

// A LogService has a quota that only some seeds reach.
type LogService struct{ entries atomic.Int32 }

func (s *LogService) Append(context.Context) error {
	if s.entries.Add(1) > 1000 {
		return errors.New("quota exceeded")
	}
	return nil
}

type Item struct{ Value any }

func (s *ItemService) Compare(_ context.Context, a, b any) (bool, error) {
	if s.bug == compareAnything {
		return a == b, nil
	}
	return false, nil
}

func (*ItemService) Largest() (Item, error) { return Item{Value: strings.Repeat("x", 30_000)}, nil }

func (c *Catalog) All() iter.Seq[string] {
	return func(yield func(string) bool) {
		if yield("first") || c.bug == yieldAfterBreak {
			yield("second")
		}
	}
}

// Rename takes the catalog's lock in another goroutine, as a server would.
func (c *Catalog) Rename(ctx context.Context, name string) error {
	done := make(chan nothing)
	go func() {
		defer close(done)
		c.mu.Lock()
		if name != "" || c.bug != lockedOnEmptyName {
			c.mu.Unlock()
		}
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *Catalog) Watch() *Watcher { return &Watcher{bug: c.bug, stopped: make(chan nothing)} }

type Watcher struct {
	bug     bug
	stopped chan nothing
}

func (w *Watcher) Next() bool {
	if w.bug == nextOutlastsStop {
		select {}
	}
	<-w.stopped
	return false
}

func (w *Watcher) Stop() { close(w.stopped) }

// Upload returns a stream whose call takes no context, as in gRPC.
func (c *Catalog) Upload(ctx context.Context) *Upload { return &Upload{ctx: ctx} }

// An Upload exports the methods of its mutex, which no caller should use.
type Upload struct {
	sync.Mutex
	ctx context.Context //nolint:containedctx // a stream of gRPC has one too
}

func (u *Upload) Finish() error {
	<-u.ctx.Done()
	return u.ctx.Err()
}

// Slow takes no context, so no deadline applies to it.
func (c *Catalog) Slow() { time.Sleep(12 * time.Second) }

func (c *Catalog) Poll(ctx context.Context) {
	<-ctx.Done()
	if c.bug == pollOutlastsContext {
		time.Sleep(12 * time.Second)
	}
}

func testCatalog(w *dst.World, b bug) {
	api := autocall.API[*Catalog]{Ready: func(context.Context, *Catalog) error { return nil }}
	w.Host("client").Clients(load, api.Ops(w, &Catalog{Items: &ItemService{bug: b}, bug: b})...).Wait()
}
