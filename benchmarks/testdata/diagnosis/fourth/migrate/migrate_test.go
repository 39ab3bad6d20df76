//go:build dst

package migrate_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/golang-migrate/migrate/v4"
	_ "github.com/golang-migrate/migrate/v4/database/postgres"
	"github.com/golang-migrate/migrate/v4/source/iofs"
)

var control = os.Getenv("CONTROL") != ""

// upgrade runs the migrations. pg_sleep stands for the time that a large table takes.
func upgrade(url string) error {
	files, err := iofs.New(fstest.MapFS{
		"1_users.up.sql": {Data: []byte("CREATE TABLE IF NOT EXISTS users (id int, name text)")},
		"2_email.up.sql": {Data: []byte("ALTER TABLE users ADD IF NOT EXISTS email text; SELECT pg_sleep(4)")},
	}, ".")
	if err != nil {
		return err
	}
	m, err := migrate.NewWithSourceInstance("iofs", files, url)
	if err != nil {
		return err
	}
	defer m.Close()
	if _, dirty, _ := m.Version(); dirty && control {
		m.Force(-1) // the migrations can be repeated
	}
	if err := m.Up(); err != migrate.ErrNoChange {
		return err
	}
	return nil
}

func TestRollout(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		pg := simpostgres.Start(w, "db", simpostgres.Options{Settings: map[string]string{"tcp_keepalives_idle": "10", "tcp_keepalives_interval": "2"}})
		var ready atomic.Bool
		w.Host("accounts", func() error {
			for err := upgrade(pg.URL()); err != nil; err = upgrade(pg.URL()) {
				fmt.Println("not ready:", err)
				time.Sleep(30 * time.Second)
			}
			ready.Store(true)
			return http.ListenAndServe(":80", nil)
		}).OnDown(func() { ready.Store(false) })
		w.Chaos(dst.Chaos{Until: 10 * time.Second}).Wait()
		w.Eventually("accounts is ready", 20*time.Minute, func() error {
			if !ready.Load() {
				return errors.New("it is still starting")
			}
			return nil
		})
	})
}
