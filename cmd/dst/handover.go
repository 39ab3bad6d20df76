package main

import (
	"bytes"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/handover"
	"github.com/dstkit/dst/internal/launcher"
	"github.com/dstkit/dst/internal/rerun"
)

// An origin describes the go test that has built an ordinary binary with the tag dst.
type origin struct {
	binary   string
	dir      string   // where the go command ran
	flags    []string // those that affect the build
	packages []string // the binary's package, or its files
	called   []string // the command, up to the word test
	process  gocmd.Process
}

// takeOver continues for an ordinary test binary, given its path and arguments; see package handover.
func takeOver(args []string, stdout io.Writer) error {
	if len(args) == 0 {
		return gocmd.UsageError(handover.Verb + " is for test binaries; run go test -tags dst")
	}
	o, err := findOrigin(args[0])
	if err != nil {
		return err
	}
	container, err := launcher.Selected()
	if err != nil {
		return err
	}
	if handover.IsTemporary(o.binary) {
		go endWithParent()
	}
	user := o.process.Stderr()
	if slices.Contains(args, handover.JSONFlag) {
		user = &warnings{to: user}
	}
	if container != nil {
		return o.runInContainer(container, args[1:], stdout, user)
	}
	return runBinary(o, o.arguments(args[1:]), user)
}

// endWithParent interrupts this process once its parent has ended. Go test passes no signal on.
//
//dst:ignore wallclock a command, outside of worlds
func endWithParent() {
	for parent := os.Getppid(); os.Getppid() == parent; {
		time.Sleep(time.Second / 2)
	}
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Signal(syscall.SIGTERM) // a process may signal itself
	}
}

// arguments returns those of a go test that builds the same tests, and passes them some arguments.
func (o *origin) arguments(args []string) []string {
	return slices.Concat([]string{"-C", o.dir}, o.flags, o.packages, []string{"-args"}, args)
}

// runInContainer has the launcher's container build and run the tests.
func (o *origin) runInContainer(container *launcher.Settings, args []string, stdout, user io.Writer) error {
	o.dir = gocmd.Physical(o.dir) // as the launcher mounts it
	if err := os.Setenv(rerun.Called, strings.Join(o.called, "\n")); err != nil {
		return err
	}
	_, err := handover.Once(o.binary, firstBuild, func() (string, error) {
		_, err := container.Run(slices.Concat([]string{"build", "-C", o.dir}, o.flags, []string{gocmd.Module}), stdout, user)
		return "done", err
	})
	if err != nil {
		return err
	}
	args = withoutLog(args) // go test cannot see the container's files
	_, err = container.Run(append([]string{binaryVerb}, o.arguments(args)...), stdout, user)
	return err
}

// findOrigin finds out how a binary was built.
func findOrigin(binary string) (*origin, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return nil, err
	}
	pkg := strings.TrimSuffix(info.Path, ".test")
	o := &origin{binary: binary, packages: []string{pkg}, called: []string{"go"}}
	parent, err := gocmd.Ancestor()
	isTemporary := handover.IsTemporary(binary)
	underGoTest := err == nil && parent.Verb == "test"
	if underGoTest && (isTemporary || parent.Process.IsParent()) {
		o.follow(parent)
		return o, nil
	}
	if pkg == filesPackage {
		return nil, errors.New("cannot tell which files these tests were built from; name their package instead")
	}
	o.dir, err = os.Getwd()
	if err != nil {
		return nil, err
	}
	for _, s := range info.Settings {
		if slices.Contains(recordedFlags, s.Key) {
			o.flags = append(o.flags, s.Key+"="+s.Value)
		}
	}
	switch {
	case !isTemporary:
		return o, o.verify()
	case runtime.GOOS == "linux":
		return nil, errors.New("expected go test among the parent processes in /proc, found none; use dst test, or omit -exec")
	}
	return o, o.addUnrecorded(gocmd.ParentFlags())
}

// filesPackage is the import path of tests that were named by their files.
const filesPackage = "command-line-arguments"

// recordedFlags are the flags that a binary's build information has.
var recordedFlags = []string{"-asan", "-asmflags", "-cover", "-gcflags", "-ldflags", "-msan", "-race", "-tags", "-trimpath"}

// outputFlags are build flags that only affect what the go command prints or keeps.
var outputFlags = []string{"C", "debug-actiongraph", "debug-runtime-trace", "debug-trace", "json", "n", "v", "work", "x"}

// follow takes the build from the running go command.
func (o *origin) follow(parent *gocmd.Invocation) {
	o.dir, o.process = parent.Dir, parent.Process
	if o.packages[0] == filesPackage {
		o.packages = parent.Packages
	}
	for _, f := range parent.Flags {
		if f.Build && !slices.Contains(outputFlags, f.Name) || f.Name == "fuzz" {
			o.flags = append(o.flags, f.String())
		}
	}
	if parent.Covers() { // also by -coverprofile
		o.flags = append(o.flags, "-cover")
	}
	switch {
	case parent.Flags.Has("C"):
		o.called = append(o.called, "-C", parent.Flags.Value("C"))
	case parent.Getenv("PWD") != parent.Dir: // the go command drops -C when it switches toolchains
		o.called = append(o.called, "-C", parent.Dir)
	}
}

// addUnrecorded adds the flags that the build information lacks, on a system where the directory of
// the go command is unknown.
func (o *origin) addUnrecorded(flags gocmd.Flags) error {
	if refused := flags.Args("coverpkg", "modfile", "overlay", "pgo", "toolexec"); refused != nil {
		return fmt.Errorf("on %s, go test -tags dst cannot pass on %s; use dst test", runtime.GOOS, refused[0])
	}
	o.flags = append(o.flags, flags.Args("covermode", "fuzz", "mod")...)
	return nil
}

// verify checks that a binary of go test -c would be built again from today's source and the recorded
// flags. Otherwise the simulation would run other tests than the binary has.
func (o *origin) verify() error {
	dir, err := os.MkdirTemp("", "dst-verify-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover is harmless
	again := filepath.Join(dir, "again.test")
	args := slices.Concat([]string{"test", "-c", "-vet=off", "-o=" + again}, o.flags, o.packages)
	_, buildErr := gocmd.Output(exec.CommandContext(context.Background(), "go", args...)) //nolint:gosec // the user's own flags
	have, _ := os.ReadFile(o.binary)
	want, err := os.ReadFile(again) //nolint:gosec // dst's own file
	if err != nil || !bytes.Equal(have, want) {
		const advice = "expected a binary that matches the source in this directory, found one of other source, or built with a flag " +
			"such as -overlay or -coverpkg; run go test -tags dst without -c, or build it with dst test -c"
		return errors.Join(errors.New(advice), buildErr)
	}
	return nil
}
