//go:build dst

package certmagic

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/caddyserver/certmagic"

	"github.com/dstkit/dst"
)

func storage(w *dst.World) {
	s := &certmagic.FileStorage{Path: "/var/lib/certmagic"}
	app := w.Host("app", func() error { select {} })
	key := func() string { return fmt.Sprintf("certificates/%d.crt", w.Rand().IntN(3)) }
	store := func(ctx context.Context, c dst.Call) error {
		return s.Store(ctx, key(), fmt.Appendf(bytes.Repeat([]byte("x"), 1000+c.ID), "."))
	}
	clients := app.Clients(dst.Workload{Checks: dst.AllChecks},
		dst.Op{Name: "store", Weight: 3, Do: store},
		dst.Op{Name: "load", Weight: 4, Do: func(ctx context.Context, _ dst.Call) error {
			b, err := s.Load(ctx, key())
			if err == nil && !bytes.HasSuffix(b, []byte("x.")) {
				w.Fatalf("Load returned %d bytes that nobody stored", len(b))
			}
			return err
		}},
		dst.Op{Name: "delete", Do: func(ctx context.Context, _ dst.Call) error { return s.Delete(ctx, key()) }},
		// FileStorage does not promise mutual exclusion once a lock is stale, as after a crash.
		dst.Op{Name: "lock", Do: func(ctx context.Context, c dst.Call) error {
			if err := s.Lock(ctx, "issue"); err != nil {
				return err
			}
			time.Sleep(time.Duration(w.Rand().IntN(1000)) * time.Millisecond)
			return s.Unlock(ctx, "issue")
		}})
	w.Chaos(dst.Chaos{})
	clients.Wait()
}

func TestStorage(t *testing.T) { dst.Run(t, storage, dst.ExpectFailure("that nobody stored")) }
