package rows

import (
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/postgres"
)

// Postgres opens the databases of a PostgreSQL server as its superuser.
func Postgres(h *dst.Host, port uint16, user string) (list []*Database, err error) {
	connect := func(database string, f func(session) error) error {
		return postgres.Connect(h, server.Endpoint{Port: port}, user, database, func(s postgres.Session) error {
			// The role of a replica turns off triggers and foreign keys.
			if _, err := s.Query("SET session_replication_role = replica; SET lock_timeout = '20s'"); err != nil {
				return err
			}
			return f(pgSession{s})
		})
	}
	var names [][]string
	err = connect("postgres", func(s session) (err error) {
		names, err = query(s, "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY oid")
		return err
	})
	for i := 0; err == nil && i < len(names); i++ {
		var d *Database
		d, err = open(func(serve func(session) error) error { return connect(names[i][0], serve) })
		list = append(list, d)
	}
	return list, err
}

type pgSession struct{ postgres.Session }

func (pgSession) decode(row string) []dbwire.Cell      { return dbwire.PostgresRow([]byte(row)) }
func (pgSession) literal(_ column, text string) string { return postgres.Literal(text) }
func (pgSession) insertion() string                    { return "OVERRIDING SYSTEM VALUE VALUES" }

func (pgSession) from(t table) string {
	if t.partitioned {
		return t.quoted
	}
	return "ONLY " + t.quoted
}

// pgColumns lists the columns of the user's tables. Without a primary key, a unique index on columns
// that cannot be NULL serves as the key.
const pgColumns = `SELECT c.oid::regclass, c.relnamespace::regnamespace || '.' || quote_ident(c.relname), a.attname, a.attnum = ANY (k.indkey), c.relkind
FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
LEFT JOIN LATERAL (
	SELECT indkey FROM pg_index WHERE indrelid = c.oid AND indisunique AND indpred IS NULL AND indexprs IS NULL
	AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (indkey) AND (NOT attnotnull OR attgenerated <> ''))
	ORDER BY indisprimary DESC, indexrelid LIMIT 1) k ON true
WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.relpersistence <> 't' AND c.oid >= 16384
AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
ORDER BY c.oid, a.attnum`

func (s pgSession) tables() (list []table, err error) {
	rows, err := query(s, pgColumns)
	for _, r := range rows {
		t := table{name: r[0], quoted: r[1], partitioned: r[4] == "p"}
		list = addColumn(list, t, column{name: r[2], quoted: postgres.Identifier(r[2]), key: r[3] == "t"})
	}
	return list, err
}

func (pgSession) objects() string {
	return `SELECT 'database ' || datname FROM pg_database;
SELECT 'role ' || rolname FROM pg_roles;
SELECT 'schema ' || nspname FROM pg_namespace WHERE nspname !~ '^pg_';
SELECT 'function ' || proname FROM pg_proc WHERE oid >= 16384;
SELECT format('column %s.%s %s', c.oid::regclass, attname, atttypid::regtype)
FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE attrelid >= 16384 AND relpersistence <> 't' AND attnum > 0
AND relnamespace <> 'pg_toast'::regnamespace`
}

// Extensions are written in C, and a function that is not volatile cannot write.
func (pgSession) routines() string {
	return "SELECT lower(proname) FROM pg_proc p JOIN pg_language l ON l.oid = prolang " +
		"WHERE p.oid >= 16384 AND provolatile = 'v' AND lanname NOT IN ('c', 'internal')"
}

func (s pgSession) advance() error {
	return s.Rows("SELECT nextval(oid) FROM pg_class, generate_series(1, 7) WHERE relkind = 'S'", nil)
}
