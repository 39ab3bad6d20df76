//go:build dst

package servers_test

import (
	"net/url"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

func directory(namesAndTexts ...string) fstest.MapFS {
	dir := fstest.MapFS{}
	for i := 0; i < len(namesAndTexts); i += 2 {
		dir[namesAndTexts[i]] = &fstest.MapFile{Data: []byte(namesAndTexts[i+1])}
	}
	return dir
}

// refused checks that psql cannot log in with another password from host h.
func refused(w *dst.World, h *dst.Host, psql, address string) {
	u, err := url.Parse(address)
	if err != nil {
		w.Fatalf("%v", err)
	}
	u.User = url.UserPassword(u.User.Username(), "wrong")
	h.Do(func() { err = dst.Command(psql, u.String(), "-c", "")() })
	if out := h.Output(); err == nil || !strings.Contains(out[len(out)-1].Text, "password authentication failed") {
		w.Fatalf("%s: got %v, %v, want a refusal", u, err, out)
	}
}

func TestRoles(t *testing.T) {
	if testing.Short() {
		t.Skip("boots several servers")
	}
	psql := sibling(t, "postgres", "psql")
	const admin, app, other = `ad "min", é`, "all", `o'ther/db #1`
	opts := simpostgres.Options{
		User: admin, Password: `p'a\s "s@/:é`, Database: "main",
		Roles: map[string]string{app: "$x ", "postgres": ""}, Databases: map[string]string{other: app, "spare": ""},
	}
	dst.Run(t, func(w *dst.World) {
		const who = "SELECT user, current_database(), current_setting('is_superuser'), pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database()"
		db := simpostgres.Start(w, "db", opts)
		replica := db.Replica("replica")
		expect(w, "CREATE TABLE", psql, db.URLFor(app, other), "-c", "CREATE TABLE t ()")
		expect(w, "postgres|spare|off|"+admin, psql, db.URLFor("postgres", "spare"), "-Atc", who)
		refused(w, db.Host, psql, strings.Replace(db.URL(), "@db:", "@127.0.0.1:", 1))
		time.Sleep(time.Second)
		replica.Promote()
		expect(w, admin+"|main|on|"+admin, psql, replica.URL(), "-Atc", who)
		expect(w, app+"|"+other+"|off|"+app, psql, replica.URLFor(app, other), "-Atc", "TABLE t", "-c", who)
		refused(w, w.Host("client"), psql, replica.URL())
		refused(w, w.Host("client"), psql, replica.URLFor(app, other))
	}, dst.Seeds(1))
}

func TestSettingsAndMigrations(t *testing.T) {
	if testing.Short() {
		t.Skip("boots a server many times")
	}
	psql := sibling(t, "postgres", "psql")
	opts := simpostgres.Options{
		Settings: map[string]string{
			"SSL": "Y", "Port": " 0x1770", "Search_Path": "app", "TimeZone": "Asia/Tokyo",
			"synchronous_standby_names": "absent", "default_transaction_read_only": "on", "statement_timeout": "1s",
		},
		Migrations: directory(
			"1.sql", "CREATE SCHEMA app; CREATE SCHEMA local; CREATE TABLE t AS SELECT '2000-01-01'::timestamptz AS at FROM pg_sleep(2);",
			"2.sql", "-- +goose Up\nSET LOCAL search_path = local;\nCREATE TABLE l ();\nSET work_mem = '5MB';\n",
			"3.sql", "-- +goose NO TRANSACTION\n-- +goose Up\nCREATE TABLE s AS SELECT current_setting('work_mem') AS m;\nCREATE INDEX CONCURRENTLY ON s (m);\n",
			"4.sql", "CREATE TABLE c (n int); DO $$ BEGIN COMMIT; END $$; COPY c FROM stdin;\n4\n\\.\n",
		),
	}
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", opts)
		if want := "postgres://postgres@db:6000/postgres?sslmode=verify-full"; db.URL() != want {
			w.Fatalf("got %s, want %s", db.URL(), want)
		}
		address := db.Replica("replica").URL() + "&sslrootcert=/etc/ssl/certs/ca-certificates.crt"
		expect(w, "2000-01-01 00:00:00+09|5MB|4|0", psql, address, "-Atc", "SELECT at, m, n, (SELECT count(*) FROM local.l) FROM t, s, c")
	}, dst.Seeds(1))
}

