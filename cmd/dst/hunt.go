package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
)

const huntHelp = `Hunt runs existing tests, unmodified, under many seeds. A seed selects the goroutine schedule, the
random numbers and the start time. Hunt lists the tests that fail under some seeds, each with a
diagnosis and a command that reproduces the failure. The module need not depend on dst.
Add a version to download and test another module: dst hunt golang.org/x/sync/...@latest.

	-seeds=100      run each test under this many seeds
	-time=5m        stop after this long, not counting builds; Ctrl-C prints the results so far.
	                Without -time and -seeds, a hunt goes on until each test has had 3 seeds
	-stalls=200ms   change the bound on stalls of goroutines; 0 disables them (or DST_STALLS).
	                By default it is 50ms, and some seeds try 250ms to find timing-sensitive tests
	-env=NAME=VALUE set a variable for the tests, which inherit none; -env=NAME passes on its value
	-with=LIST      run postgres, mysql or redis at the tests' localhost, or start a main package first
	-faults         look for mishandled errors instead: run each test again for each request and file
	                operation of non-test code, which then fails, and report hangs, leaks, panics
	                and requests that are applied twice
	-fault=12:lost  run only this fault of a finding, and print the test's output and whole stacks
	-seed=42        run only this seed, and print the test's output and the full diagnosis
	-focus=NAME     with -seed: report only the failure of this test or subtest
	-shuffle        with -seed: run a package's tests in one process, in that seed's order
	-json           print the result as JSON
	-sarif=FILE     write a SARIF log for code scanning
	-junit=FILE     write a JUnit XML report
	-baseline=FILE  treat the findings in FILE as known, so they do not affect the exit status
	-accept         add the findings to the baseline

Tests that use testcontainers-go or dockertest need no flag. In a value of -with, words after the
list are options of its last server, or arguments of its last package:

	dst hunt -with postgres,redis ./...
	dst hunt -with 'postgres migrations=db/migrations' -with './cmd/api -listen :8080' ./e2e

A server's options are port, user, password, database, schema (a file), migrations (a directory) and
setup (a main package). Any other is a setting of the server itself.

These flags work as in go test, also in GOFLAGS: -run, -skip, -short, -count, -cpu, -parallel,
-failfast, -timeout (in virtual time), -C, -race, -tags and the other build flags. Flags that the
tests define go after the packages or after -args.

The exit status is 0 if the tests ran and nothing new was found, 1 if a test is flaky, depends on
the order, has a data race or shows a mishandled error, 2 for a usage error, and 3 if the hunt is
incomplete: for example, a package does not build, no test ran, or a test fails under every seed.`

