package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/rerun"
)

// keepBinary is a value for go test's -exec that copies each test binary instead of running it. The
// flag -c cannot do that for packages with the same name.
const keepBinary = `sh -c 'dir=$` + rerun.RaceBuilds + `$PWD; mkdir -p "$dir" && cp "$0" "$dir/` + rerun.RaceBinary + `"'`

// testWithRaces is like testModules, but first makes the builds that -dst.race needs.
func testWithRaces(args []string, stderr io.Writer, watch *gocmd.Watch) error {
	line, _ := gocmd.Syntax{Verb: "test"}.Parse(args) // the go command reports errors
	needed, err := needsRaceBuilds(line)
	if err != nil {
		return err
	}
	if !needed {
		return testModules(args, stderr, watch)
	}
	dir, err := os.MkdirTemp("", "dst-race-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover is harmless
	if err := buildForRaces(line, dir, stderr); err != nil {
		return err
	}
	return testModules(args, stderr, watch)
}

// needsRaceBuilds reports whether the tests of a command line give a share of their budget to -dst.race.
func needsRaceBuilds(line gocmd.Line) (bool, error) {
	setting := func(name string) dialect.Value {
		if flags := line.BinaryFlags(); flags.Has("dst." + name) {
			text := flags.Value("dst." + name)
			return dialect.Value{Text: text, Source: "-dst." + name + "=" + text}
		}
		text := os.Getenv(dialect.Variable(name))
		return dialect.Value{Text: text, Source: dialect.Variable(name) + "=" + text}
	}
	percent, err := dialect.RacePercent(setting("race"), setting("budget"))
	if err != nil {
		return false, gocmd.UsageError("test: " + err.Error())
	}
	if percent > 0 && line.Flags().Value("race") == "true" {
		return false, gocmd.UsageError("test: expected either -race, for all seeds, or -dst.race, for a share of the budget; found both")
	}
	return percent > 0 && !line.Flags().Has("c"), nil
}

// buildForRaces builds the tests of a command line with the race detector, into a directory.
func buildForRaces(line gocmd.Line, dir string, stderr io.Writer) error {
	self, err := os.Executable()
	if err = cmp.Or(err, os.Setenv(rerun.RaceBuilds, dir)); err != nil {
		return err
	}
	args := []string{"test"}
	for _, f := range line.Flags() {
		args = append(args, f.String())
	}
	args = slices.Concat(args, []string{"-race", "-vet=off", "-json=false", "-exec=" + keepBinary}, line.Packages())
	cmd := exec.CommandContext(context.Background(), self, args...) //nolint:gosec // the user's own command line
	cmd.Env = append(os.Environ(), dialect.Variable("race")+"=")
	cmd.Stderr = stderr
	out, err := cmd.Output() //dst:ignore escape a command, outside of worlds
	if err != nil {
		return fmt.Errorf("test: -dst.race: cannot build the tests with -race: %w\n%s", err, out)
	}
	return nil
}
