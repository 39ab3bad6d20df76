//go:build dst

// These are the database workloads of benchmarks/speed, which also builds them with older releases.
package cost_test

import (
	"context"
	"flag"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/jackc/pgx/v5/pgxpool"
)

var unitsFlag = flag.String("units", "", "write the number of boots, queries or minutes to this `file`")

// run calls a body, which returns its units of work, with a server and a host that has a pool.
func run(t *testing.T, body func(w *dst.World, app *dst.Host, pool *pgxpool.Pool) int) {
	if *unitsFlag == "" {
		t.Skip("benchmarks/speed runs this test")
	}
	var units int
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: "CREATE TABLE t (id bigint)"})
		app := w.Host("app")
		var pool *pgxpool.Pool
		app.Do(func() {
			var err error
			// Without a timeout, logins that get no response can fill the pool for good.
			if pool, err = pgxpool.New(context.Background(), db.URL()+"&connect_timeout=5"); err != nil {
				w.Fatalf("%v", err)
			}
		})
		units += body(w, app, pool)
	})
	if err := os.WriteFile(*unitsFlag, []byte(strconv.Itoa(units)), 0o644); err != nil {
		t.Fatal(err)
	}
}

func insert(ctx context.Context, pool *pgxpool.Pool, id int) error {
	_, err := pool.Exec(ctx, "INSERT INTO t VALUES ($1)", id)
	return err
}

func TestChaos(t *testing.T) {
	run(t, func(w *dst.World, app *dst.Host, pool *pgxpool.Pool) (boots int) {
		faults := w.Chaos(dst.Chaos{})
		app.Clients(dst.Workload{}, dst.Op{Name: "insert", Do: func(ctx context.Context, c dst.Call) error {
			return insert(ctx, pool, c.ID)
		}}).Wait()
		faults.Wait()
		for _, line := range w.Host("db").Output() {
			if strings.Contains(line.Text, "starting PostgreSQL") {
				boots++
			}
		}
		return boots
	})
}

func TestQueries(t *testing.T) {
	run(t, func(w *dst.World, app *dst.Host, pool *pgxpool.Pool) int {
		const queries = 5000
		app.Do(func() {
			for id := range queries {
				if err := insert(context.Background(), pool, id); err != nil {
					w.Fatalf("%v", err)
				}
			}
		})
		return queries
	})
}

func TestIdle(t *testing.T) {
	run(t, func(*dst.World, *dst.Host, *pgxpool.Pool) int {
		const minutes = 10
		time.Sleep(minutes * time.Minute)
		return minutes
	})
}
