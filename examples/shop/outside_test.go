//go:build dst

package shop_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/dstkit/dst"
)

// provider is a payment provider. It fails the seed if it has to charge for an order twice.
func provider(w *dst.World) http.Handler {
	var charged sync.Map // idempotency keys by order
	return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		order, key := r.FormValue("order"), r.Header.Get("Idempotency-Key")
		if first, again := charged.LoadOrStore(order, key); again && (key == "" || key != first) {
			w.Failf("order %s was charged twice", order)
		}
		time.Sleep(200 * time.Millisecond)
	})
}

// call sends a request about an order to the API, and returns the status.
func call(ctx context.Context, method string, request int) (int, error) {
	req, err := http.NewRequestWithContext(ctx, method, fmt.Sprint("http://api/orders/", request), nil)
	if err != nil {
		return 0, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	return resp.StatusCode, resp.Body.Close()
}
