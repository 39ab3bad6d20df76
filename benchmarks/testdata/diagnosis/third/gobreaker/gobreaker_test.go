//go:build dst

package gobreaker_test

import (
	"context"
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/sony/gobreaker/v2"
)

var control = os.Getenv("CONTROL") != ""

func fetchRates(ctx context.Context, breaker *gobreaker.TwoStepCircuitBreaker[any]) error {
	done, err := breaker.Allow()
	if err != nil {
		return err
	}
	req, _ := http.NewRequestWithContext(ctx, "GET", "http://rates/latest", nil)
	resp, err := http.DefaultClient.Do(req)
	if err == nil {
		_, err = io.Copy(io.Discard, resp.Body)
		resp.Body.Close()
	}
	if ctx.Err() != nil && !control {
		return ctx.Err() // the caller gave up, which says nothing about the server
	}
	done(err)
	return err
}

func TestExchangeRates(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("rates", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
				io.WriteString(rw, `{"EUR": 0.92}`)
			}))
		}).WaitTCP(80)
		app := dst.Embed(w.Host("checkout"), func() (*gobreaker.TwoStepCircuitBreaker[any], error) {
			return gobreaker.NewTwoStepCircuitBreaker[any](gobreaker.Settings{Name: "rates", Timeout: 2 * time.Second}), nil
		}, nil)
		convert := func(ctx context.Context, _ dst.Call) error {
			return app.Do(func(b *gobreaker.TwoStepCircuitBreaker[any]) error { return fetchRates(ctx, b) })
		}
		clients := w.Host("checkout").Clients(dst.Workload{Timeout: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "convert", Do: convert})
		w.Chaos(dst.Chaos{Clients: []string{"checkout"}})
		clients.Wait()
	})
}
