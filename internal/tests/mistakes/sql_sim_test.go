//go:build dst

package mistakes_test

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/dstkit/dst"
)

// startWithDatabase starts a database, and the host api with a pool of connections to it.
func startWithDatabase(w *dst.World, setup func(*sql.DB) routes) {
	startEcho(w)
	w.Host("api", func() error {
		db := sql.OpenDB(echoDriver{})
		defer closeQuietly(db)
		return serve(newServer(setup(db)))
	}).WaitTCP(80)
}

// rowsLeftOpen returns from the middle of a result. The pool keeps idle connections for long.
func rowsLeftOpen(w *dst.World, bug bool) {
	startWithDatabase(w, func(db *sql.DB) routes {
		db.SetMaxIdleConns(50)
		db.SetConnMaxIdleTime(30 * time.Minute)
		return routes{"login": func(_ context.Context, id int) error {
			rows, err := db.Query("SELECT team FROM suspended")
			if err != nil {
				return err
			}
			if !bug {
				defer closeQuietly(rows)
			}
			for rows.Next() {
				var team int
				if err := rows.Scan(&team); err != nil {
					return err
				}
				if team == id%23 {
					return errors.New("the team is suspended")
				}
			}
			return rows.Err()
		}}
	})
	exercise(w, dst.Chaos{}, op("login"))
}

// missingRollback abandons a transaction when a statement fails.
func missingRollback(w *dst.World, bug bool) {
	startWithDatabase(w, func(db *sql.DB) routes {
		db.SetMaxOpenConns(25)
		db.SetMaxIdleConns(25)
		db.SetConnMaxLifetime(5 * time.Minute)
		return routes{"reserve": func(ctx context.Context, _ int) error {
			tx, err := db.Begin()
			if err != nil {
				return err
			}
			if !bug {
				defer func() { _ = tx.Rollback() }()
			}
			var stock int
			if err := tx.QueryRowContext(ctx, "SELECT stock FOR UPDATE").Scan(&stock); err != nil {
				return err
			}
			return tx.Commit()
		}}
	})
	exercise(w, apiAsClient, op("reserve"))
}

// queryOutsideTransaction needs a second connection while it holds one, so a burst of requests
// deadlocks the pool.
func queryOutsideTransaction(w *dst.World, bug bool) {
	startWithDatabase(w, func(db *sql.DB) routes {
		db.SetMaxOpenConns(4)
		return routes{"order": func(context.Context, int) error {
			tx, err := db.Begin()
			if err != nil {
				return err
			}
			defer func() { _ = tx.Rollback() }()
			query := tx.QueryRow
			if bug {
				query = db.QueryRow
			}
			var price int
			if err := query("SELECT price").Scan(&price); err != nil {
				return err
			}
			return tx.Commit()
		}}
	})
	exercise(w, dst.Chaos{}, op("order"))
}
