//go:build dst

package pq_test

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/lib/pq"
)

var control = os.Getenv("CONTROL") != ""

func TestPriceLookups(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		pg := simpostgres.Start(w, "db", simpostgres.Options{
			Schema: "CREATE TABLE prices AS SELECT n AS sku, 100 * n AS cents FROM generate_series(0, 9) n",
		})
		driver := "postgres"
		if control {
			driver = "pgx"
		}
		app := dst.Embed(w.Host("api"), func() (*sql.DB, error) { return sql.Open(driver, pg.URL()) }, (*sql.DB).Close)
		lookup := func(ctx context.Context, c dst.Call) error {
			return app.Do(func(db *sql.DB) error {
				var cents int
				return db.QueryRowContext(ctx, "SELECT cents FROM prices WHERE sku = $1", c.ID%10).Scan(&cents)
			})
		}
		clients := w.Host("api").Clients(dst.Workload{Interval: time.Second, Timeout: 2 * time.Second, Checks: dst.Deadlines},
			dst.Op{Name: "lookup", Do: lookup})
		w.Chaos(dst.Chaos{Clients: []string{"api"}})
		clients.Wait()
	})
}

const articles = `
CREATE TABLE articles (id int PRIMARY KEY);
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN PERFORM pg_notify('published', NEW.id::text); RETURN NULL; END $$;
CREATE TRIGGER announce AFTER INSERT ON articles FOR EACH ROW EXECUTE FUNCTION announce();`

// index reports each published article. The control also reads the whole table when it is idle.
func index(url string, indexed func(id int)) error {
	l := pq.NewListener(url, 100*time.Millisecond, 5*time.Second, nil)
	if err := l.Listen("published"); err != nil {
		return fmt.Errorf("listen: %w", err)
	}
	db, err := sql.Open("postgres", url)
	for err == nil {
		select {
		case n := <-l.Notify:
			if n != nil {
				id, _ := strconv.Atoi(n.Extra)
				indexed(id)
			}
		case <-time.After(20 * time.Second):
			go l.Ping()
			var ids pq.Int32Array
			if control && db.QueryRow("SELECT array_agg(id) FROM articles").Scan(&ids) == nil {
				for _, id := range ids {
					indexed(int(id))
				}
			}
		}
	}
	return err
}

func TestSearchIndex(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		pg := simpostgres.Start(w, "db", simpostgres.Options{Schema: articles})
		indexed := oracle.NewEffects[int](oracle.AtLeastOnce)
		w.Host("indexer", func() error { return index(pg.URL(), indexed.Observe) })
		app := dst.Embed(w.Host("cms"), func() (*sql.DB, error) { return sql.Open("pgx", pg.URL()) }, (*sql.DB).Close)
		time.Sleep(time.Second)
		publish := func(ctx context.Context, c dst.Call) error {
			return indexed.Request(c.ID, func() error {
				return app.Do(func(db *sql.DB) error {
					_, err := db.ExecContext(ctx, "INSERT INTO articles VALUES ($1)", c.ID)
					return err
				})
			})
		}
		clients := w.Host("cms").Clients(dst.Workload{Clients: 2, Checks: dst.Recovers}, dst.Op{Name: "publish", Do: publish})
		w.Chaos(dst.Chaos{Clients: []string{"cms", "indexer"}})
		clients.Wait()
		w.Eventually("every article is indexed", 20*time.Minute, indexed.Check) // TCP gives up on a black hole after 925 s
	})
}
