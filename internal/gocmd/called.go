package gocmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/rerun"
)

// Command returns how this program would be called with other arguments.
func Command(args ...string) string { return rerun.Line(append(Called(), args...)) }

// rerunWords returns the parts of a command line that change what is tested, and that a rerun command
// needs too. The tests add -race, -tags and their package.
func (l Line) rerunWords() []string {
	words := l.Flags().Args("gcflags", "ldflags", "modfile", "overlay")
	if files := l.Packages(); len(files) > 0 && strings.HasSuffix(files[0], ".go") {
		words = append(words, files...)
	}
	return words
}

// testCommand returns how tests are run, for them to name when a seed fails.
func testCommand(flags []string) string {
	return Command(append([]string{"test"}, flags...)...)
}

// Called returns how this program was called, up to its arguments. If that was by go run
// or go tool, it runs from the build cache, and the go command is its parent.
func Called() []string {
	if outside := os.Getenv(rerun.Called); outside != "" {
		return strings.Split(outside, "\n")
	}
	words := parentArgs()
	n := len(words) - len(os.Args) + 1
	if n > 1 && filepath.Base(words[0]) == "go" && slices.Equal(words[n:], os.Args[1:]) {
		return words[:n]
	}
	return []string{os.Args[0]}
}

// parentArgs returns the command line of the parent process, or nil.
func parentArgs() []string {
	if runtime.GOOS == "linux" {
		words, _ := readStrings(fmt.Sprintf("/proc/%d/cmdline", os.Getppid()))
		return words
	}
	// The output of ps has no quotes, so only the words before our own arguments are split.
	if command, ok := strings.CutSuffix(parentCommand(), strings.Join(os.Args[1:], " ")); ok {
		return append(strings.Fields(command), os.Args[1:]...)
	}
	return nil
}

// parentCommand returns the command line of the parent process as ps prints it, or "".
func parentCommand() string {
	out, _ := Output(exec.Command("ps", "-ww", "-o", "args=", "-p", strconv.Itoa(os.Getppid())))
	return strings.TrimSuffix(string(out), "\n")
}

// ParentFlags returns the flags of the go test that has started this process, on a system without
// /proc. A value ends at its first space.
func ParentFlags() (flags Flags) {
	words := strings.Fields(os.Getenv("GOFLAGS") + " " + parentCommand())
	for i := range words {
		if t, isFlag := (Syntax{Verb: "test"}).next(words[i:]); isFlag && t.kind == goFlag {
			flags = append(flags, t.Flag)
		}
	}
	return flags
}
