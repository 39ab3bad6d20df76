package rows

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/server/mysql"
)

// MySQL opens all databases of a MySQL or MariaDB server as one.
func MySQL(h *dst.Host) (*Database, error) {
	d, err := open(func(serve func(session) error) error {
		return mysql.Connect(h, func(s *mysql.Session) error { return serve(mySession{s}) })
	})
	if err != nil {
		return nil, err
	}
	return d, d.do(func(s session) error {
		// Unlike foreign keys, triggers cannot be turned off.
		triggers, err := query(s, "SET foreign_key_checks = 0, sql_mode = 'NO_BACKSLASH_ESCAPES,NO_AUTO_VALUE_ON_ZERO', time_zone = '+00:00', "+
			"lock_wait_timeout = 20, wait_timeout = 604800; SELECT 1 FROM information_schema.triggers WHERE trigger_schema"+myOwn)
		d.verify = len(triggers) > 0
		return err
	})
}

// myOwn is a condition on the name of a database.
const myOwn = " NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')"

type mySession struct{ *mysql.Session }

func (mySession) decode(row string) []dbwire.Cell { return dbwire.MySQLRow([]byte(row)) }
func (mySession) from(t table) string             { return t.quoted }
func (mySession) insertion() string               { return "VALUES" }

func (mySession) literal(c column, text string) string {
	if c.binary {
		return fmt.Sprintf("x'%x'", text)
	}
	return mysql.Literal(text)
}

// myBinary lists the types whose values the server sends as bytes.
const myBinary = "binary|blob|^bit$|geom|point|linestring|polygon|vector"

func (s mySession) tables() (list []table, err error) {
	views, err := query(s, "SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema"+myOwn+" AND table_type IN ('VIEW', 'SEQUENCE')")
	if err != nil {
		return nil, err
	}
	skipped := map[[2]string]bool{}
	for _, r := range views {
		skipped[[2]string(r)] = true
	}
	rows, err := query(s, "SELECT table_schema, table_name, column_name, column_key, data_type REGEXP '"+myBinary+"' FROM information_schema.columns "+
		"WHERE table_schema"+myOwn+" AND extra NOT REGEXP '(VIRTUAL|STORED) GENERATED' ORDER BY 1, 2, ordinal_position")
	for _, r := range rows {
		if !skipped[[2]string(r)] {
			t := table{name: r[1], quoted: mysql.Identifier(r[0]) + "." + mysql.Identifier(r[1])}
			list = addColumn(list, t, column{name: r[2], quoted: mysql.Identifier(r[2]), key: r[3] == "PRI", binary: r[4] == "1"})
		}
	}
	return list, err
}

func (mySession) objects() string {
	return "SELECT concat('database ', schema_name) FROM information_schema.schemata;" +
		"SELECT concat('user ', user) FROM mysql.user;" +
		"SELECT concat('column ', table_name, '.', column_name, ' ', column_type) FROM information_schema.columns WHERE table_schema" + myOwn + ";" +
		"SELECT concat('index ', table_name, '.', index_name) FROM information_schema.statistics WHERE table_schema" + myOwn
}

func (mySession) routines() string {
	return "SELECT lower(routine_name) FROM information_schema.routines WHERE routine_schema" + myOwn
}

func (s mySession) advance() error {
	rows, err := query(s, "SELECT table_schema, table_name, auto_increment + 7 FROM information_schema.tables WHERE table_schema"+myOwn+" AND auto_increment > 0")
	var sql strings.Builder
	for _, r := range rows {
		fmt.Fprintf(&sql, "ALTER TABLE %s.%s AUTO_INCREMENT = %s;", mysql.Identifier(r[0]), mysql.Identifier(r[1]), r[2])
	}
	if sql.Len() == 0 {
		return err
	}
	return s.Rows(sql.String(), nil)
}
