//go:build dst

package s3_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/sims3"
)

const mib = 1 << 20

// An app is a host with a client of the store. Even seeds use TLS.
type app struct {
	*dst.Host
	client
	w *dst.World
}

func start(w *dst.World, connect connector) app {
	store := sims3.Start(w, "s3", sims3.Options{Buckets: []string{bucket}, TLS: w.Seed()%2 == 0})
	a := app{Host: w.Host("app").Env(store.ClientEnv()...), w: w}
	a.must(func(context.Context) (err error) {
		a.client, err = connect(store)
		return err
	})
	return a
}

func (a app) must(f func(context.Context) error) {
	a.Do(func() {
		if err := f(context.Background()); err != nil {
			a.w.Fatalf("%v", err)
		}
	})
}

// roundTrip uploads an object. It fails the seed if a successful download or listing disagrees.
func (a app) roundTrip(ctx context.Context, key string, size int, partSize uint32) error {
	data := bytes.Repeat([]byte(key), size/len(key))
	if err := a.put(ctx, key, data, partSize); err != nil {
		return err
	}
	keys, err := a.list(ctx)
	if err == nil && !slices.Contains(keys, key) {
		a.w.Fatalf("the listing lacks %s", key)
	}
	body, err := a.get(ctx, key)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	got := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	_, err = io.Copy(got, body)
	if err == nil && !bytes.Equal(got.Bytes(), data) {
		a.w.Fatalf("%s has other content: read %d bytes of %d", key, got.Len(), len(data))
	}
	return err
}

func TestFaults(t *testing.T) {
	for name, connect := range connectors {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				a := start(w, connect)
				upload := dst.Op{Name: "upload", Do: func(ctx context.Context, c dst.Call) error {
					size := 100 * c.ID
					if c.ID == 5 {
						size = 6 * mib
					}
					return a.roundTrip(ctx, fmt.Sprint("a+b %/", c.ID), size, 5*mib)
				}}
				clients := a.Clients(dst.Workload{Clients: 2, Interval: 2 * time.Second}, upload)
				w.Chaos(dst.Chaos{Clients: []string{"app"}}).Wait()
				clients.Wait()
			})
		})
	}
}

// sized holds workloads whose cost should be proportional to their scale, which is at most 100.
var sized = map[string]func(ctx context.Context, a app, scale int) error{
	"single":    func(ctx context.Context, a app, scale int) error { return a.roundTrip(ctx, "key", scale*mib, 128*mib) },
	"multipart": func(ctx context.Context, a app, scale int) error { return a.roundTrip(ctx, "key", scale*mib, 5*mib) },
	"listing": func(ctx context.Context, a app, scale int) error {
		var want []string
		for i := range 100 * scale {
			want = append(want, fmt.Sprintf("%05d", i))
			if err := a.put(ctx, want[i], nil, 5*mib); err != nil {
				return err
			}
		}
		keys, err := a.list(ctx)
		if err == nil && !slices.Equal(keys, want) {
			return fmt.Errorf("listed %d keys of %d", len(keys), len(want))
		}
		return err
	},
}

// TestSizes uploads 10 and 100 MiB, and lists 1,000 and 10,000 keys. With -v, it shows their times.
func TestSizes(t *testing.T) {
	for name, connect := range connectors {
		for kind, work := range sized {
			for _, scale := range []int{10, 100} {
				t.Run(fmt.Sprint(name, "/", kind, "/", scale), func(t *testing.T) {
					dst.Run(t, func(w *dst.World) {
						a := start(w, connect)
						a.must(func(ctx context.Context) error { return work(ctx, a, scale) })
					}, dst.Seeds(2))
				})
			}
		}
	}
}
