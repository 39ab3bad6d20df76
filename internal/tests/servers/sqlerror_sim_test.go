//go:build dst

package servers_test

import (
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simpostgres"
)

// A session is a minimal client of PostgreSQL. The examples test the public drivers.
type session struct{ net.Conn }

func login(w *dst.World, encrypted bool) session {
	c, err := net.Dial("tcp", "db:5432")
	if err == nil && encrypted {
		_, _ = io.WriteString(c, "\x00\x00\x00\x08\x04\xd2\x16\x2f")
		_, err = c.Read(make([]byte, 1))
		c = tls.Client(c, &tls.Config{ServerName: "db"})
	}
	if err == nil {
		err = session{c}.exchange("", "\x00\x03\x00\x00user\x00postgres\x00\x00")
	}
	if err != nil {
		w.Fatalf("%v", err)
	}
	return session{c}
}

func (s session) exec(sql string) error { return s.exchange("Q", sql+"\x00") }

// exchange sends a message, and reads the response. An error of the server is just its code.
func (s session) exchange(kind, fields string) (result error) {
	if _, err := s.Write(append(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(fields))), fields...)); err != nil {
		return err
	}
	for header := make([]byte, 5); header[0] != 'Z'; {
		if _, err := io.ReadFull(s, header); err != nil {
			return err
		}
		body := make([]byte, binary.BigEndian.Uint32(header[1:])-4)
		if _, err := io.ReadFull(s, body); err != nil {
			return err
		}
		if _, code, _ := strings.Cut(string(body), "\x00C"); header[0] == 'E' {
			result = errors.New(code[:5])
		}
	}
	return result
}

func TestSQLErrorOfInstalledClient(t *testing.T) {
	psql := sibling(t, "postgres", "psql")
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{})
		w.At(w.Host("client").BeforeRequest("SELECT")).SQLError(dst.SQLDeadlock)
		expect(w, "40P01", psql, db.URL(), "-c", "SELECT 1", "-c", `\echo :LAST_ERROR_SQLSTATE`)
	}, dst.Seeds(1))
}

func init() {
	child.Tests["SQL error over TLS"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			simpostgres.Start(w, "db", simpostgres.Options{Settings: map[string]string{"ssl": "on"}})
			w.At(w.Host("app").BeforeRequest("SELECT")).SQLError(dst.SQLTimeout)
			w.Host("app").Do(func() {
				if err := login(w, true).exec("SELECT 1"); err != nil {
					w.Fatalf("%v", err)
				}
			})
		}, dst.Seeds(1))
	}
}

func TestSQLErrorOverTLS(t *testing.T) {
	sibling(t, "postgres", "")
	child.RunIn(t, t.TempDir(), "SQL error over TLS", nil).
		Has(t, `SQLError at the point before app sends request "SELECT" needs a connection without TLS`)
}

// orders runs transactions under Chaos with only SQL errors. Unless FIXED is set, it does not roll back
// after a deadlock.
func orders(w *dst.World, sqlErrors ...dst.SQLError) {
	simpostgres.Start(w, "db", simpostgres.Options{Schema: "CREATE TABLE orders (id int)"})
	app, fixed := w.Host("app"), os.Getenv("FIXED") != ""
	faults := w.Chaos(dst.Chaos{Clients: []string{"app"}, Kinds: dst.Stalls, SQLErrors: sqlErrors, Until: 2 * time.Second})
	app.Do(func() {
		s := login(w, false)
		for range 20 {
			time.Sleep(100 * time.Millisecond)
			if err := s.exec("BEGIN"); err != nil {
				w.Fatalf("BEGIN failed with %v", err)
			}
			err := s.exec("INSERT INTO orders VALUES (1)")
			if err == nil {
				err = s.exec("COMMIT")
			} else if fixed {
				_ = s.exec("ROLLBACK")
			}
			if err != nil && err.Error() != "40P01" {
				w.Fatalf("got the error %v, want a deadlock", err)
			}
		}
	})
	faults.Wait()
}

func init() {
	child.Tests["missing rollback"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if os.Getenv("UNASKED") != "" {
				orders(w)
			} else {
				orders(w, dst.SQLDeadlock)
			}
		}, dst.Seeds(2))
	}
}

func TestChaosRefusesUnknownSQLError(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		defer func() {
			if got, _ := recover().(string); !strings.Contains(got, "SQLErrors: expected dst.SQLTimeout") {
				w.Failf("got the panic %q", got)
			}
		}()
		w.Chaos(dst.Chaos{SQLErrors: []dst.SQLError{"40001"}})
	}, dst.Seeds(1))
}

func TestChaosFindsMissingRollback(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database server many times")
	}
	sibling(t, "postgres", "")
	dir := t.TempDir()
	run := func(env string, args ...string) child.Result {
		return child.RunIn(t, dir, "missing rollback", []string{env}, args...)
	}
	run("UNASKED=1").Passes(t)
	run("DST_SHRINK=5m", "-test.failfast").Has(t, "BEGIN failed with 25P02",
		`It fails because "INSERT INTO orders" from app failed with a deadlock on db (sqlerror_sim_test.go:`,
		`w.At(w.Host("app").BeforeRequest("INSERT INTO orders").To("db")).SQLError(dst.SQLDeadlock)`)
	files, _ := filepath.Glob(filepath.Join(dir, "testdata/dst/TestChild/*"))
	if len(files) != 1 {
		t.Fatalf("want one saved failure, found %q", files)
	}
	const step = `before app sends request "INSERT INTO orders" to db do sql-error error deadlock as "SQL deadlocks"`
	if saved := child.ReadFile(t, files[0]); !strings.HasPrefix(saved, "dst saved failure 15\n") || !strings.Contains(saved, step) {
		t.Errorf("want version 12 and the step %s, found:\n%s", step, saved)
	}
	run("DST_SHRINK=0", "-dst.seeds=kept").Has(t, "BEGIN failed with 25P02").HasNot(t, "out of date")
	run("FIXED=1", "-dst.v=2").Passes(t).Says(t, "failed with a deadlock").HasNot(t, "out of date")
}

func TestReleasedSQLErrorFindsItsBug(t *testing.T) {
	sibling(t, "postgres", "")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/v7")); err != nil {
		t.Fatal(err)
	}
	child.RunIn(t, dir, "missing rollback", []string{"DST_SHRINK=0"}, "-dst.seeds=kept").
		Has(t, "--- FAIL: TestChild/kept=1", "BEGIN failed with 25P02").HasNot(t, "out of date")
}