func TestRedisSettings(t *testing.T) {
	cli := sibling(t, "redis-server", "redis-cli")
	for value, password := range map[string]string{`'a\' b\n'`: `a' b\n`, ` x"\x41\"\t" `: "xA\"\t", `a\b`: `a\b`} {
		dst.Run(t, func(w *dst.World) {
			replica := simredis.Start(w, "cache", simredis.Options{Settings: map[string]string{"RequirePass": value, "PORT": `"7000"`}}).Replica("replica")
			if want := "redis://" + url.UserPassword("", password).String() + "@replica:7000"; replica.URL() != want {
				w.Fatalf("got %s, want %s", replica.URL(), want)
			}
			expect(w, "PONG", cli, "-h", "replica", "-p", "7000", "--no-auth-warning", "-a", password, "PING")
		}, dst.Seeds(1))
	}
}

func TestPlannedStop(t *testing.T) {
	psql := sibling(t, "postgres", "psql")
	dst.Run(t, func(w *dst.World) {
		db, pool := simpostgres.Start(w, "db", simpostgres.Options{}), w.Host("pool")
		pool.Go(func() { _ = dst.Command(psql, db.URL(), "-v", "VERBOSITY=sqlstate", "-c", "SELECT pg_sleep(60)")() })
		time.Sleep(time.Second)
		db.Signal(syscall.SIGTERM) // waits for the client
		time.Sleep(time.Second)
		if out := pool.Output(); len(out) > 0 {
			w.Fatalf("after SIGTERM, the client got %v", out)
		}
		db.Stop()
		time.Sleep(time.Second)
		if out := pool.Output(); len(out) == 0 || !strings.Contains(out[0].Text, "57P01") {
			w.Fatalf("after Stop, the client got %v", out)
		}
	}, dst.Seeds(1))
}

func TestReplicaHasCaughtUp(t *testing.T) {
	if testing.Short() {
		t.Skip("boots several servers")
	}
	psql := sibling(t, "postgres", "psql")
	opts := simpostgres.Options{Settings: map[string]string{"wal_keep_size": "0", "synchronous_commit": "off", "wal_writer_delay": "10s"}}
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 2*time.Millisecond)})
		db := simpostgres.Start(w, "db", opts)
		const recycle = "CREATE TABLE IF NOT EXISTS t (n int); SELECT pg_switch_wal(); CHECKPOINT"
		expect(w, "INSERT 0 1", psql, db.URL(), "-c", recycle, "-c", recycle, "-c", "INSERT INTO t VALUES (1)")
		first := db.Replica("first")
		db.PowerLoss()
		first.Promote()
		expect(w, "INSERT 0 1", psql, first.URL(), "-c", "INSERT INTO t VALUES (2)")
		cascaded := first.Replica("second").Replica("cascaded")
		expect(w, "3", psql, cascaded.URL(), "-Atc", "SELECT sum(n) FROM t")

		expect(w, "INSERT 0 1", psql, first.URL(), "-c", "SET synchronous_commit = on", "-c", "INSERT INTO t VALUES (4)")
		time.Sleep(time.Second)
		expect(w, "7", psql, cascaded.URL(), "-Atc", "SELECT sum(n) FROM t")
		first.Crash()
		late := first.Replica("late")
		expect(w, "7", psql, late.URL(), "-Atc", "SELECT sum(n) FROM t")
		first.Restart()
		first.WaitReady()
		expect(w, "INSERT 0 1", psql, first.URL(), "-c", "SET synchronous_commit = on", "-c", "INSERT INTO t VALUES (8)")
		time.Sleep(10 * time.Second)
		expect(w, "15", psql, late.URL(), "-Atc", "SELECT sum(n) FROM t")
	}, dst.Seeds(1))
}

func TestRefusedOptions(t *testing.T) {
	sibling(t, "postgres", "")
	type names = map[string]string
	for _, c := range []struct {
		want string
		opts simpostgres.Options
	}{
		{"expected other roles than the superuser", simpostgres.Options{Roles: names{"postgres": "x"}}},
		{`owner of database "d", found "nobody"`, simpostgres.Options{Databases: names{"d": "nobody"}}},
		{"expected 1 to 63 bytes", simpostgres.Options{User: strings.Repeat("é", 32)}},
		{"expected one value of the setting port", simpostgres.Options{Settings: names{"port": "1", "PORT": "2"}}},
		{"expected the result of dst.Main", simpostgres.Options{Setup: func() error { return nil }}},
		{"expected KEY=value in SetupEnv", simpostgres.Options{Setup: dst.Command("psql"), SetupEnv: []string{"A"}}},
		{"2_b.go: expected SQL, found Go", simpostgres.Options{Migrations: directory("2_b.go", "")}},
		{`1_a.sql failed: 1_a.sql:4: ERROR:  column "b" does not exist`, simpostgres.Options{Migrations: directory("1_a.sql", "\n-- +goose Up\nSELECT 'éééé',\nb;\n")}},
	} {
		dst.Run(t, func(w *dst.World) { simpostgres.Start(w, "db", c.opts) }, dst.Seeds(1), dst.ExpectFailure(c.want))
	}
}
