//go:build dst

package squirrel_test

import (
	"context"
	"database/sql"
	"os"
	"testing"
	"time"

	sq "github.com/Masterminds/squirrel"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	_ "github.com/jackc/pgx/v5/stdlib"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE TABLE salaries (employee int, amount int, note text);
INSERT INTO salaries SELECT i, 100, repeat('x', 60) FROM generate_series(1, 200) i;`

func payroll(ctx context.Context, db *sql.DB) (total int, err error) {
	rows, err := sq.Select("amount", "note").From("salaries").RunWith(db).QueryContext(ctx)
	if err != nil {
		return 0, err
	}
	defer rows.Close()
	for rows.Next() {
		var amount int
		var note string
		if err := rows.Scan(&amount, &note); err != nil {
			return 0, err
		}
		total += amount
	}
	if control {
		return total, rows.Err()
	}
	return total, nil
}

func TestPayroll(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		pg := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		app := dst.Embed(w.Host("reports"), func() (*sql.DB, error) { return sql.Open("pgx", pg.URL()) }, (*sql.DB).Close)
		clients := w.Host("reports").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks},
			app.Op("payroll", func(ctx context.Context, _ dst.Call, db *sql.DB) error {
				total, err := payroll(ctx, db)
				if err == nil && total != 20000 {
					w.Fatalf("the payroll is %d, want 20000", total)
				}
				return err
			}))
		w.Chaos(dst.Chaos{Clients: []string{"reports"}})
		clients.Wait()
	})
}
