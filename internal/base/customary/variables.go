package customary

import (
	"cmp"
	"slices"
	"strings"
)

// libpq lists the variables of PostgreSQL's own clients, which the Go drivers read too.
var libpq = []string{"PGHOST", "PGPORT", "PGUSER", "PGPASSWORD", "PGDATABASE"}

// stems lists the variables that suites commonly read. Each is also set with the word TEST before
// its first or its last word.
var stems = map[Server]string{
	Postgres: "POSTGRES_URL POSTGRES_URI POSTGRES_DSN POSTGRES_HOST POSTGRES_PORT POSTGRES_USER POSTGRES_PASSWORD POSTGRES_DB POSTGRESQL_URL PG_URL PG_DSN",
	MySQL:    "MYSQL_URL MYSQL_DSN MYSQL_ADDR MYSQL_HOST MYSQL_PORT MYSQL_USER MYSQL_PASSWORD MYSQL_DATABASE",
	Redis:    "REDIS_URL REDIS_URI REDIS_ADDR REDIS_ADDRESS REDIS_HOST REDIS_PORT VALKEY_URL VALKEY_ADDR",
	"":       "DATABASE_URL DATABASE_DSN DB_URL DB_DSN",
}

// Variables returns the customary variables for a list of servers, as NAME=value. Each describes
// the first server of its kind, and one such as DATABASE_URL describes the first SQL server.
func Variables(servers []Address) (env []string) {
	described := map[Server]bool{}
	describe := func(kind Server, a Address) {
		if described[kind] {
			return
		}
		described[kind] = true
		var names []string
		if kind == Postgres {
			names, env = slices.Clone(libpq), append(env, "PGSSLMODE=disable")
		}
		for name := range strings.FieldsSeq(stems[kind]) {
			names = append(names, name, "TEST_"+name, strings.Replace(name, "_", "_TEST_", 1))
		}
		for _, name := range names {
			_, part := Variable(name)
			env = append(env, name+"="+a.Value(part))
		}
	}
	for _, a := range servers {
		if describe(a.Kind, a); a.Kind.SQL() {
			describe("", a)
		}
	}
	return env
}

var (
	serverWords = map[string]Server{
		"PG": Postgres, "PGX": Postgres, "PGSQL": Postgres, "PSQL": Postgres, "POSTGRES": Postgres, "POSTGRESQL": Postgres,
		"MYSQL": MySQL, "MARIADB": MySQL, "REDIS": Redis, "VALKEY": Redis,
	}
	genericWords = []string{"DATABASE", "DATASTORE", "DATASOURCE", "DB", "SQL"}
	partWords    = map[string]Part{
		"URL": URL, "URI": URL, "DSN": DSN, "CONN": DSN, "CONNECTION": DSN, "CONNSTR": DSN, "CONNSTRING": DSN, "SOURCE": DSN,
		"ADDR": HostPort, "ADDRS": HostPort, "ADDRESS": HostPort, "ENDPOINT": HostPort, "SERVER": HostPort,
		"HOST": Host, "HOSTNAME": Host, "PORT": Port, "USER": User, "USERNAME": User,
		"PASS": Password, "PASSWORD": Password, "PWD": Password,
		"DB": Database, "DBNAME": Database, "DATABASE": Database, "NAME": Database,
	}
)

// Variable guesses from the words of a variable's name what it holds. The part is 0 if the name is
// not about a server's address. The server is "" if the name says only that it is a database.
func Variable(name string) (server Server, part Part) {
	if name = strings.ToUpper(name); slices.Contains(libpq, name) {
		name = "PG_" + name[2:]
	}
	words := slices.DeleteFunc(strings.Split(name, "_"), func(w string) bool { return w == "" || w == "TEST" || w == "TESTS" || w == "STRING" })
	if len(words) == 0 || slices.Contains(words, "SENTRY") || slices.Contains(words, "UPTRACE") { // their DSN is no database's
		return "", 0
	}
	if rest, ok := strings.CutPrefix(words[len(words)-1], "DB"); ok && partWords[rest] != 0 { // as in DBHOST
		words = append(words[:len(words)-1], "DB", rest)
	}
	for _, w := range words {
		server = cmp.Or(server, serverWords[w])
	}
	last, before := words[len(words)-1], words[:len(words)-1]
	switch generic := slices.ContainsFunc(before, func(w string) bool { return slices.Contains(genericWords, w) }); {
	case serverWords[last] != "":
		return server, DSN
	case server == "" && !generic && last != "DSN", partWords[last] == 0:
		return "", 0
	}
	return server, partWords[last]
}
