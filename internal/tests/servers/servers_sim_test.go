//go:build dst

package servers_test

import (
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

func TestChild(t *testing.T) { child.Main(t) }

// sibling returns a program beside an installed server, or skips the test. CI installs the servers.
func sibling(t *testing.T, server, name string) string {
	t.Helper()
	path, err := installed.Find(server)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err == nil {
		err = stub.Check()
	}
	if err != nil {
		t.Skip(err)
	}
	return filepath.Join(filepath.Dir(path), name)
}

// expect runs a client on a host, and compares its last line of output.
func expect(w *dst.World, want, client string, args ...string) {
	h := w.Host("client")
	var err error
	h.Do(func() { err = dst.Command(client, args...)() })
	if out := h.Output(); err != nil || len(out) == 0 || out[len(out)-1].Text != want {
		w.Fatalf("%v: got %v, %v, want %q", args, out, err, want)
	}
}

func TestPostgres(t *testing.T) {
	psql := sibling(t, "postgres", "psql")
	opts := simpostgres.Options{
		Database:   `it's "mine"/1`,
		Migrations: fstest.MapFS{"1.sql": {Data: []byte("CREATE TABLE t (n int)")}},
		Schema:     "INSERT INTO t VALUES (42)",
		Settings:   map[string]string{"port": "6000", "max_connections": "20", "my.setting": `a'b\c`},
	}
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db.example.com", opts)
		replica := db.Replica("replica")
		expect(w, `it's "mine"/1|a'b\c|42`, psql, db.URL(), "-Atc", "SELECT current_database(), current_setting('my.setting'), n FROM t")
		expect(w, "UPDATE 1", psql, db.URL(), "-c", "UPDATE t SET n = 43")
		time.Sleep(time.Second)
		db.PowerLoss()
		replica.Promote()
		replica.Promote() // does nothing
		db.Restart()
		db.WaitReady()
		expect(w, "UPDATE 1", psql, replica.URL(), "-c", "UPDATE t SET n = 44 WHERE n = 43")
		expect(w, "43", psql, db.URL(), "-Atc", "SELECT n FROM t")
	}, dst.Seeds(2))
}

// Without package simpostgres, the server has its default settings.
func TestPlainCommands(t *testing.T) {
	if testing.Short() {
		t.Skip("runs initdb without a cache")
	}
	initdb, postgres, psql := sibling(t, "postgres", "initdb"), sibling(t, "postgres", "postgres"), sibling(t, "postgres", "psql")
	dst.Run(t, func(w *dst.World) {
		h := w.Host("client")
		h.Do(func() {
			if err := dst.Command(initdb, "-D", "/data", "--no-sync")(); err != nil {
				w.Fatalf("initdb: %v", err)
			}
		})
		h.Boot(dst.Command(postgres, "-D", "/data", "-k", "/tmp")).WaitTCP(5432)
		time.Sleep(time.Second)
		expect(w, "nobody", psql, "-h", "/tmp", "postgres", "-Atc", "SELECT current_user")
		h.Stop()
	}, dst.Seeds(1))
}

func TestRedis(t *testing.T) {
	cli := sibling(t, "redis-server", "redis-cli")
	dst.Run(t, func(w *dst.World) {
		server := simredis.Start(w, "cache", simredis.Options{Settings: map[string]string{"save": "", "maxmemory": "10mb"}})
		replica := server.Replica("replica")
		expect(w, "10485760", cli, "-u", server.URL(), "CONFIG", "GET", "maxmemory")
		expect(w, "1", cli, "-u", server.URL(), "INCR", "n")
		time.Sleep(2 * time.Second)
		server.Crash()
		replica.Promote()
		server.Restart()
		server.WaitReady()
		expect(w, "2", cli, "-u", replica.URL(), "INCR", "n")
		expect(w, "1", cli, "-u", server.URL(), "INCR", "n")
	}, dst.Seeds(2))
}

func TestBadOptions(t *testing.T) {
	postgres := func(opts simpostgres.Options) func(*dst.World) {
		return func(w *dst.World) { simpostgres.Start(w, "db", opts) }
	}
	redis := func(opts simredis.Options) func(*dst.World) {
		return func(w *dst.World) { simredis.Start(w, "db", opts) }
	}
	for _, c := range []struct {
		needs, want string
		body        func(*dst.World)
	}{
		{"", "expected a setting on one line", redis(simredis.Options{Settings: map[string]string{"a": "b\nc"}})},
		{"postgres", `Schema failed: .*:2: ERROR:  syntax error at or near "TABEL"`, postgres(simpostgres.Options{Schema: "SELECT 1;\nCREATE TABEL t;"})},
		{"postgres", `unrecognized configuration parameter "no_such"`, postgres(simpostgres.Options{Settings: map[string]string{"no_such": "1"}})},
		{"postgres", "expected a port", postgres(simpostgres.Options{Settings: map[string]string{"port": "0"}})},
		{"redis-server", "not listening .* exit status 1; last output", redis(simredis.Options{Settings: map[string]string{"apendonly": "yes"}})},
	} {
		t.Run(strings.Fields(c.want)[0], func(t *testing.T) {
			if c.needs != "" {
				sibling(t, c.needs, "")
			}
			dst.Run(t, c.body, dst.Seeds(1), dst.ExpectFailure(c.want))
		})
	}
}

func init() {
	child.Tests["lost update"] = func(t *testing.T) {
		psql := sibling(t, "postgres", "psql")
		dst.Run(t, func(w *dst.World) {
			db := simpostgres.Start(w, "db", simpostgres.Options{Schema: "CREATE TABLE counter AS SELECT 0 AS n"})
			for _, name := range []string{"a", "b"} {
				w.Host(name, dst.Command(psql, db.URL())).Stdin("BEGIN;\nSELECT n, pg_sleep(1) FROM counter \\gset\nUPDATE counter SET n = :n + 1;\nCOMMIT;\n")
			}
			time.Sleep(5 * time.Second)
			expect(w, "2", psql, db.URL(), "-Atc", "TABLE counter")
		}, dst.Seeds(1))
	}
}

func TestReportShowsStatements(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database server many times")
	}
	sibling(t, "postgres", "")
	child.RunIn(t, t.TempDir(), "lost update", nil, "-dst.shrink=1s", "-test.timeout=10m").
		Has(t, `read "SELECT n, pg_sleep(1) FROM counter" and later wrote "UPDATE counter SET n = 0 + 1;"`, "in between, another connection from ")
}
