package litestream_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"time"

	"github.com/benbjohnson/litestream"
	"github.com/benbjohnson/litestream/s3"
	_ "modernc.org/sqlite"
)

// An app embeds Litestream. It restores its database if that is missing.
type app struct {
	sql   *sql.DB
	db    *litestream.DB
	store *litestream.Store
}

func open(path, endpoint string) (*app, error) {
	client := s3.NewReplicaClient()
	client.Bucket = "backups"
	client.Path = "db"
	client.Endpoint = endpoint
	a := &app{db: litestream.NewDB(path)}
	a.db.Replica = litestream.NewReplicaWithClient(a.db, client)
	for a.db.EnsureExists(context.Background()) != nil {
		time.Sleep(time.Second)
	}
	a.sql, _ = sql.Open("sqlite", path+"?_pragma=busy_timeout(5000)&_pragma=journal_mode(wal)")
	_, err := a.sql.Exec(`CREATE TABLE IF NOT EXISTS t (id INTEGER, padding BLOB)`)
	a.store = litestream.NewStore([]*litestream.DB{a.db}, litestream.DefaultCompactionLevels)
	a.store.SnapshotInterval = 3 * time.Second
	return a, errors.Join(err, a.store.Open(context.Background()))
}

func (a *app) close() error { return errors.Join(a.sql.Close(), a.store.Close(context.Background())) }

func (a *app) insert(ctx context.Context, id int) error {
	_, err := a.sql.ExecContext(ctx, `INSERT INTO t VALUES (?, zeroblob(3000))`, id)
	return err
}

// missing syncs the database, and returns how many of its rows a restored copy lacks.
func (a *app) missing(ctx context.Context) (n int, err error) {
	var ids string
	err = a.sql.QueryRow(`SELECT json_group_array(id) FROM t`).Scan(&ids)
	options := litestream.RestoreOptions{OutputPath: a.db.Path() + rand.Text()}
	if err = errors.Join(err, a.db.SyncAndWait(ctx), a.db.Replica.Restore(ctx, options)); err != nil {
		return 0, err
	}
	restored, _ := sql.Open("sqlite", options.OutputPath)
	defer func() { _ = restored.Close() }()
	err = restored.QueryRow(`SELECT count(*) FROM json_each(?) WHERE value NOT IN (SELECT id FROM t)`, ids).Scan(&n)
	return n, err
}
