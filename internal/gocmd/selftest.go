package gocmd

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/seam"
)

//go:embed testdata/selftest
var selfTestFiles embed.FS

const (
	passedSelfTest = "self-test-passed" // marks a tree
	failedSelfTest = "self-test-failed" // marks a toolchain

	// selfTestLimit ends a run of the test binary, whose own timeout a broken runtime may not honor.
	selfTestLimit = 5 * time.Minute

	// selfTestVariables is the length of the large initializer, which a compiler may split.
	selfTestVariables = 3000
)

var errSelfTest = errors.New("the self-test fails")

// SelfTest checks that the simulation builds of a toolchain are deterministic, and that their
// processes are isolated. After a failure, the files that its report names remain.
func SelfTest(t *seam.Toolchain, stderr io.Writer) error {
	tree, err := makeTree(t, stderr)
	if err != nil {
		return err
	}
	return selfTest(t, tree, stderr)
}

func selfTest(t *seam.Toolchain, tree *seam.Tree, stderr io.Writer) error {
	root, err := cache.Dir()
	if err != nil {
		return err
	}
	passed, failed := tree.Mark(passedSelfTest), t.Mark(root, failedSelfTest)
	fmt.Fprintf(stderr, "dst: running the self-test with %s (a minute or two on two cores, if nothing is compiled yet)\n", t.Version)
	dir, err := os.MkdirTemp("", "dst-selftest-")
	if err != nil {
		return err
	}
	if err := writeSelfTest(dir); err != nil {
		return err
	}
	err = runSelfTest(t, tree, dir)
	if errors.Is(err, errSelfTest) {
		failed.Set()
		return errors.Join(err, passed.Clear())
	}
	if err != nil {
		return err
	}
	passed.Set()
	tree.FirstBuild(t.GOCACHE, false) // the next build need not announce the standard library
	return errors.Join(failed.Clear(), os.RemoveAll(dir))
}

// admit refuses a toolchain that has failed the self-test. A release after the supported ones has to
// pass it once.
func admit(t *seam.Toolchain, tree *seam.Tree, stderr io.Writer) error {
	if err := Refusal(t); err != nil {
		return err
	}
	if t.Newer() && !tree.Mark(passedSelfTest).IsSet() {
		return selfTest(t, tree, stderr)
	}
	return nil
}

// Refusal returns an error if the toolchain has failed its last self-test.
func Refusal(t *seam.Toolchain) error {
	root, err := cache.Dir()
	if err == nil && t.Mark(root, failedSelfTest).IsSet() {
		return fmt.Errorf("%s in %s has failed the self-test; use another Go, or repeat dst doctor -selftest", t.Version, t.GOROOT)
	}
	return nil
}

// writeSelfTest writes the module of the self-test into dir.
func writeSelfTest(dir string) error {
	source, err := Source()
	if err != nil {
		return err
	}
	files, err := fs.Sub(selfTestFiles, "testdata/selftest")
	if err != nil {
		return err
	}
	if err := os.CopyFS(dir, files); err != nil {
		return err
	}
	mod := fmt.Appendf(nil, "module selftest\n\ngo %s.0\n\nrequire %s v0.0.0\n\nreplace %[2]s => %[3]q\n", seam.Supported()[0], Module, source)
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "go.mod"), mod, 0o600),
		os.WriteFile(filepath.Join(dir, "state", "large.go"), largeInitializer(), 0o600),
	)
}

// largeInitializer returns a file of package state that alternates between variables that each
// process initializes and error values, which are initialized once.
func largeInitializer() []byte {
	var declarations, counters, errs strings.Builder
	for i := range selfTestVariables {
		fmt.Fprintf(&declarations, "var counter%d = newCounter()\n", i)
		fmt.Fprintf(&counters, "%d: counter%[1]d,\n", i)
		if i%10 == 0 {
			fmt.Fprintf(&declarations, "var Err%d = newError()\n", i)
			fmt.Fprintf(&errs, "Err%d,\n", i)
		}
	}
	const file = "package state\n\n%s\nvar counters = map[int]*int{\n%s}\n\nfunc Errors() []error {\nreturn []error{\n%s}\n}\n"
	return fmt.Appendf(nil, file, &declarations, &counters, &errs)
}

// runSelfTest builds the module in dir, and runs its tests twice. The second process has more threads
// and collects garbage constantly, and must repeat the traces that the first has saved.
func runSelfTest(t *seam.Toolchain, tree *seam.Tree, dir string) error {
	binary := filepath.Join(dir, "self.test")
	build, err := Simulated(context.Background(), t, tree, "test", "dst", "-vet=off", "-ldflags=-w", "-c", "-o", binary)
	if err != nil {
		return err
	}
	build.Dir = dir
	build.Env = append(build.Env, "GOARCH="+runtime.GOARCH)
	if _, err := Output(build); err != nil {
		return fmt.Errorf("the self-test does not build:\n%w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), selfTestLimit) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	for _, settings := range [][]string{{"GOMAXPROCS=1"}, {"GOMAXPROCS=4", "GOGC=1"}} {
		run := exec.CommandContext(ctx, binary, "-test.failfast", "-dst.check", "-dst.shrink=0", "-dst.workers=0", "-dst.trace=traces", "-values="+dir)
		run.Dir = dir
		run.Env = append(settings, "TMPDIR="+dir) // none of the user's settings applies
		run.WaitDelay = time.Second
		out, err := run.CombinedOutput() //dst:ignore escape a command, outside of worlds
		if run.ProcessState == nil {
			return fmt.Errorf("cannot start the self-test: %w; set TMPDIR to a directory that allows executables", err)
		}
		if err != nil {
			return fmt.Errorf("%w (%w):\n%s", errSelfTest, err, strings.TrimSpace(string(out)))
		}
	}
	return nil
}
