//go:build dst

// Package points tests fault points: scenarios, the faults that Chaos aims, and saved scenarios.
package points

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// TestChild is what other tests run in a process of its own.
func TestChild(t *testing.T) { child.Main(t) }

// store returns the main of an HTTP server that keeps each value in a file.
func store(durable bool) func() error {
	save := func(name string, value []byte) error {
		if !durable {
			return os.WriteFile(name, value, 0o600)
		}
		err := errors.Join(os.WriteFile("/tmp/new", value, 0o600), syncFile("/tmp/new"))
		if err != nil {
			return err
		}
		return errors.Join(os.Rename("/tmp/new", name), syncFile("/"))
	}
	return func() error {
		mux := http.NewServeMux()
		mux.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
			value, err := io.ReadAll(r.Body)
			if err == nil {
				err = save(r.URL.Path, value)
			}
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		})
		mux.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
			value, _ := os.ReadFile(r.URL.Path)
			_, _ = w.Write(value)
		})
		return http.ListenAndServe(":80", mux) //nolint:gosec // it runs in a world
	}
}

func syncFile(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// request sends a request to the host kv, and returns the body of the response.
func request(method, key, value string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "http://kv/"+key, strings.NewReader(value))
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", resp.Status, body)
	}
	return string(body), err
}

// put sends a PUT from the host client.
func put(w *dst.World, key, value string) (err error) {
	w.Host("client").Do(func() { _, err = request(http.MethodPut, key, value) })
	return err
}

func stored(kv *dst.Host, key string) string {
	value, _ := kv.Disk().ReadFile("/" + key)
	return string(value)
}
