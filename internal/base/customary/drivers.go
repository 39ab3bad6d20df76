package customary

import "strings"

// drivers lists the import paths of the Go clients, each of which includes the paths below it.
var drivers = map[Server]string{
	Postgres: "github.com/jackc/pgx github.com/jackc/pgconn github.com/lib/pq github.com/go-pg/pg github.com/uptrace/bun/driver/pgdriver",
	MySQL:    "github.com/go-sql-driver/mysql github.com/go-mysql-org/go-mysql github.com/ziutek/mymysql",
	Redis: "github.com/redis/go-redis github.com/go-redis/redis github.com/gomodule/redigo github.com/garyburd/redigo " +
		"github.com/redis/rueidis github.com/mediocregopher/radix github.com/valkey-io/valkey-go",
}

// Driven returns the server whose client a Go package belongs to, or "".
func Driven(importPath string) Server {
	return find(func(s Server) bool {
		for root := range strings.FieldsSeq(drivers[s]) {
			if strings.HasPrefix(importPath+"/", root+"/") {
				return true
			}
		}
		return false
	})
}
