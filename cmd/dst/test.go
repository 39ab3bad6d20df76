package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"go/build"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/merge"
	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/internal/rerun"
)

// runTest runs go test, and writes the reports that -junit and -sarif request.
func runTest(args []string, stderr io.Writer) error {
	own, args := cutOwnFlags(dialect.JoinStalls(args))
	line, _ := gocmd.Syntax{Verb: "test"}.Parse(args) // the go command reports errors
	if line.Flags().Value("json") == "true" {
		stderr = &warnings{to: stderr}
	}
	printNotices(stderr, dialect.Unread(os.Environ(), dialect.TestSettings))
	if err := exportShared(own); err != nil {
		return gocmd.UsageError(fmt.Sprintf("test: %v; see dst help test", err))
	}
	if err := checkLeadingFlags(line); err != nil {
		return gocmd.UsageError("test: " + err.Error())
	}
	printNotices(stderr, undivided(own, line.BinaryFlags()))
	if !own.Has("junit", "sarif") {
		return testAndRecord(own, line, args, stderr)
	}
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	stream, err := os.CreateTemp("", "dst-results-")
	if err != nil {
		return err
	}
	defer func() { _, _ = stream.Close(), os.Remove(stream.Name()) }() // a leftover is harmless
	path, err := filepath.Abs(stream.Name())
	if err != nil {
		return err
	}
	write := func(status error) error {
		results, err := merge.Read([]string{path})
		if err != nil {
			return err
		}
		run := ci.OfTest(results.OfCommand(), sarif.Repository(dir), status)
		return writeReports(run, own.Value("junit"), own.Value("sarif"))
	}
	variable := report.CopyVariable
	if streamOf(line) == "" {
		variable = "DST_JSON"
	}
	// Writing first ensures that an earlier run's reports do not survive if this process is killed.
	if err = errors.Join(write(errors.New("it did not finish")), os.Setenv(variable, path)); err != nil {
		return err
	}
	// go test does not take sweeps that write results from its cache.
	status := testAndRecord(own, line, args, stderr)
	return cmp.Or(write(status), status)
}

// checkLeadingFlags examines the -dst flags that precede a package. The go command takes that package
// for an argument, and tests the current directory instead.
func checkLeadingFlags(line gocmd.Line) error {
	if !slices.ContainsFunc(line.Args(), build.IsLocalImport) {
		return nil
	}
	hasWildcard := slices.ContainsFunc(line.Args(), func(word string) bool { return strings.HasSuffix(word, "/...") })
	for _, f := range line.Leading().Unknown() {
		if err := dialect.CheckFlag(f.Name); err != nil {
			return err
		}
		if hasWildcard && strings.HasPrefix(f.Name, "dst.") {
			return fmt.Errorf("expected -%s after the packages, found it before them", f.Name)
		}
	}
	return nil
}

// exportShared passes the shared flags on in [rerun.Flags], which packages that do not import dst
// ignore.
func exportShared(flags gocmd.Flags) error {
	c, err := sharedFlags(flags)
	if err != nil {
		return err
	}
	if _, err := c.choice().Move(dialect.Count(1)); err != nil {
		return err
	}
	var words []string
	for _, f := range flags {
		if isToolkitFlag(f) {
			words = append(words, f.String())
		}
	}
	return os.Setenv(rerun.Flags, strings.Join(words, "\n"))
}

// partOf returns the value of -dst.part or "", given the flags before and after the packages.
func partOf(own, after gocmd.Flags) string {
	return cmp.Or(slices.Concat(own, after).Value("dst.part"), own.Value("part"), os.Getenv("DST_PART"))
}

// undivided returns a warning if there is a shard but nothing to divide, given the flags before and
// after the packages.
func undivided(own, after gocmd.Flags) []string {
	flags := slices.Concat(own, after)
	given := func(name string) bool { return flags.Has(name, "dst."+name) || os.Getenv(dialect.Variable(name)) != "" }
	part := cmp.Or(partOf(own, after), "1/1")
	choosesSeeds := slices.ContainsFunc([]string{"seeds", "time", "budget", "seed"}, given)
	if part == "1/1" || choosesSeeds {
		return nil
	}
	return []string{"shard " + part + " is ignored: only the seeds of -seeds and -time are divided"}
}

// ownTestFlags returns the flags that dst test reads itself.
func ownTestFlags() *flag.FlagSet {
	own := new(flag.FlagSet)
	defineShared(own)
	own.String("junit", "", "")
	own.String("sarif", "", "")
	return own
}

// cutOwnFlags removes -junit, -sarif and the shared flags where they precede a package. Anywhere else
// they may belong to the test binary.
func cutOwnFlags(args []string) (flags gocmd.Flags, rest []string) {
	line, _ := gocmd.Syntax{Verb: "test", Own: ownTestFlags()}.Parse(args) // the caller parses the rest
	if len(line.Packages()) == 0 {
		return nil, args
	}
	leading := line.Leading()
	return leading.Own(), append(leading.Words(), args[leading.Len():]...)
}
