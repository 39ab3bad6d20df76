//go:build dst

package servers_test

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
	"github.com/dstkit/dst/internal/server/postgres"
	"github.com/dstkit/dst/internal/server/rows"
	"github.com/dstkit/dst/simmysql"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

// changesAndRestores saves a database, changes it, and checks the changes and their undoing.
func changesAndRestores(w *dst.World, d *rows.Database, change func() error, want ...string) {
	changes := func() (list []string) {
		all, err := d.Changes()
		if err != nil {
			w.Fatalf("%v", err)
		}
		for _, c := range all {
			list = append(list, fmt.Sprint(c.Op, " ", c.Table, " ", c.Key[0].Value))
		}
		slices.Sort(list)
		return list
	}
	if err := errors.Join(d.Save(), change()); err != nil {
		w.Fatalf("%v", err)
	}
	if got := changes(); !slices.Equal(got, want) {
		w.Failf("found the changes %q, want %q", got, want)
	}
	if err := errors.Join(d.Restore(), d.Advance()); err != nil {
		w.Fatalf("%v", err)
	}
	if got := changes(); got != nil {
		w.Failf("after Restore, found the changes %q", got)
	}
}

func TestPostgresRows(t *testing.T) {
	sibling(t, "postgres", "")
	const schema = `CREATE TYPE mood AS ENUM ('good'); CREATE SCHEMA "o'dd";
CREATE TABLE users (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text, twice int GENERATED ALWAYS AS (2 * id) STORED,
	data bytea, doc json, tags text[], m mood, f float8, at timestamptz, p point);
CREATE TABLE "o'dd"."Pets" (name text NOT NULL UNIQUE, owner int REFERENCES users ON DELETE CASCADE);
CREATE TABLE log (line text);
CREATE FUNCTION note() RETURNS trigger AS 'BEGIN INSERT INTO log VALUES (TG_OP); RETURN NULL; END' LANGUAGE plpgsql;
CREATE TRIGGER note AFTER INSERT OR DELETE ON users EXECUTE FUNCTION note();
INSERT INTO users VALUES (DEFAULT, $$a'); \ --$$, DEFAULT, '\x00ff', '{"a":  1}', '{"x,y",NULL}', 'good', 0.1, now(), '(1,2)');
INSERT INTO users (name) VALUES ('');
INSERT INTO "o'dd"."Pets" VALUES ('it''s', 1), ('rex', 2);`
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		list, err := rows.Postgres(db.Host, 5432, "postgres")
		if err != nil {
			w.Fatalf("%v", err)
		}
		run := func(sql string) error {
			return postgres.Connect(db.Host, server.Endpoint{Port: 5432}, "postgres", "postgres", func(s postgres.Session) error { return s.Rows(sql, nil) })
		}
		changesAndRestores(w, list[0], func() error {
			return run("DELETE FROM users WHERE id = 1; UPDATE users SET name = NULL; INSERT INTO users DEFAULT VALUES")
		}, `delete "o'dd"."Pets" it's`, "delete users 1", "insert log DELETE", "insert log INSERT", "insert users 3", "update users 2")

		err = errors.Join(run(fmt.Sprintf("INSERT INTO log SELECT 'x' FROM generate_series(1, %d)", rows.MaxRows)), list[0].Save())
		if err == nil || !strings.Contains(err.Error(), "expected at most 50000 rows") {
			w.Failf("with too many rows, found the error %v", err)
		}
	}, dst.Seeds(1))
}

func TestMySQLRows(t *testing.T) {
	if testing.Short() {
		t.Skip("initializes a MySQL server")
	}
	sibling(t, "mariadbd", "")
	const schema = `CREATE TABLE users (id int AUTO_INCREMENT PRIMARY KEY, name text, twice int AS (2 * n) STORED, n int,
	data blob, doc json, b bit(3), e enum('good'), f float, at timestamp(3) NULL ON UPDATE current_timestamp(3));
CREATE TABLE pets (id binary(2) PRIMARY KEY, owner int, FOREIGN KEY (owner) REFERENCES users (id) ON DELETE CASCADE);
CREATE TABLE log (line text);
CREATE VIEW names AS SELECT name FROM users;
CREATE TRIGGER note AFTER DELETE ON users FOR EACH ROW INSERT INTO log VALUES ('deleted');
INSERT INTO users VALUES (1, 'a''); \\ ü😀', DEFAULT, 1, x'00ff27', '{"a":  1}', 5, 'good', 0.1, now(3));
INSERT INTO users (name) VALUES ('');
INSERT INTO pets VALUES ('a\'', 1), (x'00ff', 2);`
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", simmysql.Options{Schema: schema})
		d, err := rows.MySQL(db.Host)
		if err != nil {
			w.Fatalf("%v", err)
		}
		changesAndRestores(w, d, func() error {
			return mysql.Connect(db.Host, func(s *mysql.Session) error {
				return s.Exec("USE test; DELETE FROM users WHERE id = 1; UPDATE users SET name = NULL; INSERT INTO users () VALUES ()")
			})
		}, "delete pets a'", "delete users 1", "insert log deleted", "insert users 3", "update users 2")
	}, dst.Seeds(1))
}

func TestRedisKeys(t *testing.T) {
	sibling(t, "redis-server", "")
	dst.Run(t, func(w *dst.World) {
		r := &rows.Redis{Host: simredis.Start(w, "cache", simredis.Options{Settings: map[string]string{"requirepass": `"a b"`}}).Host, Port: 6379, Password: `"a b"`}
		run := func(commands string) (response []byte) {
			err := server.Connect(r.Host, server.Endpoint{Port: r.Port}, func(conn io.ReadWriter) (err error) {
				_, _ = io.WriteString(conn, "AUTH \"a b\"\r\n"+commands+"\r\nQUIT\r\n")
				response, err = io.ReadAll(conn)
				return err
			})
			if err != nil {
				w.Fatalf("%v", err)
			}
			return response
		}
		run("SET n 1 EX 100\r\nSELECT 3\r\nRPUSH l a")
		err := r.Save()
		run("INCR n\r\nPERSIST n\r\nSET new 1\r\nSELECT 3\r\nDEL l")
		if err = errors.Join(err, r.Restore()); err != nil {
			w.Fatalf("%v", err)
		}
		got := strings.Fields(string(run("GET n\r\nTTL n\r\nEXISTS new\r\nSELECT 3\r\nLLEN l")))
		if want := strings.Fields("+OK $1 1 :100 :0 +OK :1 +OK"); !slices.Equal(got, want) {
			w.Failf("found %q, want %q", got, want)
		}
	}, dst.Seeds(1))
}
