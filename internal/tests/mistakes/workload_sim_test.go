//go:build dst

package mistakes_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/dstkit/dst"
)

// apiAsClient tests how the host api copes with the faults of its dependencies.
var apiAsClient = dst.Chaos{Clients: []string{"api"}}

// exercise runs the default workload with all checks.
func exercise(w *dst.World, chaos dst.Chaos, ops ...dst.Op) {
	clients := w.Host("client").Clients(dst.Workload{Checks: dst.AllChecks}, ops...)
	w.Chaos(chaos)
	clients.Wait()
}

// exerciseLibrary tests a client library that keeps no state between calls.
func exerciseLibrary(w *dst.World, do endpoint) {
	exercise(w, dst.Chaos{Clients: []string{"client"}}, dst.Op{
		Name: "call",
		Do:   func(ctx context.Context, c dst.Call) error { return do(ctx, c.ID) },
	})
}

// op returns an operation that requests a route of the host api.
func op(route string) dst.Op {
	return dst.Op{Name: route, Do: func(ctx context.Context, c dst.Call) error {
		return request(ctx, "api/"+route, c.ID)
	}}
}

func request(ctx context.Context, target string, id int) error {
	return requestWith(ctx, http.DefaultClient, target, id)
}

func requestWith(ctx context.Context, client *http.Client, target string, id int) error {
	resp, err := post(ctx, client, target, id)
	if err != nil {
		return err
	}
	defer closeQuietly(resp.Body)
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", resp.Status, bytes.TrimSpace(body))
	}
	return err
}

func post(ctx context.Context, client *http.Client, target string, id int) (*http.Response, error) {
	url := fmt.Sprintf("http://%s?id=%d", target, id)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
	if err != nil {
		return nil, err
	}
	return client.Do(req)
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func closeQuietly(c io.Closer) { _ = c.Close() }
