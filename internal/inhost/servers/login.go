//go:build dstsim

package servers

import (
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
	"github.com/dstkit/dst/internal/server/postgres"
)

const (
	mysqlRoot = "root"
	template  = "dst_template" // a copy of PostgreSQL's database with the schema
)

// screen returns what reads the login of a new connection, or nil. It holds a login until its role
// and database exist.
func (in *instance) screen() hook.Screen {
	switch in.Address.Server {
	case customary.Postgres:
		return func(data []byte, retry func()) hook.Passage {
			if asksForEncryption(data) {
				return hook.Pass
			}
			if l, ok := postgresLogin(data); ok && !in.admits(l, in.providePostgres, retry) {
				return hook.Hold
			}
			return hook.Open
		}
	case customary.MySQL:
		return func(data []byte, retry func()) hook.Passage {
			l, forget, ok := mysqlLogin(data)
			if ok && !in.admits(l, in.provideMySQL, retry) {
				return hook.Hold
			} else if ok && slices.Contains(in.provided, l.role) {
				forget()
			}
			return hook.Open
		}
	}
	return nil
}

// admits reports whether a login may go ahead. If not, provide is called with the names that are
// new, and then retry. A name is provided only once, so one that the test has dropped stays missing.
//
// It runs in kernel context. If provide fails, the server's own response tells the test what is wrong.
func (in *instance) admits(l login, provide func(missing login, owner string) error, retry func()) bool {
	if in.missing(l) == (login{}) {
		in.used = in.used || l.database == in.Database
		return true
	}
	in.await(func() {
		var missing login
		if server.Atomically(func() { missing = in.missing(l) }); missing == (login{}) {
			return
		}
		if err := provide(missing, l.role); err != nil {
			in.stage.World.Logf("cannot prepare %s for the role %q and the database %q: %v", in.Name, l.role, l.database, err)
		}
		server.Atomically(func() { in.roles, in.databases = append(in.roles, l.role), append(in.databases, l.database) })
	}, retry)
	return false
}

// missing returns the names of a login that may have to be created.
func (in *instance) missing(l login) login {
	if in.Strict.User && l.role != in.User || slices.Contains(in.roles, l.role) {
		l.role = ""
	}
	if in.Strict.Database || slices.Contains(in.databases, l.database) {
		l.database = ""
	}
	return l
}

func (in *instance) providePostgres(missing login, owner string) error {
	return postgres.Connect(in.host, in.Port, in.User, "postgres", func(s postgres.Session) (err error) {
		query := func(sql string) (value string) {
			if err == nil {
				value, err = s.Query(sql)
			}
			return value
		}
		if missing.role != "" && query("SELECT 1 FROM pg_roles WHERE rolname = "+postgres.Literal(missing.role)) == "" {
			query("CREATE ROLE " + postgres.Identifier(missing.role) + " SUPERUSER LOGIN")
		}
		if missing.database == "" || query("SELECT 1 FROM pg_database WHERE datname = "+postgres.Literal(missing.database)) != "" {
			return err
		}
		switch name, owner := postgres.Identifier(missing.database), postgres.Identifier(owner); {
		case in.hasSchema():
			query("CREATE DATABASE " + name + " OWNER " + owner + " TEMPLATE " + template)
		case in.giveUpDatabase(): // creating one costs more than the server's boot
			query("ALTER DATABASE " + postgres.Identifier(in.Database) + " RENAME TO " + name + "; ALTER DATABASE " + name + " OWNER TO " + owner)
		default:
			query("CREATE DATABASE " + name + " OWNER " + owner)
		}
		return err
	})
}

// giveUpDatabase reports whether the initial database is still unused. If so, it counts as missing
// from now on.
func (in *instance) giveUpDatabase() (unused bool) {
	server.Atomically(func() {
		if unused, in.used = !in.used && in.Database != "postgres", true; unused {
			in.databases = slices.DeleteFunc(in.databases, func(name string) bool { return name == in.Database })
		}
	})
	return unused
}

func (in *instance) provideMySQL(missing login, _ string) error {
	return mysql.Connect(in.host, func(s *mysql.Session) error {
		err := s.Exec("SET NAMES utf8mb4, sql_mode = 'NO_BACKSLASH_ESCAPES'")
		if err == nil && missing.database != "" {
			err = s.Exec("CREATE DATABASE IF NOT EXISTS " + mysql.Identifier(missing.database))
		}
		if err != nil || missing.role == "" {
			return err
		}
		account := mysql.Literal(missing.role) + "@'%'"
		if missing.role != in.User && missing.role != mysqlRoot {
			// An account that the test has created keeps its password and privileges.
			if err := s.Exec("SELECT 1 FROM mysql.user WHERE User = " + mysql.Literal(missing.role)); err != nil || s.Last != nil {
				return err
			}
			if err := s.Exec("CREATE USER " + account); err != nil {
				return err
			}
		}
		if missing.role != in.User || !in.Strict.Password {
			server.Atomically(func() { in.provided = append(in.provided, missing.role) })
		}
		if missing.role == mysqlRoot {
			return nil
		}
		return s.Exec("GRANT ALL ON *.* TO " + account + " WITH GRANT OPTION")
	})
}
