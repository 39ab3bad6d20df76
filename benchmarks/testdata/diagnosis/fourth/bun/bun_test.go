//go:build dst

package bun_test

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/uptrace/bun"
	"github.com/uptrace/bun/dialect/pgdialect"
)

var control = os.Getenv("CONTROL") != ""

type Post struct{ ID int }

func open(url string) func() (*bun.DB, error) {
	return func() (*bun.DB, error) {
		db, err := sql.Open("pgx", url)
		return bun.NewDB(db, pgdialect.New()), err
	}
}

// The editor writes to the primary. Half a second later, the site reads the post from a replica.
func TestPublish(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		primary := simpostgres.Start(w, "primary", simpostgres.Options{Schema: "CREATE TABLE posts (id int PRIMARY KEY)"})
		reads := primary.Replica("replica").URL()
		if control {
			reads = primary.URL()
		}
		editor := dst.Embed(w.Host("editor"), open(primary.URL()), (*bun.DB).Close)
		site := dst.Embed(w.Host("site"), open(reads), (*bun.DB).Close)
		publish := func(ctx context.Context, c dst.Call, db *bun.DB) error {
			if _, err := db.NewInsert().Model(&Post{ID: c.ID}).Exec(ctx); err != nil {
				return err
			}
			time.Sleep(500 * time.Millisecond)
			return site.Do(func(db *bun.DB) error {
				err := db.NewSelect().Model(new(Post)).Where("id = ?", c.ID).Scan(ctx)
				if errors.Is(err, sql.ErrNoRows) {
					w.Fatalf("post %d was published, but the site does not find it", c.ID)
				}
				return err
			})
		}
		clients := w.Host("editor").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks}, editor.Op("publish", publish))
		w.Chaos(dst.Chaos{Clients: []string{"editor", "site"}})
		clients.Wait()
	})
}
