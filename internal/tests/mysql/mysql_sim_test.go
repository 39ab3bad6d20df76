//go:build dst

package mysql_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simmysql"
)

func TestChild(t *testing.T) { child.Main(t) }

// A client is the command-line client of the installed server.
type client string

// findClient skips the test if no server is installed. CI installs MariaDB.
func findClient(t *testing.T) client {
	t.Helper()
	if testing.Short() {
		t.Skip("creates a data directory")
	}
	server, err := installed.Find("mysqld", "mariadbd")
	if err == nil {
		server, err = filepath.EvalSymlinks(server)
	}
	if err == nil {
		err = stub.Check()
	}
	if err != nil {
		t.Skip(err)
	}
	name := "mysql"
	if filepath.Base(server) == "mariadbd" {
		name = "mariadb"
	}
	path, err := installed.Find(filepath.Join(server, "../../bin", name))
	if err != nil {
		t.Skip(err)
	}
	return client(path)
}

// command connects as root to the database test, unless args say otherwise.
func (c client) command(db *simmysql.Server, args ...string) func() error {
	// Reports cannot read the TLS of a native client.
	plain := []string{"--loose-skip-ssl"}
	if filepath.Base(string(c)) == "mysql" {
		plain = []string{"--ssl-mode=disabled", "--get-server-public-key"}
	}
	args = append(plain, args...)
	return dst.Command(string(c), append([]string{
		"--no-defaults", "--host=" + db.Name(), "--user=root", "--database=test", "--skip-column-names", "--raw", "--default-character-set=utf8mb4",
	}, args...)...)
}

// query returns the last line of output, with spaces between columns.
func (c client) query(w *dst.World, db *simmysql.Server, sql string, args ...string) string {
	h := w.Host("client")
	before := len(h.Output())
	h.Do(func() { _ = c.command(db, append(args, "--execute="+sql)...)() }) // it prints the error
	if lines := h.Output(); len(lines) > before {
		return strings.ReplaceAll(lines[len(lines)-1].Text, "\t", " ")
	}
	return ""
}

// expect checks the start of the last line of output.
func (c client) expect(w *dst.World, db *simmysql.Server, want, sql string, args ...string) {
	if got := c.query(w, db, sql, args...); !strings.HasPrefix(got, want) {
		w.Fatalf("%s on %s: got %q, want %q", sql, db.Name(), got, want)
	}
}

var counter = simmysql.Options{Schema: "CREATE TABLE counter (n INT); INSERT INTO counter VALUES (0)"}

func TestDefaults(t *testing.T) {
	c := findClient(t)
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", counter)
		if got, want := db.URL()+" "+db.DSN(), "mysql://root@db:3306/test root@tcp(db:3306)/test?tls=false"; got != want {
			w.Fatalf("got %q, want %q", got, want)
		}
		c.expect(w, db, "1 utf8mb4 50 28800 2026-01-01 09:00:00", `SELECT @@innodb_flush_log_at_trx_commit, @@character_set_database,
			@@innodb_lock_wait_timeout, @@wait_timeout, CONVERT_TZ('2026-01-01 00:00:00', 'UTC', 'Asia/Tokyo')`)

		// A planned stop does not wait for a client, and rolls its transaction back.
		w.Host("idle", func() error {
			_ = c.command(db, "--execute=BEGIN; UPDATE counter SET n = 1; DO SLEEP(3600); DO SLEEP(3600)")() // it is disconnected
			return nil
		})
		time.Sleep(time.Second)
		db.Stop()
		if out := fmt.Sprint(db.Output()); !strings.Contains(out, "Shutdown complete") {
			w.Fatalf("the server was killed: %s", out)
		}
		db.Restart()
		db.WaitReady()
		c.expect(w, db, "0", "SELECT n FROM counter")
	}, dst.Seeds(1))
}