func runHunt(args []string, stdout, stderr io.Writer) error {
	flags := flag.NewFlagSet("hunt", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	s := hunt.Settings{Command: gocmd.Command("hunt"), Progress: stderr}
	flags.Uint64Var(&s.Seeds, "seeds", 100, "")
	flags.DurationVar(&s.Time, "time", 5*time.Minute, "")
	flags.Func("env", "", func(v string) error {
		s.Env = append(s.Env, v)
		return checkVariable(v)
	})
	flags.Var(&s.With, "with", "")
	flags.Func("stalls", "", func(value string) (err error) {
		s.Stalls, err = parseStalls(value)
		return err
	})
	flags.StringVar(&s.Focus, "focus", "", "")
	flags.BoolFunc("shuffle", "", func(value string) (err error) {
		if value != "on" && value != "off" { // those of go test: every hunt tries several orders
			s.Shuffle, err = strconv.ParseBool(value)
		}
		return err
	})
	flags.BoolVar(&s.Faults, "faults", false, "")
	flags.Var(&s.Fault, "fault", "")
	seed := flags.Uint64("seed", 0, "")
	asJSON := flags.Bool("json", false, "")
	sarif := flags.String("sarif", "", "")
	junit := flags.String("junit", "", "")
	flags.StringVar(&s.Baseline, "baseline", "", "")
	flags.BoolVar(&s.Accept, "accept", false, "")
	line, err := gocmd.Syntax{Verb: "test", Own: flags, Mixed: true}.Parse(args)
	s.Flags, s.Patterns, s.Args = line.Flags(), line.Packages(), line.Args()
	if err = cmp.Or(err, setFlags(flags, line), hunt.CheckFlags(s.Flags), changeDir(s.Flags.Value("C"))); err != nil {
		return gocmd.UsageError(fmt.Sprintf("hunt: %v; see dst help hunt", err))
	}
	if value := strings.TrimSpace(os.Getenv("DST_STALLS")); value != "" && !s.Stalls.Set {
		if s.Stalls, err = parseStalls(value); err != nil {
			return gocmd.UsageError(fmt.Sprintf("hunt: invalid value %q for DST_STALLS: %v", value, err))
		}
	}
	if len(s.Patterns) == 0 {
		s.Patterns = []string{"."}
	}
	given := map[string]bool{}
	flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	s.Budget, s.Default = given["time"] && !given["seeds"], !given["time"] && !given["seeds"]
	if s.Faults = s.Faults || given["fault"]; s.Faults {
		s.Seeds, s.Stalls, s.Budget, s.Default = 1, trial.StallsUpTo(0), false, false
	}
	switch {
	case s.Faults && (given["seeds"] || given["seed"] || given["stalls"] || s.Shuffle || s.Focus != ""):
		return gocmd.UsageError("hunt: runs with faults have one seed and no stalls, so -seeds, -seed, -stalls, -shuffle and -focus do not apply; -time sets their budget")
	case given["fault"] && (*asJSON || *sarif != "" || *junit != "" || s.Accept):
		return gocmd.UsageError("hunt: -fault prints one run as text, so it cannot be used with -json, -sarif, -junit or -accept; for all faults, use -faults")
	case s.Seeds == 0 || s.Time <= 0:
		return gocmd.UsageError("hunt: expected -seeds and -time above 0")
	case s.Accept && s.Baseline == "":
		return gocmd.UsageError("hunt: -accept needs -baseline=FILE, to which it writes")
	case s.Shuffle && !given["seed"]:
		return gocmd.UsageError("hunt: -shuffle needs -seed; without -seed, every hunt tries several orders")
	case s.Focus != "" && !given["seed"]:
		return gocmd.UsageError("hunt: -focus needs -seed; to select subtests, use -run")
	case given["seed"] && (*asJSON || *sarif != "" || *junit != "" || s.Accept):
		return gocmd.UsageError("hunt: -seed prints one run as text, so it cannot be used with -json, -sarif, -junit or -accept; for a number of seeds, use -seeds")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process
	if given["seed"] || given["fault"] {
		status, err := hunt.Replay(ctx, s, *seed, stdout)
		return huntExit(status, err, stderr)
	}
	r := hunt.Run(ctx, s)
	err = writeReports(r.CI(), *junit, *sarif)
	if *asJSON {
		err = errors.Join(err, gocmd.PrintJSON(stdout, r))
	} else {
		err = errors.Join(err, r.Print(stdout))
	}
	return huntExit(r.Status, err, stderr)
}

// setFlags sets the hunt's own flags. Those of the tests must follow a package, so that a misspelled
// flag does not turn the packages into arguments.
func setFlags(flags *flag.FlagSet, line gocmd.Line) error {
	if early := line.Leading().Unknown(); len(early) > 0 {
		return fmt.Errorf("flag provided but not defined: -%s; put flags of the tests after the packages or after -args", early[0].Name)
	}
	for _, f := range line.Own() {
		if err := flags.Set(f.Name, f.Value); err != nil {
			return fmt.Errorf("invalid value %q for flag -%s: %w", f.Value, f.Name, err)
		}
	}
	return nil
}

func parseStalls(value string) (trial.Stalls, error) {
	bound, err := trial.ParseMaxStall(value)
	if err != nil || bound < 0 {
		return trial.Stalls{}, errors.New("expected a duration such as 200ms, 0 for no stalls, or 1 for the default")
	}
	return trial.StallsUpTo(bound), nil
}

// checkVariable checks a value of -env.
func checkVariable(v string) error {
	name, _, hasValue := strings.Cut(v, "=")
	if _, set := os.LookupEnv(name); name == "" || !hasValue && !set {
		return errors.New("expected NAME=value, or the name of a variable that is set")
	}
	return nil
}

// changeDir applies -C.
func changeDir(dir string) error {
	if dir == "" {
		return nil
	}
	return os.Chdir(dir)
}

// huntExit prints err, which makes a clean hunt incomplete, and returns the exit status.
func huntExit(status hunt.Status, err error, stderr io.Writer) error {
	if err != nil {
		fmt.Fprintf(stderr, "%s: incomplete: %v\n", program, err)
		if status == hunt.Clean {
			status = hunt.Incomplete
		}
	}
	return gocmd.ExitCode(status.ExitCode())
}
