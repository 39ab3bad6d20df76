//go:build linux

// Survey runs dstvet over public modules, and prints the table of README.md: packages,
// findings by analyzer, seconds of the processors, and peak memory.
//
//	go run ./passes/internal/survey [-sample N] [-seed S] [module@version ...]
//
// With -sample it prints a random sample of the modules' findings as well, to be
// labelled: README.md has one. Modules are downloaded and copied to
// a temporary folder, and compiled before they are analysed.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

var modules = []string{
	"github.com/hashicorp/raft@v1.8.0",
	"github.com/hashicorp/memberlist@v0.7.0",
	"go.etcd.io/raft/v3@v3.7.0",
	"github.com/nats-io/nats-server/v2@v2.15.3",
	"google.golang.org/grpc@v1.85.0",
}

var analyzers = []string{"escape", "globalrand", "mapiter", "straygo", "wallclock"}

type finding struct{ module, posn, analyzer, message string }

func main() {
	log.SetFlags(0)
	log.SetPrefix("survey: ")
	n := flag.Int("sample", 0, "print a random sample of this many of the modules' findings")
	seed := flag.Uint64("seed", 1, "of the sample")
	flag.Parse()
	targets := flag.Args()
	if len(targets) == 0 {
		targets = modules
	}
	if err := run(targets, *n, *seed); err != nil {
		log.Fatal(err)
	}
}

//dst:ignore escape it runs other programs
func run(targets []string, sample int, seed uint64) error {
	// The same place each time, so that what is compiled for one survey serves the next.
	tmp := filepath.Join(os.TempDir(), "dstvet-survey")
	if err := os.Mkdir(tmp, 0o755); err != nil {
		return fmt.Errorf("another survey is running, or was killed: %w", err)
	}
	defer os.RemoveAll(tmp)
	tool := filepath.Join(tmp, "dstvet")
	if out, err := exec.Command("go", "build", "-o", tool, "github.com/dstkit/dst/cmd/dstvet").CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build dstvet: %w\n%s", err, out)
	}
	fmt.Printf("| | packages | %s | CPU seconds | again | peak MB |\n|---|%s\n", strings.Join(analyzers, " | "), strings.Repeat("---:|", len(analyzers)+4))
	var all []finding
	for _, m := range targets {
		dir, err := fetch(m, tmp)
		if err != nil {
			return err
		}
		found, err := survey(tool, m, dir)
		if err != nil {
			return err
		}
		all = append(all, found...)
	}
	slices.SortFunc(all, func(a, b finding) int {
		return cmp.Or(cmp.Compare(a.module, b.module), cmp.Compare(a.posn, b.posn), cmp.Compare(a.analyzer, b.analyzer))
	})
	rng := rand.New(rand.NewPCG(seed, 0))
	picked := rng.Perm(len(all))[:min(sample, len(all))]
	slices.Sort(picked)
	for _, i := range picked {
		f := all[i]
		fmt.Printf("%s\t%s\t%s\t%s\n", f.module, f.posn, f.analyzer, f.message)
	}
	return nil
}

// fetch copies a module of the module cache to where it may be a main module.
//
//dst:ignore escape it runs other programs
func fetch(module, tmp string) (string, error) {
	cmd := exec.Command("go", "mod", "download", "-json", module)
	cmd.Dir = tmp
	out, err := cmd.Output()
	var m struct{ Dir, Error string }
	if jerr := json.Unmarshal(out, &m); jerr != nil || m.Error != "" {
		return "", fmt.Errorf("cannot fetch %s: %s: %w", module, m.Error, errors.Join(err, jerr))
	}
	dir := filepath.Join(tmp, strings.NewReplacer("/", "_", "@", "_").Replace(module))
	err = filepath.WalkDir(m.Dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(m.Dir, path)
		if err != nil {
			return err
		}
		to := filepath.Join(dir, rel)
		if d.IsDir() {
			return os.MkdirAll(to, 0o755)
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(to, data, 0o644)
	})
	return dir, err
}

// survey analyses the packages of a module, and prints a row of the table.
//
//dst:ignore escape it runs other programs
func survey(tool, name, dir string) ([]finding, error) {
	list := exec.Command("go", "list", "./...")
	list.Dir = dir
	pkgs, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: go list: %w", name, err)
	}
	// Go vet with a small analyzer has compiled what dstvet needs. That it finds something is
	// no matter.
	compile := exec.Command("go", "vet", "-asmdecl", "./...")
	compile.Dir = dir
	if err := compile.Run(); err != nil && compile.ProcessState == nil {
		return nil, fmt.Errorf("%s: go vet: %w", name, err)
	}
	found, first, err := vet(tool, dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	_, again, err := vet(tool, dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	for i := range found {
		found[i].module = name
		found[i].posn = strings.TrimPrefix(found[i].posn, dir+"/")
	}
	fmt.Printf("| %s | %d", name, len(strings.Fields(string(pkgs))))
	for _, a := range analyzers {
		n := 0
		for _, f := range found {
			if f.analyzer == a {
				n++
			}
		}
		fmt.Printf(" | %d", n)
	}
	fmt.Printf(" | %.0f | %.1f | %d |\n", first.cpu.Seconds(), again.cpu.Seconds(), first.peak>>10)
	return found, nil
}

// A cost is what a command and all that it started have used.
type cost struct {
	cpu  time.Duration
	peak int64 // of the largest process, in KiB
}

// vet runs dstvet.
func vet(tool, dir string) ([]finding, cost, error) {
	cmd := exec.Command(tool, "-json", "./...")
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output() //dst:ignore escape it measures another program
	if err != nil {
		return nil, cost{}, fmt.Errorf("dstvet: %w", err)
	}
	var tree map[string]map[string][]struct{ Posn, Message string }
	if err := json.Unmarshal(out, &tree); err != nil {
		return nil, cost{}, fmt.Errorf("dstvet -json: %w", err)
	}
	var found []finding
	//dst:ignore mapiter the caller sorts, or counts
	for _, byName := range tree {
		for name, list := range byName {
			for _, d := range list {
				found = append(found, finding{"", d.Posn, name, d.Message})
			}
		}
	}
	c := cost{cpu: cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}
	if ru, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage); ok {
		c.peak = int64(ru.Maxrss)
	}
	return found, c, nil
}
