//go:build dst

package lru_test

import (
	"context"
	"io"
	"net/http"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/hashicorp/golang-lru/v2/expirable"
)

var control = os.Getenv("CONTROL") != ""

func fetchPlan(ctx context.Context, user int) (string, error) {
	req, _ := http.NewRequestWithContext(ctx, "GET", "http://plans/users/"+strconv.Itoa(user), nil)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	plan, err := io.ReadAll(resp.Body)
	return string(plan), err
}

// The player caches each user's plan. If the lookup fails, it carries on with the free plan.
func TestPlans(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("plans", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) { io.WriteString(rw, "premium") }))
		}).WaitTCP(80)
		app := dst.Embed(w.Host("player"), func() (*expirable.LRU[int, string], error) {
			return expirable.NewLRU[int, string](1000, nil, time.Hour), nil
		}, func(*expirable.LRU[int, string]) error { return nil })
		clients := w.Host("player").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks},
			app.Op("sign in", func(ctx context.Context, c dst.Call, plans *expirable.LRU[int, string]) error {
				plan, err := fetchPlan(ctx, c.ID)
				if err != nil {
					plan = "free"
				}
				if err == nil || !control {
					plans.Add(c.ID, plan)
				}
				return nil
			}))
		w.Chaos(dst.Chaos{Clients: []string{"player"}})
		clients.Wait()
		app.Do(func(plans *expirable.LRU[int, string]) error {
			for _, user := range plans.Keys() {
				if plan, _ := plans.Get(user); plan != "premium" {
					w.Fatalf("user %d pays for premium, but has the plan %q", user, plan)
				}
			}
			return nil
		})
	})
}
