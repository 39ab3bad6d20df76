//go:build dstsim

package servers

import (
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
	"github.com/dstkit/dst/internal/server/postgres"
)

const template = "dst_template" // a copy of the database with the schema

// screen returns what reads the login of a new connection, or nil. It holds a login until its role
// and database exist.
func (in *instance) screen() route.Screen {
	switch in.Kind {
	case customary.Postgres:
		return func(data []byte, retry func()) route.Passage {
			if dbwire.RequestsEncryption(data) {
				return route.Pass
			}
			if l, ok := dbwire.PostgresLogin(data); ok && !in.admits(l, in.providePostgres, retry) {
				return route.Hold
			}
			return route.Open
		}
	case customary.MySQL:
		return func(data []byte, retry func()) route.Passage {
			l, forget, ok := dbwire.MySQLLogin(data)
			if ok && !in.admits(l, in.provideMySQL, retry) {
				return route.Hold
			} else if ok && slices.Contains(in.provided, l.User) {
				forget()
			}
			return route.Open
		}
	}
	return nil
}

// admits reports whether a login may go ahead. If not, provide is called with the names that are
// new, and then retry. A name is provided only once, so one that the test has dropped stays missing.
//
// It runs in kernel context. If provide fails, the server's own response tells the test what is wrong.
func (in *instance) admits(l dbwire.Login, provide func(missing dbwire.Login, owner string) error, retry func()) bool {
	if in.missing(l) == (dbwire.Login{}) {
		in.used = in.used || l.Database == in.Database
		return true
	}
	in.await(func() {
		var missing dbwire.Login
		if server.Atomically(func() { missing = in.missing(l) }); missing == (dbwire.Login{}) {
			return
		}
		if err := provide(missing, l.User); err != nil {
			in.stage.World.Logf("cannot prepare %s for the role %q and the database %q: %v", in.Host, l.User, l.Database, err)
		}
		server.Atomically(func() { in.roles, in.databases = append(in.roles, l.User), append(in.databases, l.Database) })
	}, retry)
	return false
}

// missing returns the names of a login that may have to be created.
func (in *instance) missing(l dbwire.Login) dbwire.Login {
	if in.Strict.User && l.User != in.User || slices.Contains(in.roles, l.User) {
		l.User = ""
	}
	if in.Strict.Database || slices.Contains(in.databases, l.Database) {
		l.Database = ""
	}
	return l
}

func (in *instance) providePostgres(missing dbwire.Login, owner string) error {
	return postgres.Connect(in.host, server.Endpoint{Port: in.Port}, in.User, "postgres", func(s postgres.Session) (err error) {
		query := func(sql string) (value string) {
			if err == nil {
				value, err = s.Query(sql)
			}
			return value
		}
		if missing.User != "" && query("SELECT 1 FROM pg_roles WHERE rolname = "+postgres.Literal(missing.User)) == "" {
			query("CREATE ROLE " + postgres.Identifier(missing.User) + " SUPERUSER LOGIN")
		}
		if missing.Database == "" || query("SELECT 1 FROM pg_database WHERE datname = "+postgres.Literal(missing.Database)) != "" {
			return err
		}
		if err == nil && in.HasSchema() {
			return s.CopyDatabase(template, missing.Database, owner)
		}
		switch name, owner := postgres.Identifier(missing.Database), postgres.Identifier(owner); {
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

func (in *instance) provideMySQL(missing dbwire.Login, _ string) error {
	return mysql.Connect(in.host, func(s *mysql.Session) error {
		err := s.Exec("SET NAMES utf8mb4, sql_mode = 'NO_BACKSLASH_ESCAPES'")
		if err == nil && missing.Database != "" {
			err = in.provideMySQLDatabase(s, missing.Database)
		}
		if err != nil || missing.User == "" {
			return err
		}
		account := mysql.Literal(missing.User) + "@'%'"
		if missing.User != in.User && missing.User != in.Kind.Superuser() {
			// An account that the test has created keeps its password and privileges.
			if err := s.Exec("SELECT 1 FROM mysql.user WHERE User = " + mysql.Literal(missing.User)); err != nil || s.Last != nil {
				return err
			}
			if err := s.Exec("CREATE USER " + account); err != nil {
				return err
			}
		}
		if missing.User != in.User || !in.Strict.Password {
			server.Atomically(func() { in.provided = append(in.provided, missing.User) })
		}
		if missing.User == in.Kind.Superuser() {
			return nil
		}
		return s.Exec("GRANT ALL ON *.* TO " + account + " WITH GRANT OPTION")
	})
}

// provideMySQLDatabase creates a database with the schema. One that the test has created stays as it is.
func (in *instance) provideMySQLDatabase(s *mysql.Session, name string) (err error) {
	if s.Exec("USE "+mysql.Identifier(name)) == nil {
		return nil
	} else if err := s.Exec("CREATE DATABASE " + mysql.Identifier(name)); err != nil || !in.HasSchema() {
		return err
	}
	var installation mysql.Installation
	if server.Atomically(func() { installation, err = mysql.Find(filepath.Dir(in.Program)) }); err != nil {
		return err
	}
	return installation.Restore(in.host, template, name)
}
