//go:build linux && (amd64 || arm64) && !dst

package schedules

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"
)

var goker = flag.Bool("goker", false, "count the bugs of the Go installation that 20 seeds find")

func TestGoker(t *testing.T) {
	if !*goker {
		t.Skip("run with -goker")
	}
	toolkit, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dst, bugs := filepath.Join(t.TempDir(), "dst"), t.TempDir()
	run(t, toolkit, "go", "build", "-o", dst, "./cmd/dst")
	if err := WriteGoBugs(bugs, strings.TrimSpace(run(t, toolkit, "go", "env", "GOROOT")), toolkit); err != nil {
		t.Fatal(err)
	}
	t.Log(run(t, bugs, dst, "test", "-mod=mod", "-vet=off", "-v", "-run=Recall", "."))
}
