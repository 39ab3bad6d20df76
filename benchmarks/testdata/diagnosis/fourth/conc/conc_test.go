//go:build dst

package conc_test

import (
	"context"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/sourcegraph/conc/pool"
)

var control = os.Getenv("CONTROL") != ""

func ask(ctx context.Context, carrier string) error {
	req, _ := http.NewRequestWithContext(ctx, "GET", "http://"+carrier+"/quote", nil)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

// quote asks both carriers at once, and needs both answers.
func quote(ctx context.Context, _ dst.Call) error {
	p := pool.New().WithContext(ctx)
	answers := make(chan error, 2)
	for _, carrier := range []string{"air", "sea"} {
		p.Go(func(ctx context.Context) error { answers <- ask(ctx, carrier); return nil })
	}
	for range 2 {
		if err := <-answers; err != nil {
			if control {
				p.Wait()
			}
			return err
		}
	}
	return p.Wait()
}

func TestQuotes(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		for _, carrier := range []string{"air", "sea"} {
			w.Host(carrier, func() error {
				return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
			}).WaitTCP(80)
		}
		clients := w.Host("shipping").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "quote", Do: quote})
		w.Chaos(dst.Chaos{Clients: []string{"shipping"}})
		clients.Wait()
	})
}
