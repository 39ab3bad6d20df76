package main

import (
	"os"
	"os/exec"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dstkit/dst/internal/gocmd/cmdtest"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"dstrewrite": main})
}

func TestScript(t *testing.T) {
	// The scripts test swapped code with the command dst.
	bin := t.TempDir()
	out, err := exec.Command("go", "build", "-o", bin, "../dst").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))

	cmdtest.Run(t, map[string]func(ts *testscript.TestScript, neg bool, args []string){"fetch": fetchCmd, "unchanged": unchangedCmd})
}
