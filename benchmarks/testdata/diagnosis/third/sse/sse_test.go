//go:build dst

package sse_test

import (
	"context"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/dstkit/dst"
	"github.com/r3labs/sse/v2"
)

var control = os.Getenv("CONTROL") != ""

func scoreboard() error {
	events := sse.New()
	events.CreateStream("scores")
	mux := http.NewServeMux()
	mux.Handle("/events", events)
	mux.HandleFunc("/goal", func(_ http.ResponseWriter, r *http.Request) {
		events.Publish("scores", &sse.Event{Data: []byte("goal")})
	})
	server := &http.Server{Addr: ":80", Handler: mux}
	if control {
		server.RegisterOnShutdown(events.Close)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go server.ListenAndServe()
	<-ctx.Done()
	defer events.Close()
	return server.Shutdown(context.Background())
}

func TestScoreboard(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("scoreboard", scoreboard).WaitTCP(80)
		w.Host("fan").Go(func() { sse.NewClient("http://scoreboard/events").Subscribe("scores", func(*sse.Event) {}) })
		goal := func(ctx context.Context, _ dst.Call) error {
			req, _ := http.NewRequestWithContext(ctx, "POST", "http://scoreboard/goal", nil)
			resp, err := http.DefaultClient.Do(req)
			if err != nil {
				return err
			}
			return resp.Body.Close()
		}
		w.Host("referee").Clients(dst.Workload{Clients: 1, Checks: dst.AllChecks}, dst.Op{Name: "goal", Do: goal}).Wait()
	})
}
