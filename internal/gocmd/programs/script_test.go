package programs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/cmdtest"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"sources": func() {
		os.Exit(gocmd.Program("sources").Status(printSources(os.Args[1]), os.Stderr))
	}})
}

// The scripts check which sources a name selects. Those of cmd/dst also compile and run programs.
func TestScript(t *testing.T) {
	cmdtest.Run(t, map[string]func(*testscript.TestScript, bool, []string){"publish": publish})
}

// printSources prints a line for each package of a program outside the standard library: its
// import path and the contents of the file "label" in its directory.
func printSources(name string) error {
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	flags, err := gocmd.TestFlagsIn(os.Getenv("GOFLAGS"))
	if err != nil {
		return err
	}
	b, err := newBuilder(&gocmd.Invocation{Go: filepath.Join(os.Getenv("STDROOT"), "bin", "go"),
		Dir: dir, Env: os.Environ(), Flags: flags, ModCache: os.Getenv("GOMODCACHE")})
	if err != nil {
		return err
	}
	defer b.close()
	t, err := b.resolve(Call{Name: name, dir: dir})
	if err != nil {
		return err
	}
	list, err := b.load(t)
	for _, p := range list {
		if !p.Standard {
			label, _ := os.ReadFile(filepath.Join(p.Dir, "label")) // optional
			fmt.Printf("%s: %s\n", p.ImportPath, strings.TrimSpace(string(label)))
		}
	}
	return err
}
