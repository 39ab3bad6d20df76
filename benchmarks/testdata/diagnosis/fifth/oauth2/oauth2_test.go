//go:build dst

package oauth2_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"golang.org/x/oauth2"
)

var control = os.Getenv("CONTROL") != ""

// The provider rotates refresh tokens: each one can be used once. Access tokens are renewed after 2 s.
func TestCalendarSync(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var current atomic.Int64 // in the provider's database
		w.Host("login", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				rw.Header().Set("Content-Type", "application/json")
				n, _ := strconv.ParseInt(r.FormValue("refresh_token"), 10, 64)
				if !current.CompareAndSwap(n, n+1) && !control {
					rw.WriteHeader(http.StatusBadRequest)
					fmt.Fprint(rw, `{"error": "invalid_grant"}`)
					return
				}
				fmt.Fprintf(rw, `{"access_token": "a%d", "refresh_token": "%d", "expires_in": 12}`, n, n+1)
			}))
		}).WaitTCP(80)
		app := dst.Embed(w.Host("calendar"), func() (oauth2.TokenSource, error) {
			ctx := context.WithValue(context.Background(), oauth2.HTTPClient, &http.Client{Timeout: 2 * time.Second})
			config := oauth2.Config{ClientID: "calendar", Endpoint: oauth2.Endpoint{TokenURL: "http://login/token", AuthStyle: oauth2.AuthStyleInParams}}
			return config.TokenSource(ctx, &oauth2.Token{RefreshToken: "0"}), nil
		}, func(oauth2.TokenSource) error { return nil })
		clients := w.Host("calendar").Clients(dst.Workload{Clients: 1, Interval: time.Second, Checks: dst.AllChecks},
			app.Op("sync", func(_ context.Context, _ dst.Call, tokens oauth2.TokenSource) error {
				_, err := tokens.Token()
				return err
			}))
		w.Chaos(dst.Chaos{Clients: []string{"calendar"}})
		clients.Wait()
	})
}