func TestOptions(t *testing.T) {
	c := findClient(t)
	const database, user, password = "it's `mine`_é", `o'brien\`, `p'\ #"%`
	opts := simmysql.Options{
		Database: database, User: user, Password: password,
		Settings: map[string]string{
			"loose_port": "4000", "Max-Connections": "20", "sql_mode": "", "innodb_rollback_on_timeout": "", "skip-autocommit": "",
			"innodb-print-all-deadlocks": "True", "log_bin": "OFF", "init_connect": `SET @a = 'b\\#'`, "loose-unknown": "1", "default-time-zone": "'+02:00'",
		},
		Migrations: fstest.MapFS{
			"9_table.up.sql":    {Data: []byte("CREATE TABLE t (n INT); INSERT INTO t VALUES (1);")},
			"9_table.down.sql":  {Data: []byte("DROP TABLE t")},
			"10_routine.up.sql": {Data: []byte("CREATE PROCEDURE twice() BEGIN UPDATE t SET n = 2 * n; SELECT n FROM t; END; CALL twice();")},
		},
		Schema: "DELIMITER //\nCREATE TRIGGER more BEFORE UPDATE ON t FOR EACH ROW BEGIN SET NEW.n = NEW.n + 1; END//\nDELIMITER ;\nCALL twice();",
		Setup:  dst.Command(string(c), "--no-defaults", "--default-character-set=utf8mb4", "--user="+user, "--execute=UPDATE t SET n = 10 * n", database),
	}
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db.example.com", opts)
		as := func(password string) []string {
			return []string{"--port=4000", "--user=" + user, "--password=" + password, "--database=" + database}
		}
		c.expect(w, db, `51 20 [] 1 0 1 0 b\# +02:00`, `SELECT n, @@max_connections, CONCAT('[', @@sql_mode, ']'), @@innodb_rollback_on_timeout,
			@@autocommit, @@innodb_print_all_deadlocks, @@log_bin, @a, @@time_zone FROM t`, as(password)...)
		c.expect(w, db, "ERROR 1045", "SELECT 1", as("wrong")...)
	}, dst.Seeds(1))
}

func TestReplica(t *testing.T) {
	c := findClient(t)
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", counter)
		add := func(s *simmysql.Server, want string) {
			c.expect(w, s, want, "UPDATE counter SET n = n + 1; SELECT n FROM counter")
		}
		add(db, "1")
		first := db.Replica("first")
		add(db, "2")
		second := first.Replica("second")
		c.expect(w, first, "2", "SELECT n FROM counter")
		c.expect(w, second, "2", "SELECT n FROM counter")
		second.Stop()

		for _, s := range []*simmysql.Server{db, first} {
			s.PowerLoss()
			s.Restart()
			s.WaitReady()
		}
		add(first, "ERROR 1290")
		add(db, "3")
		time.Sleep(15 * time.Second)
		db.PowerLoss()
		first.Promote()
		first.Promote() // does nothing
		add(first, "4")
		first.PowerLoss()
		first.Restart()
		first.WaitReady()
		add(first, "5")
	}, dst.Seeds(1))
}

// A power loss undoes commits only if the server does not sync its log.
func TestPowerLoss(t *testing.T) {
	c := findClient(t)
	body := func(flush int) func(*dst.World) {
		return func(w *dst.World) {
			db := simmysql.Start(w, "db", counter)
			c.expect(w, db, "20", fmt.Sprintf("SET GLOBAL innodb_flush_log_at_trx_commit = %d; %s SELECT n FROM counter",
				flush, strings.Repeat("UPDATE counter SET n = n + 1;", 20)))
			db.PowerLoss()
			db.Restart()
			db.WaitReady()
			if n := c.query(w, db, "SELECT n FROM counter"); n != "20" {
				w.Fatalf("commits are lost: the counter is %s", n)
			}
		}
	}
	t.Run("synced", func(t *testing.T) { dst.Run(t, body(1), dst.Seeds(2)) })
	t.Run("unsynced", func(t *testing.T) { dst.Run(t, body(2), dst.ExpectFailure("commits are lost")) })
}

