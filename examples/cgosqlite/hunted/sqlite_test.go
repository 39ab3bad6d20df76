//go:build cgo

// Package hunted has ordinary tests that use SQLite as services do. They run under dst hunt.
package hunted

import (
	"database/sql"
	"path/filepath"
	"sync"
	"testing"
	"time"

	_ "github.com/mattn/go-sqlite3"
)

// open returns a database with one counter.
func open(t *testing.T, source string) *sql.DB {
	t.Helper()
	db, err := sql.Open("sqlite3", source)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	if _, err := db.Exec("CREATE TABLE counter (n int); INSERT INTO counter VALUES (0)"); err != nil {
		t.Fatal(err)
	}
	return db
}

func query[T any](t *testing.T, db *sql.DB, statement string) (value T) {
	t.Helper()
	if err := db.QueryRow(statement).Scan(&value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestMemory(t *testing.T) {
	for _, source := range []string{":memory:", "file:shared?mode=memory&cache=shared"} {
		if n := query[int](t, open(t, source), "SELECT n FROM counter"); n != 0 {
			t.Errorf("%s: the counter is %d, want 0", source, n)
		}
	}
}

// Each writer has its own connection, and waits for the others.
func TestWriters(t *testing.T) {
	const writers = 4
	for _, journal := range []string{"DELETE", "WAL"} {
		t.Run(journal, func(t *testing.T) {
			db := open(t, filepath.Join(t.TempDir(), "test.db")+"?_busy_timeout=5000&_journal_mode="+journal)
			var wg sync.WaitGroup
			for range writers {
				wg.Go(func() {
					if _, err := db.Exec("UPDATE counter SET n = n + 1"); err != nil {
						t.Error(err)
					}
				})
			}
			wg.Wait()
			if n := query[int](t, db, "SELECT n FROM counter"); n != writers {
				t.Errorf("the counter is %d, want %d", n, writers)
			}
		})
	}
}

func TestClockAndRandom(t *testing.T) {
	db := open(t, ":memory:")
	before := time.Now().UTC().Format(time.DateTime)
	now := query[string](t, db, "SELECT datetime('now')")
	if after := time.Now().UTC().Format(time.DateTime); now < before || now > after {
		t.Errorf("SQLite's time is %s, want %s to %s", now, before, after)
	}
	t.Log(now, query[int64](t, db, "SELECT random()"))
}
