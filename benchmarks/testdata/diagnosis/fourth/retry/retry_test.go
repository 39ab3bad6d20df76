//go:build dst

package retry_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/avast/retry-go/v4"
	"github.com/dstkit/dst"
)

var control = os.Getenv("CONTROL") != ""

// upload stores a document, in up to three attempts.
func upload(ctx context.Context, name string, doc io.ReadSeeker) error {
	return retry.Do(func() error {
		if control {
			doc.Seek(0, io.SeekStart)
		}
		req, _ := http.NewRequestWithContext(ctx, "PUT", "http://store/"+name, doc)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return errors.New(resp.Status)
		}
		return nil
	}, retry.Attempts(3), retry.Context(ctx))
}

func TestScans(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var stored sync.Map
		w.Host("store", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				if data, err := io.ReadAll(r.Body); err != nil {
					rw.WriteHeader(http.StatusBadRequest)
				} else {
					stored.Store(r.URL.Path[1:], len(data))
				}
			}))
		}).WaitTCP(80)
		clients := w.Host("scanner").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks},
			dst.Op{Name: "upload", Do: func(ctx context.Context, c dst.Call) error {
				name := fmt.Sprintf("scan%d.pdf", c.ID)
				if err := upload(ctx, name, bytes.NewReader(bytes.Repeat([]byte("x"), 900))); err != nil {
					return err
				}
				if size, _ := stored.Load(name); size != 900 {
					w.Fatalf("%s was uploaded, but has %v of 900 bytes", name, size)
				}
				return nil
			}})
		w.Chaos(dst.Chaos{Clients: []string{"scanner"}})
		clients.Wait()
	})
}
