package hunt

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/service"
)

func TestWith(t *testing.T) {
	var w With
	for _, value := range []string{
		`redis,docker,postgres port=5433 port=5434 database="my db" setup='./cmd/migrate up "a b"' wal_level=logical`,
		"redis port=7000",
		`./cmd/api -listen :8080,:8081 ""`,
	} {
		if err := w.Set(value); err != nil {
			t.Fatal(err)
		}
	}
	server := func(kind customary.Server, host string, port uint16) service.Server {
		return service.Server{Address: customary.Address{Kind: kind, Host: host, Port: port}}
	}
	postgres := server(customary.Postgres, "postgres", 5433)
	postgres.Database, postgres.Settings = "my db", map[string]string{"wal_level": "logical"}
	postgres.Setup = &service.Program{Package: "./cmd/migrate", Args: []string{"up", "a b"}}
	want := wire.With{Docker: true, Services: []service.Program{{Package: "./cmd/api", Args: []string{"-listen", ":8080,:8081", ""}}}, Servers: []wire.Server{
		{Server: server(customary.Redis, "redis", 0)},
		{Server: postgres, Ports: []uint16{5434}, Strict: wire.Strictness{Database: true}},
		{Server: server(customary.Redis, "redis-7000", 7000)},
	}}
	if diff := cmp.Diff(want, w.With); diff != "" {
		t.Error(diff)
	}
}

func TestWithErrors(t *testing.T) {
	for value, want := range map[string]string{
		"":                       `found ""`,
		"postgres,":              `found ""`,
		"postgres, redis":        `found ""`,
		"postgres://localhost/x": "expected postgres, mysql",
		"redis,valkey":           "expected one server at port 6379",
		"redis schema=a.sql":     "only postgres and mysql",
		"mysql port=65536":       "from 1 to 65535",
		"mysql setup=migrate":    "expected a main package",
		"mysql user='a":          "expected a closing quote",
		"docker host=x":          "expected nothing after docker",
	} {
		if err := new(With).Set(value); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("-with %q: got %v, want %q", value, err, want)
		}
	}
}

func TestServersFollowVariables(t *testing.T) {
	var w With
	if err := w.Set("postgres,redis"); err != nil {
		t.Fatal(err)
	}
	env := []string{"A=postgres://app:x@pg.test:6432/shop", "PGPORT=5555", "CACHE_REDIS_ADDR=localhost:7000", "B=redis://:secret@localhost", "PORT=80", "C=mysql://localhost/x"}
	postgres, redis := &w.Servers[0], &w.Servers[1]
	w.adopt(postgres, env)
	w.adopt(redis, env)
	want := []wire.Server{
		{Server: service.Server{Address: customary.Address{Kind: customary.Postgres, Host: "postgres", Port: 6432, User: "app", Database: "shop"}}, Hosts: []string{"pg.test"}, Ports: []uint16{5432, 5555}},
		{Server: service.Server{Address: customary.Address{Kind: customary.Redis, Host: "redis", Port: 7000, Password: "secret"}}, Ports: []uint16{6379, 6379}, Strict: wire.Strictness{Password: true}},
	}
	if diff := cmp.Diff(want, w.Servers); diff != "" {
		t.Error(diff)
	}
}
