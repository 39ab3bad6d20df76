//go:build dst

package run_test

import (
	"context"
	"log"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/oklog/run"
)

var control = os.Getenv("CONTROL") != ""

func get(address string) error {
	resp, err := (&http.Client{Timeout: 2 * time.Second}).Get(address)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

// serve ends if it cannot refresh its feature flags, so that its supervisor starts it afresh.
func serve() error {
	var g run.Group
	ctx, cancel := context.WithCancel(context.Background())
	server, reports := &http.Server{Addr: ":80"}, context.Background()
	g.Add(server.ListenAndServe, func(error) { server.Close() })
	g.Add(func() error {
		for ; ctx.Err() == nil; time.Sleep(3 * time.Second) {
			if err := get("http://flags/current"); err != nil {
				return err
			}
		}
		return nil
	}, func(error) { cancel() })
	if control {
		reports = ctx
	}
	g.Add(func() error { <-reports.Done(); return nil }, func(error) { cancel() }) // stands for a statistics reporter
	log.Fatal(g.Run())
	return nil
}

func TestStorefront(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("flags", func() error { return http.ListenAndServe(":80", nil) }).WaitTCP(80)
		w.Host("store", serve).WaitTCP(80)
		clients := w.Host("user").Clients(dst.Workload{Clients: 1, Interval: time.Second, Checks: dst.AllChecks},
			dst.Op{Name: "browse", Do: func(context.Context, dst.Call) error { return get("http://store/") }})
		w.Chaos(dst.Chaos{})
		clients.Wait()
	})
}
