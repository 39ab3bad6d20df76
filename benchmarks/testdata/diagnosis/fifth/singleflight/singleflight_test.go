//go:build dst

package singleflight_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/singleflight"
)

var control = os.Getenv("CONTROL") != ""

// Each client posts a review and then reloads the list. Concurrent reloads share one slow query.
func TestReviews(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: "CREATE TABLE reviews (id int)"})
		app := dst.Embed(w.Host("site"), func() (*pgxpool.Pool, error) { return pgxpool.New(context.Background(), db.URL()) },
			func(p *pgxpool.Pool) error { p.Close(); return nil })
		var reloads singleflight.Group
		post := func(ctx context.Context, c dst.Call, p *pgxpool.Pool) error {
			if _, err := p.Exec(ctx, "INSERT INTO reviews VALUES ($1)", c.ID); err != nil {
				return err
			}
			if control {
				reloads.Forget("reviews")
			}
			list, err, _ := reloads.Do("reviews", func() (any, error) {
				var ids []int
				err := p.QueryRow(ctx, "SELECT array_agg(id) FROM reviews, pg_sleep(0.04)").Scan(&ids)
				return ids, err
			})
			if err != nil {
				return err
			}
			for _, id := range list.([]int) {
				if id == c.ID {
					return nil
				}
			}
			w.Fatalf("review %d is missing from its author's page", c.ID)
			return nil
		}
		w.Host("site").Clients(dst.Workload{Clients: 2, Interval: time.Second, Until: 15 * time.Second, Checks: dst.AllChecks}, app.Op("post", post)).Wait()
	})
}