// After a failed write to its Aria log, MariaDB may hang in its shutdown, or never start again.
func TestServerSurvivesDiskErrors(t *testing.T) {
	c := findClient(t)
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", counter)
		w.Chaos(dst.Chaos{Kinds: dst.FailingDisks | dst.FullDisks | dst.Restarts, Until: 3 * time.Second}).Wait()
		db.WaitReady()
		c.expect(w, db, "0", "SELECT n FROM counter")
		for _, line := range db.Output() {
			if strings.Contains(line.Text, "aria_log") {
				w.Fatalf("a fault has reached the log: %s", line.Text)
			}
		}
	}, dst.Seeds(15))
}

var invalid = []struct {
	name, want string
	opts       simmysql.Options
}{
	{"missing", "apt-get install mariadb-server", simmysql.Options{Bin: "/nonexistent"}},
	{"name", `expected the name of a setting, such as "sync_binlog", found "a=b"`, simmysql.Options{Settings: map[string]string{"a=b": ""}}},
	{"repeated", `found "skip_ssl" and "ssl"`, simmysql.Options{Settings: map[string]string{"ssl": "on", "skip_ssl": ""}}},
	{"unknown", "unknown variable 'no-such=1'", simmysql.Options{Settings: map[string]string{"no_such": "1"}}},
	{"boolean", "boolean value 'yes please'", simmysql.Options{Settings: map[string]string{"local_infile": "yes please"}}},
	{"owner", `the owner of the database "a", found "nobody"`, simmysql.Options{Databases: map[string]string{"a": "nobody"}}},
	{"schema", "Schema failed: ERROR 1146 (42S02) at line 2", simmysql.Options{Schema: "DO 1;\nSELECT * FROM missing;\nDO 1"}},
	{"collation", "MariaDB 10 lacks the collations of MySQL 8", simmysql.Options{Schema: "CREATE TABLE t (s text) COLLATE utf8mb4_0900_xx_ci"}},
	{"migration", "1_a.sql failed: in the request that starts at line 2: ERROR 1146", simmysql.Options{
		Migrations: fstest.MapFS{"1_a.sql": {Data: []byte("-- +goose Up\nSELECT * FROM missing;\n")}},
	}},
}

func init() {
	for _, c := range invalid {
		child.Tests[c.name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { simmysql.Start(w, "db", c.opts) }, dst.Seeds(1))
		}
	}
	child.Tests["partial commit"] = func(t *testing.T) {
		c := findClient(t)
		dst.Run(t, func(w *dst.World) {
			db := simmysql.Start(w, "db", counter)
			w.Host("a", c.command(db)).Stdin("CREATE TABLE history (n INT);\nBEGIN;\nUPDATE counter SET n = 0;\nDO SLEEP(60);\nROLLBACK;\n")
			time.Sleep(time.Second)
			w.Host("b", c.command(db, "--force")).Stdin("BEGIN;\nINSERT INTO history VALUES (1);\nUPDATE counter SET n = 1;\nCOMMIT;\n")
			time.Sleep(time.Minute)
			c.expect(w, db, "1", "SELECT n FROM counter")
		}, dst.Seeds(1))
	}
}

func TestInvalidOptions(t *testing.T) {
	for _, c := range invalid {
		t.Run(c.name, func(t *testing.T) {
			if c.opts.Bin == "" {
				findClient(t)
			}
			child.RunIn(t, t.TempDir(), c.name, nil, "-dst.shrink=0", "-test.timeout=10m").Has(t, c.want)
		})
	}
}

func TestReportShowsStatements(t *testing.T) {
	findClient(t)
	child.RunIn(t, t.TempDir(), "partial commit", nil, "-dst.shrink=1s", "-test.timeout=10m").
		Has(t, `with "INSERT INTO history VALUES (1)" but without "UPDATE counter SET n = 1"`, "ERROR 1205 (HY000): Lock wait timeout")
}
