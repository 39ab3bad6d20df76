//go:build dst

package goretry_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/sethvargo/go-retry"
)

var control = os.Getenv("CONTROL") != ""

// forecast tries again if the gateway reports an error.
func forecast(ctx context.Context, _ dst.Call, client *http.Client) error {
	return retry.Do(ctx, retry.WithMaxRetries(2, retry.NewConstant(300*time.Millisecond)), func(context.Context) error {
		resp, err := client.Get("http://gateway/forecast")
		if err != nil {
			return err
		}
		if resp.StatusCode >= 500 {
			if control {
				resp.Body.Close()
			}
			return retry.RetryableError(errors.New(resp.Status))
		}
		return resp.Body.Close()
	})
}

func TestForecasts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("weather", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		}).WaitTCP(80)
		w.Host("gateway", func() error {
			proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "weather"})
			proxy.ErrorHandler = func(rw http.ResponseWriter, _ *http.Request, _ error) {
				http.Error(rw, "try later", http.StatusBadGateway)
			}
			return http.ListenAndServe(":80", proxy)
		}).WaitTCP(80)
		app := dst.Embed(w.Host("widget"), func() (*http.Client, error) {
			dialer := &net.Dialer{Timeout: 2 * time.Second}
			return &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, ResponseHeaderTimeout: 2 * time.Second}}, nil
		}, func(*http.Client) error { return nil })
		clients := w.Host("widget").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks}, app.Op("forecast", forecast))
		w.Chaos(dst.Chaos{Clients: []string{"widget"}})
		clients.Wait()
	})
}
