//go:build dst

// Package doublecharge is a test that fails: a shop retries a payment that is not idempotent.
// It is under testdata so that ./... does not match it.
package doublecharge

import (
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// pay has the bug: a request that timed out may have been processed.
func pay(order string) {
	client := http.Client{Timeout: 300 * time.Millisecond}
	for {
		resp, err := client.PostForm("http://payments/charge", url.Values{"id": {order}})
		if err == nil {
			resp.Body.Close()
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func TestChargedOnce(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var charged sync.Map
		w.Host("shop")
		w.Host("payments", func() error {
			http.HandleFunc("POST /charge", func(rw http.ResponseWriter, r *http.Request) {
				order := r.FormValue("id")
				if _, again := charged.LoadOrStore(order, true); again {
					w.Failf("%s was charged twice", order)
				}
				time.Sleep(200 * time.Millisecond) // the bank
				fmt.Fprintln(rw, "charged", order)
			})
			return http.ListenAndServe(":80", nil)
		})
		w.Chaos(dst.Chaos{Hosts: []string{"shop", "payments"}, Kinds: dst.Partitions})
		w.Host("shop").Do(func() {
			for i := range 20 {
				pay(fmt.Sprint("order-", i))
			}
		})
	}, dst.Seeds(20))
}
