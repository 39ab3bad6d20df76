//go:build dst

package projects_test

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
	"github.com/hibiken/asynq"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

const duration = 15 * time.Second // of Chaos and of the workloads

// durable makes Redis keep every write that it has acknowledged.
var durable = simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": "always"}}

func check(w *dst.World, err error) {
	if err != nil {
		w.Fatalf("%v", err)
	}
}

// A ledger is the test's record of jobs.
type ledger struct{ *oracle.Effects[int] }

func newLedger() ledger { return ledger{oracle.NewEffects[int](oracle.AtLeastOnce)} }

func (l ledger) work(id int) {
	time.Sleep(100 * time.Millisecond)
	l.Observe(id)
}

// run enqueues jobs under Chaos, and checks that each accepted one runs at least once.
func (l ledger) run(w *dst.World, producer *dst.Host, checks dst.Checks, enqueue func(ctx context.Context, id int) error) {
	clients := producer.Clients(dst.Workload{Until: duration, Interval: time.Second, Checks: checks}, dst.Op{Name: "enqueue", Do: func(ctx context.Context, c dst.Call) error {
		return l.Request(c.ID, func() error { return enqueue(ctx, c.ID) })
	}})
	w.Chaos(dst.Chaos{Until: duration})
	clients.Wait()
	// TCP gives up on a black-holed connection after 925 s, and River fetches jobs without a deadline.
	w.Eventually("every accepted job has run", 20*time.Minute, l.Check)
}

type job struct{ ID int }

func (job) Kind() string { return "job" }

func TestRiver(t *testing.T) {
	ctx := context.Background()
	dst.Run(t, func(w *dst.World) {
		l := newLedger()
		db := simpostgres.Start(w, "db", simpostgres.Options{})
		driver := func() *riverpgxv5.Driver {
			pool, err := pgxpool.New(ctx, db.URL()+"&connect_timeout=5")
			check(w, err)
			return riverpgxv5.New(pool)
		}
		var inserter *river.Client[pgx.Tx]
		producer := w.Host("producer")
		producer.Do(func() {
			d := driver()
			migrator, err := rivermigrate.New(d, nil)
			check(w, err)
			_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
			check(w, err)
			inserter, err = river.NewClient(d, &river.Config{})
			check(w, err)
		})
		for _, name := range []string{"worker1", "worker2"} {
			w.Host(name, func() error {
				workers := river.NewWorkers()
				river.AddWorker(workers, river.WorkFunc(func(_ context.Context, j *river.Job[job]) error {
					l.work(j.Args.ID)
					return nil
				}))
				client, err := river.NewClient(driver(), &river.Config{
					Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 3}}, Workers: workers,
					JobTimeout: 10 * time.Second, RescueStuckJobsAfter: 30 * time.Second,
				})
				check(w, err)
				for client.Start(ctx) != nil { // as a supervisor would
					time.Sleep(time.Second)
				}
				<-client.Stopped()
				return errors.New("the client has stopped")
			})
		}
		l.run(w, producer, dst.AllChecks, func(ctx context.Context, id int) error {
			_, err := inserter.Insert(ctx, job{id}, nil)
			return err
		})
	}, dst.Seeds(2))
}

func TestAsynq(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		l := newLedger()
		address := asynq.RedisClientOpt{Addr: simredis.Start(w, "redis", durable).Name() + ":6379"}
		for _, name := range []string{"worker1", "worker2"} {
			w.Host(name, func() error {
				return asynq.NewServer(address, asynq.Config{Concurrency: 3}).Run(asynq.HandlerFunc(func(_ context.Context, task *asynq.Task) error {
					id, err := strconv.Atoi(string(task.Payload()))
					l.work(id)
					return err
				}))
			})
		}
		var client *asynq.Client
		producer := w.Host("producer")
		producer.Do(func() { client = asynq.NewClient(address) })
		// go-redis ignores the deadlines of contexts by default.
		l.run(w, producer, dst.AllChecks&^dst.Deadlines, func(ctx context.Context, id int) error {
			_, err := client.EnqueueContext(ctx, asynq.NewTask("job", []byte(strconv.Itoa(id))))
			return err
		})
	}, dst.Seeds(2))
}
