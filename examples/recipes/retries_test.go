//go:build dst

package recipes_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

func TestRetries(t *testing.T) { dst.Run(t, retries(true)) }

// pay is the code under test. It tries three times.
func pay(ctx context.Context, order string, withKey bool) (err error) {
	for range 3 {
		req, _ := http.NewRequestWithContext(ctx, http.MethodPost, "https://pay.example.com/?order="+order, nil) // the URL is valid
		if withKey {
			req.Header.Set("Idempotency-Key", order)
		}
		var resp *http.Response
		if resp, err = (&http.Client{Timeout: time.Second}).Do(req); err == nil {
			return resp.Body.Close()
		}
	}
	return err
}

func retries(withKey bool) func(*dst.World) {
	return func(w *dst.World) {
		charges := oracle.NewEffects[string](oracle.ExactlyOnce)
		var keys sync.Map
		w.HTTPS("pay.example.com", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			key := r.Header.Get("Idempotency-Key")
			if _, seen := keys.LoadOrStore(key, true); key == "" || !seen {
				charges.Observe(r.FormValue("order"))
			}
		}))
		clients := w.Host("shop").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, dst.Op{
			Name: "pay",
			Do: func(ctx context.Context, c dst.Call) error {
				order := fmt.Sprint(c.ID)
				return charges.Request(order, func() error { return pay(ctx, order, withKey) })
			},
		})
		w.Chaos(dst.Chaos{Clients: []string{"shop"}})
		clients.Wait()
		if err := charges.Check(); err != nil {
			w.Failf("%v", err)
		}
	}
}
