package service

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/kernel/installed"
)

// A Server is a database server on a host of its own. Most fields are options of simpostgres,
// simmysql or simredis, with the same defaults. Copies of a Server share their maps, so its methods
// return a changed copy.
type Server struct {
	customary.Address        // with the main account and database
	Program           string // its executable on the real machine: see [Server.Locate]
	Socket            string // its socket file, or ""
	Forwards          []Forward

	Roles, Databases map[string]string
	Settings         map[string]string

	Schema, Migrations string   // the absolute path of a real file and a real directory, or ""
	Setup              *Program // or nil
	GivenSchema        bool     // the user has chosen those, so no search replaces them
	Template           string   // the name of a copy of the database with the schema, or ""
}

// A Forward leads from the service's host to a server. It has the arguments of dst.Host.Forward.
type Forward struct{ From, To string }

// Locate sets Program to the path of the installed server, or to "" with an error that says how to
// install it. If Program is set, only that program will do.
func (s *Server) Locate() (err error) {
	programs := s.Kind.Programs()
	if s.Program != "" {
		programs = []string{s.Program}
	}
	s.Program, err = installed.Find(programs...)
	return err
}

// HasSchema reports whether the server starts with tables.
func (s Server) HasSchema() bool { return s.Schema != "" || s.Migrations != "" || s.Setup != nil }

// Usual returns the address that the server has with the default account and database.
func (s Server) Usual() customary.Address {
	return customary.Address{Kind: s.Kind, Host: s.Host, Port: s.Port, User: s.Kind.Superuser(), Database: s.Kind.Database()}
}

// Main returns the address of the server, with the defaults filled in.
func (s Server) Main() customary.Address {
	a := s.Address
	a.User, a.Database = cmp.Or(a.User, s.Kind.Superuser()), cmp.Or(a.Database, s.Kind.Database())
	return a
}

// WithSetting returns a server with a setting, unless it has another value for it.
func (s Server) WithSetting(name, value string) Server {
	s.Settings = with(s.Settings, name, value)
	return s
}

// WithSocket returns a server that also listens on a socket file.
func (s Server) WithSocket() Server {
	switch s.Kind {
	case customary.Postgres:
		s.Socket = fmt.Sprint("/tmp/.s.PGSQL.", s.Port)
		return s.WithSetting("unix_socket_directories", "/tmp")
	case customary.Redis:
		s.Socket = "/tmp/redis.sock"
		return s.WithSetting("unixsocket", s.Socket)
	}
	s.Socket = "/run/mysqld/mysqld.sock" // it always has this one
	return s
}

// WithLogin returns a server that accepts a login. The first one gets the main account. Without a
// password, PostgreSQL accepts any.
func (s Server) WithLogin(user, password, database string) Server {
	switch {
	case s.Kind == customary.Redis && user != "" && user != "default":
		return s.WithSetting("user", customary.RedisWord(user)+" on "+customary.RedisWord(">"+password)+" ~* &* +@all")
	case s.Kind == customary.Redis:
		return s.WithSetting("requirepass", customary.RedisWord(password))
	case s.User == "":
		s.User, s.Password, s.Database = user, password, cmp.Or(database, s.Kind.Database())
	}
	owner := ""
	if user != s.User {
		// The password may be unknown. Accounts of a development server tend to share one.
		owner, s.Roles = user, with(s.Roles, user, cmp.Or(password, s.Password))
	}
	if database != "" && database != s.Database && !slices.Contains(builtInDatabases[s.Kind], database) {
		s.Databases = with(s.Databases, database, owner)
	}
	return s
}

var builtInDatabases = map[customary.Server][]string{
	customary.Postgres: {"postgres", "template0", "template1"},
	customary.MySQL:    {"mysql", "information_schema", "performance_schema", "sys"},
}

// with returns a copy of m with one more entry, unless m has the key.
func with(m map[string]string, key, value string) map[string]string {
	copied := map[string]string{key: value}
	maps.Copy(copied, m)
	return copied
}
