//go:build dst

package httprate_test

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/go-chi/httprate"
)

var control = os.Getenv("CONTROL") != ""

// The API allows each address 20 requests a minute. Three users send 10 each, through a proxy.
func TestFairUse(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("api", func() error {
			key := httprate.KeyByIP
			if control {
				key = func(r *http.Request) (string, error) { return r.Header.Get("X-Forwarded-For"), nil }
			}
			limit := httprate.Limit(20, time.Minute, httprate.WithKeyFuncs(key))
			return http.ListenAndServe(":8080", limit(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
		}).WaitTCP(8080)
		w.Host("proxy", func() error {
			return http.ListenAndServe(":80", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "api:8080"}))
		}).WaitTCP(80)
		for _, user := range []string{"ann", "bob", "eve"} {
			w.Host(user).Do(func() {
				w.Repeat(10, func(i int) {
					resp, err := http.Get("http://proxy/search")
					if err != nil {
						w.Fatalf("%v", err)
					}
					resp.Body.Close()
					if resp.StatusCode != http.StatusOK {
						w.Fatalf("request %d of %s: %s", i+1, user, resp.Status)
					}
					time.Sleep(time.Second)
				})
			})
		}
	})
}
