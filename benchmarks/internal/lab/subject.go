package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
)

const (
	dstModule = "github.com/dstkit/dst"
	driverDir = "examples/internal/finding"

	// RecallDir holds the cases of the recall benchmark.
	RecallDir = "benchmarks/recall/testdata"
)

// A Subject is a simulation test in the current directory's repository. Its sources can be built
// with any checkout of dst.
type Subject struct {
	Dir     string         `json:"dir"`     // of a module, or of a package tree of dst's own module
	Package string         `json:"package"` // relative to Dir
	Test    string         `json:"test"`
	Failure *regexp.Regexp `json:"failure"` // matches the failure that the test is meant to find

	// A recall case selects one of two versions of a module.
	Module string `json:"module"`
	Buggy  string `json:"buggy"`
	Fixed  string `json:"fixed"`
}

// RecallSubject returns the test of a network or crash case of the recall benchmark.
func RecallSubject(name string) (Subject, error) {
	s := Subject{Dir: path.Join(RecallDir, name)}
	data, err := os.ReadFile(filepath.Join(s.Dir, "case.json"))
	if err != nil {
		return s, fmt.Errorf("%w; run from the repository root", err)
	}
	return s, json.Unmarshal(data, &s)
}

// Shows reports whether a run has the subject's failure.
func (s Subject) Shows(run report.Seed) bool {
	return len(run.Failures) > 0 && s.Failure.MatchString(run.Failures[0].Message)
}

// A Copy is a scratch module with the sources of a subject.
type Copy struct {
	Subject
	Root   string
	Output string // the directory for the binary and for what it writes

	BuildFlags []string // further flags of dst test -c
	RunFlags   []string // further flags of the binary

	w    *Workspace
	lane string // distinguishes the files of processes that run at once
}

// Copy makes a fresh copy of a subject. The findings' drivers are copied too, into the directory
// "finding", so that only dst itself comes from the workspace's checkout.
func (w *Workspace) Copy(s Subject, name string) (*Copy, error) {
	root, err := w.CopySource(s.Dir, name)
	if err != nil {
		return nil, err
	}
	c := &Copy{Subject: s, Root: root, w: w, Output: filepath.Join(w.Dir, "output", name)}
	module := path.Join(dstModule, s.Dir)
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil {
		module = "subject"
		mod := "module subject\n\ngo 1.26.0\n\nrequire " + dstModule + " v0.0.0\n"
		if err := os.WriteFile(filepath.Join(root, "go.mod"), []byte(mod), 0o666); err != nil {
			return nil, err
		}
	}
	if strings.HasPrefix(s.Dir, "examples/findings/") {
		if err := os.CopyFS(filepath.Join(root, "finding"), os.DirFS(driverDir)); err != nil {
			return nil, err
		}
	}
	imports := strings.NewReplacer(`"`+path.Join(dstModule, driverDir), `"`+module+"/finding", `"`+path.Join(dstModule, s.Dir), `"`+module)
	return c, errors.Join(os.MkdirAll(c.Output, 0o777), c.Rewrite(func(_, source string) (string, error) {
		return imports.Replace(source), nil
	}))
}

// Rewrite passes each Go file through edit, with its path relative to the root.
func (c *Copy) Rewrite(edit func(file, source string) (string, error)) error {
	root := os.DirFS(c.Root)
	return fs.WalkDir(root, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".go" {
			return err
		}
		data, err := fs.ReadFile(root, file)
		if err != nil {
			return err
		}
		source, err := edit(file, string(data))
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(c.Root, file), []byte(source), 0o666)
	})
}

// Fork replaces a dependency with a writable copy of the given version, and returns its directory.
func (c *Copy) Fork(ctx context.Context, module, version string) (string, error) {
	var cached struct{ Dir string }
	pinned := module + "@" + version
	if err := goJSON(ctx, c.w.Dir, &cached, "mod", "download", "-json", pinned); err != nil {
		return "", err
	}
	dir, err := c.w.CopySource(cached.Dir, path.Join("forks", pinned))
	if err != nil {
		return "", err
	}
	_, err = Execute(ctx, c.Root, "go", "mod", "edit", "-replace="+module+"="+dir)
	return dir, err
}

// SavedDir returns the directory in which the test saves its failures.
func (c *Copy) SavedDir() string { return filepath.Join(c.Root, c.Package, "testdata", "dst") }

// Binary returns the file that Build writes and Run executes.
func (c *Copy) Binary() string { return filepath.Join(c.Output, "subject.test") }

// Build builds the test, with the fixed or the buggy version of a recall case's module.
func (c *Copy) Build(ctx context.Context, fixed bool) error {
	tags, version := "buggy", c.Buggy
	if fixed {
		tags, version = "fixed", c.Fixed
	}
	edits := []string{"-replace=" + dstModule + "=" + c.w.Checkout}
	if c.Module != "" {
		edits = append(edits, "-replace="+c.Module+"="+c.Module+"@"+version)
	}
	if err := (Tests{Packages: []string{c.Package}, Tags: "dst," + tags}).Resolve(ctx, c.Root, edits...); err != nil {
		return err
	}
	build := []string{"CGO_ENABLED=0", c.w.Dst, "test", "-c", "-vet=off", "-tags=" + tags, "-o", c.Binary()}
	_, err := Execute(ctx, c.Root, "env", slices.Concat(build, c.BuildFlags, []string{c.Package})...)
	return err
}

// Run runs the test without workers, with the given variables. It returns the runs that finished
// and their CPU time.
func (c *Copy) Run(ctx context.Context, budget time.Duration, env ...string) (runs []report.Seed, cpu time.Duration, err error) {
	tmp := filepath.Join(c.Output, "tmp"+c.lane)
	stream := filepath.Join(tmp, "results.json")
	if err := errors.Join(os.RemoveAll(tmp), os.Mkdir(tmp, 0o777)); err != nil {
		return nil, 0, err
	}
	j := Job{
		Dir: filepath.Join(c.Root, c.Package), Budget: budget, Output: filepath.Join(c.Output, "test"+c.lane),
		Args: append([]string{c.Binary(), "-test.run=" + rerun.RunPattern(c.Test)}, c.RunFlags...),
		Env:  append([]string{"DST_JSON=" + stream, "DST_WORKERS=0", "TMPDIR=" + tmp}, env...),
	}
	_, cpu, err = j.Run(ctx)
	if err != nil {
		return nil, 0, err
	}
	runs, err = ReadSeeds(stream)
	return runs, cpu, err
}

// ErrNoSeed is the error of a sweep in which no seed has finished.
var ErrNoSeed = errors.New("no seed finished")

// Sweep is like Run, for a range of seeds. It runs no saved failures, and diagnoses no failure.
func (c *Copy) Sweep(ctx context.Context, budget time.Duration, first, last uint64, env ...string) ([]report.Seed, time.Duration, error) {
	if err := os.RemoveAll(c.SavedDir()); err != nil {
		return nil, 0, err
	}
	seeds := fmt.Sprintf("DST_SEEDS=%d-%d", first, last)
	runs, cpu, err := c.Run(ctx, budget, append([]string{seeds, "DST_SHRINK=0"}, env...)...)
	if err == nil && len(runs) == 0 {
		err = fmt.Errorf("%s: %w; see %s", seeds, ErrNoSeed, c.Output)
	}
	return runs, cpu, err
}
