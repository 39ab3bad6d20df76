//go:build dst

package goqu_test

import (
	"context"
	"database/sql"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/doug-martin/goqu/v9"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	_ "github.com/lib/pq"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE SCHEMA tenant0; CREATE TABLE tenant0.settings AS SELECT 'tenant0' AS owner;
CREATE SCHEMA tenant1; CREATE TABLE tenant1.settings AS SELECT 'tenant1' AS owner;`

// owner reads a setting from the tenant's own schema.
func owner(ctx context.Context, db *goqu.Database, tenant string) (name string, err error) {
	table := goqu.T("settings")
	if control {
		table = table.Schema(tenant)
	} else if _, err := db.ExecContext(ctx, "SET search_path TO "+tenant); err != nil {
		return "", err
	}
	_, err = db.From(table).Select("owner").ScanValContext(ctx, &name)
	return name, err
}

func TestTenants(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		pg := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		app := dst.Embed(w.Host("portal"), func() (*sql.DB, error) {
			db, err := sql.Open("postgres", pg.URL())
			if err == nil {
				db.SetMaxOpenConns(1)
			}
			return db, err
		}, (*sql.DB).Close)
		w.Host("portal").Clients(dst.Workload{Clients: 2, Until: 5 * time.Second, Checks: dst.AllChecks},
			app.Op("settings", func(ctx context.Context, c dst.Call, db *sql.DB) error {
				tenant := "tenant" + strconv.Itoa(c.Client)
				got, err := owner(ctx, goqu.New("postgres", db), tenant)
				if err == nil && got != tenant {
					w.Fatalf("%s sees the settings of %s", tenant, got)
				}
				return err
			})).Wait()
	})
}
