package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/handover"
	"github.com/dstkit/dst/internal/rerun"
)

const (
	// binaryVerb is the verb with which takeOver continues in a container.
	binaryVerb = "run-binary"

	// firstBuild names the build that the packages of one go test share.
	firstBuild = "dst-first-build"

	// logFlag names the file in which go test expects the inputs of a result that it may cache.
	logFlag = "-test.testlogfile="
)

// runContained is runBinary in the launcher's container.
func runContained(args []string, user io.Writer) error {
	os.Stderr = os.Stdout // only that leads to go test
	return runBinary(&origin{binary: "contained.test", called: gocmd.Called()}, args, user)
}

// runBinary builds the tests that some arguments of go test select, and runs them in the working
// directory. Progress and notices go to the user, and all else to go test.
func runBinary(o *origin, args []string, user io.Writer) error {
	dir, err := os.MkdirTemp(os.Getenv("GOTMPDIR"), "dst-binary-")
	if err != nil {
		return fmt.Errorf("%w; set TMPDIR to a writable directory", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover is harmless
	began := time.Now()                      //dst:ignore wallclock a command, outside of worlds

	line, _ := gocmd.Syntax{Verb: "test"}.Parse(args) // the go command has accepted them
	warnings := append(dialect.Unread(os.Environ(), dialect.TestSettings), undivided(nil, line.BinaryFlags())...)
	if len(warnings) > 0 { // a cached result would not repeat them
		line, _ = gocmd.Syntax{Verb: "test"}.Parse(withoutLog(args))
	}
	path := filepath.Join(dir, filepath.Base(o.binary))
	var binary *gocmd.Binary
	stop := explainTimeout()
	_, err = handover.Once(o.binary, firstBuild, func() (done string, err error) {
		printNotices(user, warnings)
		binary, err = buildBinaries(path, line, user)
		return "done", err
	})
	if err == nil && binary == nil { // another package was the first
		binary, err = buildBinaries(path, line, user)
	}
	stop()
	if err != nil {
		return err
	}
	if err := binary.Run(o.called, o.process, user); err != nil {
		return err
	}
	return completeLog(args, binary, began)
}

// buildBinaries builds the tests into a file, and beside it those for -dst.race if they are needed.
func buildBinaries(path string, line gocmd.Line, user io.Writer) (*gocmd.Binary, error) {
	args := line.Words()
	needsRace, err := needsRaceBuilds(line)
	if err != nil {
		return nil, err
	}
	if needsRace {
		packageDir, err := os.Getwd()
		if err != nil {
			return nil, err
		}
		chdir := line.Chdir().Words()
		race := filepath.Join(filepath.Dir(path), packageDir, rerun.RaceBinary)
		if err := os.MkdirAll(filepath.Dir(race), 0o700); err != nil {
			return nil, err
		}
		_, err = program.BuildBinary(race, slices.Concat(chdir, []string{"-race"}, args[len(chdir):]), programs.Reuse(race), user)
		if err = errors.Join(err, os.Setenv(rerun.RaceBuilds, filepath.Dir(path))); err != nil {
			return nil, err
		}
	}
	return program.BuildBinary(path, args, programs.Reuse(path), user)
}

// explainTimeout ends the process with advice if go test gives up on it, until stop is called. The go
// command sends SIGQUIT a minute after -timeout, and cannot be asked to wait longer.
func explainTimeout() (stop func()) {
	quit := make(chan os.Signal, 1)
	signal.Notify(quit, syscall.SIGQUIT)
	go func() {
		if _, ok := <-quit; ok {
			fmt.Println("dst: go test's -timeout has ended the build for simulation, which is slow only the first time; " +
				"run again to continue it, best with -timeout=0")
			os.Exit(2)
		}
	}()
	return func() {
		signal.Stop(quit)
		close(quit)
	}
}

// withoutLog returns arguments with which a binary writes no log, so that go test caches no result.
func withoutLog(args []string) []string {
	return slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, logFlag) })
}

// completeLog adds the sources of a binary that has passed to its log for go test, if it has written
// one. The go command knows only those of the ordinary binary. Without a log, it caches nothing.
func completeLog(args []string, binary *gocmd.Binary, began time.Time) error {
	i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, logFlag) })
	if i < 0 {
		return nil
	}
	path := strings.TrimPrefix(args[i], logFlag)
	log, err := os.ReadFile(path) //nolint:gosec // the go command's file
	if err != nil {
		return nil
	}
	sources, err := binary.Sources()
	if err != nil {
		return os.Remove(path)
	}
	log = append(log, "getenv DST_CONTAINER\n"...)
	for _, source := range sources {
		info, err := os.Stat(source)
		if err == nil && info.ModTime().After(began) || strings.Contains(source, "\n") {
			return os.Remove(path)
		}
		// For chdir, go test records the size and time of any path, even outside the module.
		log = fmt.Appendf(log, "chdir %s\n", source)
	}
	return os.WriteFile(path, log, 0o600) //nolint:gosec // the go command's file
}
