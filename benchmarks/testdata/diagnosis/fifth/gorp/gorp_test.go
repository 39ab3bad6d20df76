//go:build dst

package gorp_test

import (
	"context"
	"database/sql"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/go-gorp/gorp/v3"
	_ "github.com/jackc/pgx/v5/stdlib"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE TABLE visits (id int, at timestamptz);
INSERT INTO visits VALUES (1, '2024-03-01 23:30+00');`

// open connects, and selects the time zone of the clinic.
func open(address string) (*gorp.DbMap, error) {
	if control {
		address += "&timezone=JST-9"
	}
	db, err := sql.Open("pgx", address)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1)
	m := &gorp.DbMap{Db: db, Dialect: gorp.PostgresDialect{}}
	_, err = m.Exec("SET timezone = 'JST-9'")
	return m, err
}

func TestAppointments(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		app := dst.Embed(w.Host("clinic"), func() (*gorp.DbMap, error) { return open(db.URL()) }, func(m *gorp.DbMap) error { return m.Db.Close() })
		clients := w.Host("clinic").Clients(dst.Workload{Clients: 1, Interval: time.Second, Checks: dst.AllChecks},
			app.Op("show", func(ctx context.Context, _ dst.Call, m *gorp.DbMap) error {
				day, err := m.WithContext(ctx).SelectStr("SELECT at::date::text FROM visits WHERE id = 1")
				if err == nil && day != "2024-03-02" {
					w.Fatalf("the visit of 2024-03-02 is shown on %s", day)
				}
				return err
			}))
		w.Chaos(dst.Chaos{Clients: []string{"clinic"}})
		clients.Wait()
	})
}
