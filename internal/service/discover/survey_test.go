package discover

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/gocmd/programs"
)

// project writes a module, and returns its package and survey.
func project(t *testing.T, files map[string]string) (programs.Location, *Survey) {
	dir, tree := t.TempDir(), fstest.MapFS{}
	for name, content := range files {
		tree[name] = &fstest.MapFile{Data: []byte(content)}
	}
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	p := programs.Location{Path: "m", Dir: dir, Module: "m", ModuleDir: dir}
	return p, NewSurvey(p, []programs.Sources{{Path: "m", Module: "m", Dir: dir, Files: []string{"main.go"}}})
}

func TestVariableNames(t *testing.T) {
	for _, c := range []struct{ source, readme, output, want string }{
		{source: `var _ = os.Getenv("APP_PG_DSN")`, want: "APP_PG_DSN"},
		{source: "type C struct { X string `env:\"DB_SOURCE,required\"` }", want: "DB_SOURCE"},
		{source: `func f() { v.SetEnvPrefix("shop"); v.GetString("database.url") }`, want: "SHOP_DATABASE_URL"},
		{source: `type C struct{ MySQL struct{ Host string } }; var _ = envconfig.Process("app", c)`, want: "APP_MYSQL_HOST"},
		{source: `type C struct{ Redis other.Config }; var _ = env.Provider("B_", ".")`, want: "B_REDIS_ADDR"},
		{readme: "Set `X_DB_URI`.", want: "X_DB_URI"},
		{output: "flag --database-url is required", want: "DATABASE_URL"},
	} {
		_, s := project(t, map[string]string{"main.go": "package main\n" + c.source, "README.md": c.readme})
		if got := s.names([]string{c.output}, isAddress); !slices.Contains(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestFileNameIsNoVariable(t *testing.T) {
	_, s := project(t, map[string]string{"main.go": `package main; var _, _ = "shop.yaml", "jwt.secret"`})
	o := &Observation{Output: []string{"cannot read shop.yaml, so jwt.secret is required"}}
	if got := slices.Concat(s.Complaints(o)...); !slices.Equal(got, []string{"JWT_SECRET"}) {
		t.Errorf("got %q, want only JWT_SECRET", got)
	}
}

func TestValues(t *testing.T) {
	mysql := customary.Address{Kind: customary.MySQL, Host: "db", Port: 3306, User: "root", Database: "test"}
	redis := customary.Address{Kind: customary.Redis, Host: "cache", Port: 6379}
	for _, c := range []struct {
		name    string
		address customary.Address
		style   style
		want    string
	}{
		{"DATABASE_URL", mysql, asNamed, "root@tcp(db:3306)/test?parseTime=true&multiStatements=true"},
		{"DATABASE_URL", mysql, otherSyntax, "mysql://root@db:3306/test"},
		{"DATABASE_URL", mysql, noParameters, "root@tcp(db:3306)/test"},
		{"DB_DRIVER", mysql, asNamed, "mysql"},
		{"DB_SSL_MODE", mysql, asNamed, "disable"},
		{"REDIS_URL", redis, otherSyntax, "cache:6379"},
		{"REDIS_HOST", redis, noParameters, "cache:6379"},
		{"REDIS_ADDR", redis, withScheme, "redis://cache:6379"},
		{"DATABASE_URL", redis, asNamed, ""},
		{"POSTGRES_URL", mysql, asNamed, ""},
		{"DB_REPLICA_HOST", mysql, asNamed, ""},
		{"CONTENT_TYPE", mysql, asNamed, ""},
	} {
		if got := valueFor(c.name, c.address, c.style); got != c.want {
			t.Errorf("%s for %s in style %d: got %q, want %q", c.name, c.address.Kind, c.style, got, c.want)
		}
	}
}

func TestPaths(t *testing.T) {
	const routes = `package main
func f() {
	users := r.Group("/api").Group("/users")
	users.GET("/:id", h)
	users.POST("/new", h)
	mux.HandleFunc("GET /orders/{id}/lines", h)
	mux.HandleFunc("DELETE /all", h)
	os.ReadFile("/etc/app")
}`
	_, s := project(t, map[string]string{"main.go": routes})
	if gets, posts := s.paths(); gets != nil || posts != nil {
		t.Errorf("a program without a database gets the requests %q and %q", gets, posts)
	}
	_, s = project(t, map[string]string{"main.go": routes + "\nconst addr = `db:5432`"})
	gets, posts := s.paths()
	if !slices.Contains(posts, "/api/users/new") || slices.Contains(gets, "/new") {
		t.Errorf("got %q for GET and %q for POST", gets, posts)
	}
	for path, want := range map[string]bool{"/api/users": true, "/api/users/1": true, "/orders/1/lines": true, "/all": false, "/etc/app": false} {
		if slices.Contains(gets, path) != want {
			t.Errorf("got %q; want %s among them: %t", gets, path, want)
		}
	}
}

func TestFindSchemas(t *testing.T) {
	const table = "create table t ();"
	p, _ := project(t, map[string]string{
		"schema.sql": table, "queries.sql": "select 1", "db/migrations/1_a.sql": table, "store/postgres/tables.sql": table,
		"store/mysql/1_a.sql": table, "store/sqlite/1_a.sql": table, "vendor/x/1_a.sql": table, "testdata/old.sql": table,
		"cmd/migrate/main.go": "package main", "a/migrations/embed.go": "package migrations",
	})
	tool, got := FindSchemas(p, customary.Postgres)
	for i := range got {
		got[i] = filepath.ToSlash(got[i][len(p.Dir)+1:])
	}
	if want := []string{"store/postgres/tables.sql", "db/migrations", "schema.sql", "testdata/old.sql"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if tool == nil || tool.Path != "m/cmd/migrate" {
		t.Errorf("got the tool %+v, want m/cmd/migrate", tool)
	}
}

func TestNamedVariable(t *testing.T) {
	_, s := project(t, map[string]string{"main.go": `package main
var _ = []string{"SHOP_", "v2.1.0", "schema.sql", "api.example.com", "user_roles", "dry-run", "NEEDS_UPGRADE", "SHOP_KEY"}
var _ = os.Getenv("JWT_SECRET")`})
	for line, want := range map[string]string{
		"the tables lack the steps [v2.1.0]":  "",
		"missing file schema.sql":             "",
		"error: cannot reach api.example.com": "",
		"the table user_roles is required":    "",
		"you must pass -dry-run":              "",
		"fatal: the state is NEEDS_UPGRADE":   "",
		"error: ER_NO_SUCH_TABLE":             "",
		"v2.1.0: SHOP_KEY is not set":         "SHOP_KEY",
		"bad SHOP_KEY":                        "SHOP_KEY",
		"OTHER_KEY is required":               "OTHER_KEY",
		"jwt.secret is too short":             "JWT_SECRET",
	} {
		if got := s.NamedVariable(&Observation{Output: []string{line}}); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
