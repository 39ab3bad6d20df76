package customary

import (
	"slices"
	"testing"
)

func TestParse(t *testing.T) {
	for value, want := range map[string]Address{
		"postgresql://a%40b:p%2Fw@db:5433/my%20db?sslmode=require": {Postgres, "db", 5433, "a@b", "p/w", "my db"},
		"postgres:///app": {Postgres, "", 5432, "", "", "app"},
		`host=::1 user=app password='a \'b' dbname = x`: {Postgres, "::1", 5432, "app", "a 'b", "x"},
		"app:p@ss:/w@tcp([::1]:3307)/shop?tls=false":    {MySQL, "::1", 3307, "app", "p@ss:/w", "shop"},
		"mysql://root@tcp(db)/":                         {MySQL, "db", 3306, "root", "", ""},
		"mariadb://root@db/shop":                        {MySQL, "db", 3306, "root", "", "shop"},
		"redis://:secret@cache/2":                       {Redis, "cache", 6379, "", "secret", "2"},
	} {
		if got, ok := Parse(value); !ok || got != want {
			t.Errorf("Parse(%q) = %+v, %t; want %+v", value, got, ok, want)
		}
	}
	for _, value := range []string{"", "redis", "redis:6379", "http://db:5432", "user=me", "postgres://db:0", "postgres://db:70000"} {
		if got, ok := Parse(value); ok {
			t.Errorf("Parse(%q) = %+v, want no address", value, got)
		}
	}
}

func TestValueIsParsed(t *testing.T) {
	for _, server := range Servers {
		want := Address{server, "::1", 7000, "clerk", "a@b:/?# c", "my/db"}
		for _, part := range []Part{URL, DSN} {
			if got, _ := Parse(want.Value(part)); got != want {
				t.Errorf("%q is parsed as %+v, want %+v", want.Value(part), got, want)
			}
		}
	}
}

func TestVariable(t *testing.T) {
	for _, c := range []struct {
		name   string
		server Server
		part   Part
	}{
		{"PGHOST", Postgres, Host},
		{"SHOP_TEST_POSTGRES_CONNECTION_STRING", Postgres, DSN},
		{"TEST_MYSQL", MySQL, DSN},
		{"REDIS_TEST_ADDR", Redis, HostPort},
		{"APP_DB_PORT", "", Port},
		{"DATABASE_URL", "", URL},
		{"APP_DATASTORE_URI", "", URL},
		{"DB_SOURCE", "", DSN},
		{"DBHOST", "", Host},
		{"DBUS_ADDRESS", "", 0},
		{"HOST", "", 0},
		{"API_URL", "", 0},
		{"REDIS_TIMEOUT", "", 0},
		{"SENTRY_DSN", "", 0},
		{"TEST", "", 0},
	} {
		if server, part := Variable(c.name); server != c.server || part != c.part {
			t.Errorf("Variable(%q) = %q, %d; want %q, %d", c.name, server, part, c.server, c.part)
		}
	}
}

func TestDriven(t *testing.T) {
	for path, want := range map[string]Server{
		"github.com/jackc/pgx/v5/pgxpool": Postgres,
		"github.com/go-sql-driver/mysql":  MySQL,
		"github.com/go-redis/redis/v8":    Redis,
		"github.com/go-redis/redismock":   "",
	} {
		if got := Driven(path); got != want {
			t.Errorf("Driven(%q) = %q, want %q", path, got, want)
		}
	}
}

func TestVariables(t *testing.T) {
	env := Variables([]Address{
		{Kind: Redis, Host: "localhost", Port: 6379},
		{MySQL, "localhost", 3306, "root", "", "a"},
		{Postgres, "localhost", 5433, "app", "x", "b"},
		{Kind: Redis, Host: "localhost", Port: 7000},
	})
	for _, want := range []string{
		"REDIS_ADDR=localhost:6379", "TEST_REDIS_URL=redis://localhost:6379", "TEST_DATABASE_URL=mysql://root@localhost:3306/a",
		"MYSQL_TEST_DSN=root@tcp(localhost:3306)/a?parseTime=true&multiStatements=true", "PGPORT=5433", "PGDATABASE=b", "POSTGRES_DB=b",
	} {
		if !slices.Contains(env, want) {
			t.Errorf("missing %s", want)
		}
	}
	if slices.Contains(env, "REDIS_PORT=7000") {
		t.Error("the second Redis has variables")
	}
}
