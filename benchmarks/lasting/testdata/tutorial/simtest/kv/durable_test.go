//go:build dst

package main_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func TestDurable(t *testing.T) {
	dst.Run(t, func(w *dst.World) { // runs once for each seed
		w.Host("kv", dst.Main("../../cmd/kv")).WaitTCP(8080)
		faults := w.Chaos(dst.Chaos{Until: 10 * time.Second})

		var acknowledged sync.Map
		put := dst.Op{Name: "put", Do: func(ctx context.Context, c dst.Call) error {
			key := fmt.Sprint(c.ID) // unique, and also the value
			_, err := request(ctx, "PUT", key, key)
			if err == nil {
				acknowledged.Store(key, true)
			}
			return err
		}}
		client := w.Host("client")
		client.Clients(dst.Workload{Until: 10 * time.Second}, put).Wait()
		faults.Wait() // everything is healed and restarted

		client.Do(func() {
			for key := range acknowledged.Range {
				w.Eventually("the write is there", time.Minute, func() error {
					value, err := request(context.Background(), "GET", key.(string), "")
					if err == nil && value != key {
						return fmt.Errorf("key %s has the value %q", key, value)
					}
					return err
				})
			}
		})
	}, dst.Seeds(20))
}

func request(ctx context.Context, method, key, body string) (string, error) {
	req, _ := http.NewRequestWithContext(ctx, method, "http://kv:8080/"+key, strings.NewReader(body))
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s %s: %s", method, key, resp.Status)
	}
	value, err := io.ReadAll(resp.Body)
	return string(value), err
}
