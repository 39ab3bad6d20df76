//go:build dst

package servers_test

import (
	"cmp"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
	_ "github.com/dstkit/dst/testdata/guard" // for the hosts "untouched" and "setup"
)

func TestServersInitializeNothing(t *testing.T) {
	sibling(t, "redis-server", "")
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "cache", simredis.Options{}).Replica("untouched").Promote()
	}, dst.Seeds(1))
}

func writeFiles(t *testing.T, dir string, namesAndTexts ...string) string {
	t.Helper()
	if err := os.CopyFS(dir, directory(namesAndTexts...)); err != nil {
		t.Fatal(err)
	}
	return dir
}

func init() {
	child.Tests["setup"] = func(t *testing.T) {
		psql := sibling(t, "postgres", "psql")
		dst.Run(t, func(w *dst.World) {
			db := simpostgres.Start(w, "untouched", simpostgres.Options{
				Schema: "CREATE TABLE t (n int, id uuid DEFAULT gen_random_uuid())", Settings: map[string]string{"port": "6000"},
				Setup: dst.Main("./testdata/migrate", "sql/*.sql"), SetupEnv: []string{"DSN=${DATABASE_URL}"},
			})
			expect(w, os.Getenv("WANT"), psql, db.URL(), "-Atc", "SELECT sum(n) FROM t")
		}, dst.Seeds(1))
	}
}

func TestSetup(t *testing.T) {
	if testing.Short() {
		t.Skip("builds several data directories")
	}
	sibling(t, "postgres", "")
	run := func(dir, want string) string {
		t.Helper()
		out := child.RunIn(t, dir, "setup", []string{"WANT=" + want}, "-dst.v").Passes(t).Out
		return regexp.MustCompile(`fingerprint=\S+`).FindString(out)
	}
	module := func(path string) string {
		return writeFiles(t, filepath.Join(t.TempDir(), path), "go.mod", "", "sql/1.sql", "INSERT INTO t VALUES (1)", "a/b/doc.go", "")
	}
	root := module(".")
	first := run(root, "1")
	writeFiles(t, root, "sql/2.sql", "INSERT INTO t VALUES (2)")
	run(root, "3")
	if err := os.WriteFile(root+"/sql/2.sql", []byte("INSERT INTO t VALUES (3)"), 0o666); err != nil {
		t.Fatal(err)
	}
	run(root, "4")
	if again := run(module("elsewhere")+"/a/b", "1"); again != first || first == "" {
		t.Errorf("got %s in another checkout and package, want %s", again, first)
	}
}

func TestSetupCommand(t *testing.T) {
	if testing.Short() {
		t.Skip("boots a server many times")
	}
	psql := sibling(t, "postgres", "psql")
	root := writeFiles(t, t.TempDir(), "go.mod", "", "a/1.sql", "\\getenv hash HASH\nCREATE TABLE t AS SELECT :'hash' AS a;", "b/doc.go", "")
	t.Chdir(root + "/b")
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{
			User: "me", Password: "secret", Database: "app", Settings: map[string]string{"ssl": "on"},
			Setup: dst.Command(psql, "-v", "ON_ERROR_STOP=1", "-f", "../a/1.sql"), SetupEnv: []string{"HASH=$2a$PGUSERS$PGUSER@$PGHOST$"},
		})
		expect(w, "$2a$PGUSERSme@db$", psql, db.URL()+"&sslmode=require", "-Atc", "TABLE t")
	}, dst.Seeds(1))
}

// A program in the checkout finds its files by their absolute paths.
func TestSetupInCheckout(t *testing.T) {
	if testing.Short() {
		t.Skip("builds several data directories")
	}
	psql := sibling(t, "postgres", "psql")
	if !strings.HasPrefix(psql, "/usr/") {
		t.Skip("a script sees only the programs in /usr")
	}
	root := writeFiles(t, t.TempDir(), "go.mod", "", "1.sql", "CREATE TABLE t AS SELECT 1 AS n")
	if err := os.WriteFile(root+"/sh", []byte(child.ReadFile(t, "/bin/sh")), 0o777); err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)
	opts := simpostgres.Options{Setup: dst.Command("./sh", "-c", `for f in "$1"/*.sql; do "$0" -f "$f"; done`, psql, root)}
	check := func(want string) {
		dst.Run(t, func(w *dst.World) { expect(w, want, psql, simpostgres.Start(w, "db", opts).URL(), "-Atc", "TABLE t") }, dst.Seeds(1))
	}
	check("1")
	writeFiles(t, root, "2.sql", "UPDATE t SET n = 2")
	check("2")
}

func TestSetupFails(t *testing.T) {
	psql := sibling(t, "postgres", "psql")
	for want, program := range map[string]func() error{
		"Setup failed: exit status 1; last output: .*missing.sql: No such file": dst.Command(psql, "-f", "missing.sql"),
		"Setup has not finished after 5m0s; last output: starting":              dst.Main("./testdata/migrate"),
	} {
		dst.Run(t, func(w *dst.World) { simpostgres.Start(w, "db", simpostgres.Options{Setup: program}) }, dst.Seeds(1), dst.ExpectFailure(want))
	}
}

func init() {
	child.Tests["own build"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").CacheDir("/var/lib", "", func(_ *dst.World, h *dst.Host) {
				log.Print("building")
				h.Do(func() {})
			})
		}, dst.Seeds(1))
	}
}

// A build that initializes the test's packages is good only for the same binary.
func TestCacheDirFollowsTestBinary(t *testing.T) {
	env := []string{"XDG_CACHE_HOME=" + t.TempDir()}
	builds := func(binary string) bool {
		t.Helper()
		cmd := child.Command(t, "own build", env)
		cmd.Path = cmp.Or(binary, cmd.Path)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return strings.Contains(string(out), "building")
	}
	other := filepath.Join(t.TempDir(), "other.test")
	if err := os.WriteFile(other, []byte(child.ReadFile(t, "/proc/self/exe")+"x"), 0o777); err != nil {
		t.Fatal(err)
	}
	if cold, warm, changed := builds(""), builds(""), builds(other); !cold || warm || !changed {
		t.Errorf("built: cold %t, warm %t, with another binary %t", cold, warm, changed)
	}
}
