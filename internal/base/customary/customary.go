// Package customary knows where programs and their tests expect a database server: its ports, socket
// files, host names and environment variables. Both dst hunt and dst init use it.
package customary

import "slices"

// A Server is a kind of server, by its protocol.
type Server string

// The known servers.
const (
	Postgres Server = "postgres"
	MySQL    Server = "mysql" // or MariaDB
	Redis    Server = "redis" // or Valkey
)

// Servers lists the known servers.
var Servers = []Server{Postgres, MySQL, Redis}

type facts struct {
	title          string
	port           uint16
	user, database string
	names          []string // of the product, as in URL schemes and host names
	sockets        []string
	programs       []string
	clients        []string
}

var table = map[Server]facts{
	Postgres: {"PostgreSQL", 5432, "postgres", "postgres", []string{"postgres", "postgresql"},
		[]string{"/run/postgresql/.s.PGSQL.5432", "/var/run/postgresql/.s.PGSQL.5432", "/tmp/.s.PGSQL.5432"},
		[]string{"postgres"},
		[]string{"psql", "createdb", "dropdb", "createuser", "dropuser", "pg_isready", "pg_dump", "pg_restore"}},
	MySQL: {"MySQL", 3306, "root", "test", []string{"mysql", "mariadb"},
		[]string{"/run/mysqld/mysqld.sock", "/var/run/mysqld/mysqld.sock", "/var/lib/mysql/mysql.sock", "/tmp/mysql.sock"},
		[]string{"mysqld", "mariadbd"},
		[]string{"mysql", "mysqladmin", "mysqldump", "mariadb", "mariadb-admin", "mariadb-dump"}},
	Redis: {"Redis", 6379, "", "", []string{"redis", "valkey"},
		[]string{"/run/redis/redis-server.sock", "/var/run/redis/redis-server.sock", "/run/redis/redis.sock", "/var/run/redis/redis.sock", "/tmp/redis.sock"},
		[]string{"redis-server", "valkey-server"},
		[]string{"redis-cli", "valkey-cli"}},
}

// Title returns the product's name, for messages.
func (s Server) Title() string { return table[s].title }

// Port returns the server's usual TCP port.
func (s Server) Port() uint16 { return table[s].port }

// Superuser returns the account that a new SQL server has.
func (s Server) Superuser() string { return table[s].user }

// Database returns the database that a new SQL server has.
func (s Server) Database() string { return table[s].database }

// Names returns the names by which URL schemes and compose files call the server.
func (s Server) Names() []string { return table[s].names }

// Sockets returns the paths of the server's Unix domain socket in common installations.
func (s Server) Sockets() []string { return table[s].sockets }

// Programs returns the names of executables, any one of which is the server.
func (s Server) Programs() []string { return table[s].programs }

// Clients returns the names of the server's command-line clients.
func (s Server) Clients() []string { return table[s].clients }

// SQL reports whether the server has roles and named databases.
func (s Server) SQL() bool { return s == Postgres || s == MySQL }

// Named returns the server that has one of its [Server.Names], or "".
func Named(name string) Server {
	return find(func(s Server) bool { return slices.Contains(s.Names(), name) })
}

// AtPort returns the server that usually has a port, or "".
func AtPort(port uint16) Server { return find(func(s Server) bool { return s.Port() == port }) }

// AtSocket returns the server that usually has a socket file, or "".
func AtSocket(path string) Server {
	return find(func(s Server) bool { return slices.Contains(s.Sockets(), path) })
}

func find(match func(Server) bool) Server {
	if i := slices.IndexFunc(Servers, match); i >= 0 {
		return Servers[i]
	}
	return ""
}
