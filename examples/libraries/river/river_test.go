//go:build dst

package river

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
)

type task struct{ ID int }

func (task) Kind() string { return "task" }

type client = *river.Client[pgx.Tx]

func jobs(w *dst.World) {
	bg, url := context.Background(), simpostgres.Start(w, "db", simpostgres.Options{}).URL()
	driver := func() *riverpgxv5.Driver { pool, _ := pgxpool.New(bg, url); return riverpgxv5.New(pool) }
	app := dst.Embed(w.Host("app"), func() (client, error) {
		d := driver()
		m, _ := rivermigrate.New(d, nil)
		if _, err := m.Migrate(bg, rivermigrate.DirectionUp, nil); err != nil {
			return nil, err
		}
		return river.NewClient(d, &river.Config{})
	}, nil)
	tasks := oracle.NewEffects[int](oracle.AtLeastOnce)
	for _, name := range []string{"worker1", "worker2"} {
		dst.Embed(w.Host(name), func() (client, error) {
			workers := river.NewWorkers()
			river.AddWorker(workers, river.WorkFunc(func(_ context.Context, j *river.Job[task]) error {
				if j.Args.ID%4 == 0 && j.Attempt == 1 {
					return errors.New("try again")
				}
				time.Sleep(100 * time.Millisecond)
				tasks.Observe(j.Args.ID)
				return nil
			}))
			c, err := river.NewClient(driver(), &river.Config{
				Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 5}}, Workers: workers,
				JobTimeout: 10 * time.Second, RescueStuckJobsAfter: 30 * time.Second,
			})
			for err == nil && c.Start(bg) != nil {
				time.Sleep(time.Second)
			}
			return c, err
		}, func(c client) error { return c.Stop(bg) })
	}
	insert := func(name string, delay time.Duration) dst.Op {
		return dst.Op{Name: name, Do: func(ctx context.Context, call dst.Call) error {
			return tasks.Request(call.ID, func() error {
				return app.Do(func(c client) error {
					_, err := c.Insert(ctx, task{call.ID}, &river.InsertOpts{ScheduledAt: time.Now().Add(delay)})
					return err
				})
			})
		}}
	}
	clients := w.Host("app").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks}, insert("insert", 0), insert("schedule", 10*time.Second))
	w.Chaos(dst.Chaos{NetworkOnly: []string{"app"}})
	clients.Wait()
	w.Eventually("every task is completed", 5*time.Minute, tasks.Check)
}

func TestJobs(t *testing.T) { dst.Run(t, jobs, dst.Seeds(100), dst.ExpectFailure("missing effect")) }
