//go:build dst

package servers_test

import (
	"os"
	"testing"
	"testing/fstest"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
)

// missing are tests that need something that the machine lacks.
var missing = []struct {
	name, needs, want string
	body              func(*dst.World)
}{
	{"postgres", "", "apt-get install postgresql", func(w *dst.World) {
		simpostgres.Start(w, "db", simpostgres.Options{Bin: "/nonexistent"})
	}},
	{"valkey", "", "conda-forge valkey-server", func(w *dst.World) {
		simredis.Start(w, "db", simredis.Options{Program: "/nonexistent/valkey-server"})
	}},
	{"command", "postgres", `"no-such-program" is not in DST_PATH, PATH or the usual locations`, func(w *dst.World) {
		w.Host("a", dst.Command("no-such-program")).WaitTCP(1)
	}},
	{"migrations", "postgres", "expected a directory in Migrations, found none", func(w *dst.World) {
		simpostgres.Start(w, "db", simpostgres.Options{Migrations: os.DirFS("migrations")})
	}},
	{"sql", "postgres", "expected .sql files", func(w *dst.World) {
		simpostgres.Start(w, "db", simpostgres.Options{Migrations: fstest.MapFS{"sub/1.sql": {}}})
	}},
}

func init() {
	for _, c := range missing {
		child.Tests["missing "+c.name] = func(t *testing.T) { dst.Run(t, c.body, dst.Seeds(1)) }
		child.Tests["expected "+c.name] = func(t *testing.T) { dst.Run(t, c.body, dst.Seeds(1), dst.ExpectFailure(".")) }
	}
}

// What the machine lacks is neither a regression case nor the bug that a test expects.
func TestMissing(t *testing.T) {
	for _, c := range missing {
		t.Run(c.name, func(t *testing.T) {
			if c.needs != "" {
				sibling(t, c.needs, "")
			}
			dir := t.TempDir()
			child.RunIn(t, dir, "missing "+c.name, nil, "-dst.shrink=10s").Has(t, c.want)
			if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
				t.Errorf("got %v, %v, want no saved failure", files, err)
			}
			child.RunIn(t, dir, "expected "+c.name, nil).Has(t, c.want)
		})
	}
}
