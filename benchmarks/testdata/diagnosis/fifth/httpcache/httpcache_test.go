//go:build dst

package httpcache_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/gregjones/httpcache"
)

var control = os.Getenv("CONTROL") != ""

func profile(rw http.ResponseWriter, r *http.Request) {
	user, _, _ := r.BasicAuth()
	rw.Header().Set("Cache-Control", "private, max-age=1")
	if control {
		rw.Header().Set("Vary", "Authorization")
	}
	fmt.Fprint(rw, user)
}

// The front end calls the account service for all of its users through one caching client.
func TestAccountPage(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("accounts", func() error { return http.ListenAndServe(":80", http.HandlerFunc(profile)) }).WaitTCP(80)
		app := dst.Embed(w.Host("front"), func() (*http.Client, error) { return httpcache.NewMemoryCacheTransport().Client(), nil }, func(*http.Client) error { return nil })
		show := func(ctx context.Context, c dst.Call, client *http.Client) error {
			user := []string{"ann", "bob"}[c.Client]
			req, _ := http.NewRequestWithContext(ctx, "GET", "http://accounts/me", nil)
			req.SetBasicAuth(user, "secret")
			resp, err := client.Do(req)
			if err != nil {
				return err
			}
			defer resp.Body.Close()
			name, err := io.ReadAll(resp.Body)
			if err == nil && string(name) != user {
				w.Fatalf("%s sees the account of %s", user, name)
			}
			return err
		}
		w.Host("front").Clients(dst.Workload{Clients: 2, Interval: 3 * time.Second, Checks: dst.AllChecks}, app.Op("show", show)).Wait()
	})
}
