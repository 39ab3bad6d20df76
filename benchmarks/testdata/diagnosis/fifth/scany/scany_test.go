//go:build dst

package scany_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/georgysavva/scany/v2/pgxscan"
	"github.com/jackc/pgx/v5/pgxpool"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE TABLE books (id int, title text);
INSERT INTO books VALUES (1, 'Emma');`

type book struct {
	ID    int
	Title string
}

func browse(ctx context.Context, _ dst.Call, p *pgxpool.Pool) error {
	query := "SELECT * FROM books"
	if control {
		query = "SELECT id, title FROM books"
	}
	var books []book
	return pgxscan.Select(ctx, p, &books, query)
}

// The schema of the next release is applied while the current release is serving.
func TestCatalog(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		open := func() (*pgxpool.Pool, error) { return pgxpool.New(context.Background(), db.URL()) }
		app := dst.Embed(w.Host("catalog"), open, func(p *pgxpool.Pool) error { p.Close(); return nil })
		clients := w.Host("catalog").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks}, app.Op("browse", browse))
		time.Sleep(time.Duration(5+w.Rand().IntN(10)) * time.Second)
		w.Host("deploy").Do(func() {
			p, _ := open()
			defer p.Close()
			for _, change := range []string{"CREATE TABLE authors (id int)", "ALTER TABLE books ADD author int", "CREATE INDEX ON books (title)"} {
				if _, err := p.Exec(context.Background(), change); err != nil {
					w.Fatalf("%v", err)
				}
			}
		})
		clients.Wait()
	})
}
