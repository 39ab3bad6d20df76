//go:build dst

package gue_test

import (
	"context"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/vgarvardt/gue/v5"
	"github.com/vgarvardt/gue/v5/adapter/pgxv5"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE TABLE gue_jobs (job_id text PRIMARY KEY, queue text, job_type text, args bytea, priority smallint,
	run_at timestamptz, created_at timestamptz, updated_at timestamptz, error_count int DEFAULT 0, last_error text);
CREATE TABLE credits (refund int);`

func TestRefunds(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		pg := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		connect := func() (*pgxpool.Pool, error) { return pgxpool.New(context.Background(), pg.URL()) }
		queue := func(pool *pgxpool.Pool) *gue.Client {
			c, _ := gue.NewClient(pgxv5.NewConnPool(pool))
			return c
		}
		w.Host("worker", func() error {
			pool, err := connect()
			if err != nil {
				return err
			}
			refund := func(ctx context.Context, j *gue.Job) (err error) {
				id, _ := strconv.Atoi(string(j.Args))
				if control {
					_, err = j.Tx().Exec(ctx, "INSERT INTO credits VALUES ($1)", id)
				} else {
					_, err = pool.Exec(ctx, "INSERT INTO credits VALUES ($1)", id)
				}
				return err
			}
			worker, err := gue.NewWorker(queue(pool), gue.WorkMap{"refund": refund}, gue.WithWorkerPollInterval(time.Second))
			if err != nil {
				return err
			}
			return worker.Run(context.Background())
		})
		app := dst.Embed(w.Host("support"), connect, nil)
		refunds := oracle.NewEffects[int](oracle.AtMostOnce)
		request := func(ctx context.Context, c dst.Call) error {
			job := &gue.Job{Type: "refund", Args: []byte(strconv.Itoa(c.ID))}
			return refunds.Request(c.ID, func() error {
				return app.Do(func(pool *pgxpool.Pool) error { return queue(pool).Enqueue(ctx, job) })
			})
		}
		clients := w.Host("support").Clients(dst.Workload{Interval: time.Second, Checks: dst.Recovers}, dst.Op{Name: "refund", Do: request})
		w.Chaos(dst.Chaos{Clients: []string{"support"}})
		clients.Wait()
		time.Sleep(30 * time.Second)
		var credited []int
		w.Eventually("the credits can be read", time.Minute, func() error {
			return app.Do(func(pool *pgxpool.Pool) error {
				return pool.QueryRow(context.Background(), "SELECT array_agg(refund) FROM credits").Scan(&credited)
			})
		})
		if err := refunds.Compare(credited); err != nil {
			w.Failf("%v", err)
		}
	})
}
