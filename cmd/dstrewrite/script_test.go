package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dstkit/dst/internal/gocmd/cmdtest"
	"github.com/dstkit/dst/internal/seam"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"dstrewrite": main})
}

func TestScript(t *testing.T) {
	if testing.Short() {
		t.Skip("builds and runs swapped programs")
	}
	// The scripts test swapped code with the command dst.
	bin := t.TempDir()
	std, err := seam.Find("") // this test may run in a simulation build, with a GOROOT for that
	if err != nil {
		t.Fatal(err)
	}
	build := exec.Command(filepath.Join(std.GOROOT, "bin", "go"), "build", "-o", bin, "../dst")
	build.Env = append(os.Environ(), "GOROOT="+std.GOROOT, "GOFLAGS=")
	out, err := build.CombinedOutput() //dst:ignore escape tests of commands run commands
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))

	cmdtest.Run(t, map[string]func(ts *testscript.TestScript, neg bool, args []string){"fetch": fetchCmd, "unchanged": unchangedCmd})
}
