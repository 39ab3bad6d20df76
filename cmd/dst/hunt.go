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
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
)

var huntHelp = `Hunt runs existing tests, unmodified, under many seeds. A seed selects the goroutine schedule, the
random numbers and the start time. Hunt lists the tests that fail under some seeds, each with a
diagnosis and a command that reproduces the failure. The module need not depend on dst.
Add a version to download and test another module: dst hunt golang.org/x/sync/...@latest.

` + listFlags("-", huntFlags) + `

As in dst test, -seed, -seeds, -from, -part, -time and -stalls can also be written as -dst.seeds=100
or set as DST_SEEDS=100. After the packages, write -dst.from and -dst.part.
Without -time and -seeds, a hunt goes on until each test has had 3 seeds. Ctrl-C prints the results
so far. Without -stalls, some seeds stall for up to 250ms, to find timing-sensitive tests.

If tests lack a server or its tables, hunt provides them, and prints the flags that do the same;
-with=none turns that off. Tests that use testcontainers-go or dockertest need no flag. In a value of
-with, words after the list are options of its last server, or arguments of its last package:

	dst hunt -with postgres,redis ./...
	dst hunt -with 'postgres migrations=db/migrations' -with './cmd/api -listen :8080' ./e2e

A server's options are port, host, user, password, database, schema (a file), migrations (a directory)
and setup (a main package). Any other is a setting of the server itself.

With -requests, the package is the service's main package, and its arguments follow --. The service
starts as under dst init; -env, -env-file, -copy, -with and -tags override that. -run and -skip select
the requests that get trials, and -part divides them:

	dst hunt -requests api.http ./cmd/server -- serve

These flags work as in go test, also in GOFLAGS: -run, -skip, -short, -count, -cpu, -parallel,
-failfast, -timeout (in virtual time), -C, -race, -tags and the other build flags. Flags that the
tests define go after the packages or after -args.

The exit status is 0 if the tests ran and nothing new was found, 1 if a test is flaky, depends on
the order, has a data race or shows a mishandled error, or if a request has a wrong result; 2 for a
usage error; and 3 if the hunt is incomplete: for example, a package does not build, no test ran, or a
test fails under every seed.`

// huntOptions are the settings of a hunt, and what to do with its result.
type huntOptions struct {
	hunt.Settings
	json         bool
	sarif, junit string
	replay       bool // print one run, of -seed or -fault
	ofRequests   bool // the arguments have -requests
}

// flags returns the hunt's own flags, except for some short spellings of the shared ones.
func (o *huntOptions) flags(except ...string) *flag.FlagSet {
	flags := new(flag.FlagSet)
	defineShared(flags, except...)
	flags.Func("env", "", func(v string) error {
		o.Env = append(o.Env, v)
		return checkVariable(v)
	})
	flags.Func("env-file", "", func(name string) error {
		o.EnvFiles = append(o.EnvFiles, name)
		return nil
	})
	flags.Func("copy", "", func(value string) error {
		c, err := hunt.ParseCopy(value)
		o.Copies = append(o.Copies, c)
		return err
	})
	flags.Var(&o.With, "with", "")
	flags.StringVar(&o.Focus, "focus", "", "")
	flags.BoolFunc("shuffle", "", func(value string) (err error) {
		if value != "on" && value != "off" { // those of go test: every hunt tries several orders
			o.Shuffle, err = strconv.ParseBool(value)
		}
		return err
	})
	flags.BoolVar(&o.Faults, "faults", false, "")
	flags.BoolVar(&o.Duplicates, "duplicates", false, "")
	flags.Var(&o.Fault, "fault", "")
	flags.StringVar(&o.Record, "record", "", "")
	flags.StringVar(&o.Requests, "requests", "", "")
	flags.Var(&o.Trial, "trial", "")
	if o.ofRequests { // tests may have a flag of this name
		flags.Var(&o.FailOn, "fail-on", "")
	}
	flags.BoolVar(&o.json, "json", false, "")
	flags.StringVar(&o.sarif, "sarif", "", "")
	flags.StringVar(&o.junit, "junit", "", "")
	flags.StringVar(&o.Baseline, "baseline", "", "")
	flags.BoolVar(&o.Accept, "accept", false, "")
	return flags
}

// parse sets the options from the arguments and the environment.
func (o *huntOptions) parse(args []string) error {
	args, serviceArgs := cutServiceArgs(args)
	o.ofRequests = namesRequests(args)
	flags, args := o.flags(), dialect.JoinStalls(args)
	line, err := gocmd.Syntax{Verb: "test", Own: flags, Mixed: true}.Parse(args)
	if leading := line.Leading(); len(line.Packages()) > 0 { // after them, -part and -from are the tests' flags
		line, err = gocmd.Syntax{Verb: "test", Own: o.flags("part", "from"), Mixed: true}.Parse(args[leading.Len():])
		line = slices.Concat(leading, line)
	}
	o.Flags, o.Patterns, o.Args = line.Flags(), line.Packages(), line.Args()
	if err = cmp.Or(err, setFlags(flags, line), hunt.CheckFlags(o.Flags), changeDir(o.Flags.Value("C"))); err != nil {
		return err
	}
	if line.BinaryFlags().Has("part", "from") && !slices.Contains(args, "-args") {
		o.Notices = append(o.Notices, "after the packages, -part and -from go to the tests; for the hunt's own, write -dst.part and -dst.from")
	}
	for _, f := range line.Own() {
		if !slices.Contains([]string{"with", "copy", "env", "env-file"}, f.Name) {
			o.OwnFlags = append(o.OwnFlags, f.String())
		}
	}
	if len(o.Patterns) == 0 {
		o.Patterns = []string{"."}
	}
	if line.Own().Has("requests", "trial") {
		return o.parseRequests(line.Own(), serviceArgs)
	}
	if line.BinaryFlags().Has("test.run") {
		return errors.New("-test.run after -args would override the hunt's choice of one test for each run; use -run")
	}
	oneFault, reports := line.Own().Has("fault"), o.json || o.sarif != "" || o.junit != "" || o.Accept
	o.Faults = o.Faults || oneFault
	c, err := o.readShared(line.Own(), reports || o.Baseline != "")
	switch o.replay = oneFault || c.has("seed"); {
	case err != nil:
		return err
	case line.Own().Has("record"):
		return o.applyRecord(line.Own())
	case o.Faults && (c.has("seeds") || c.has("seed") || c.has("from") || c.has("stalls") || o.Shuffle || o.Focus != ""):
		return errors.New("runs with faults have one seed and no stalls, so -seeds, -seed, -from, -stalls, -shuffle and -focus do not apply; -time sets their budget")
	case o.Duplicates && !o.Faults:
		return errors.New("-duplicates needs -faults")
	case oneFault && reports:
		return errors.New("-fault prints one run as text, so it cannot be used with -json, -sarif, -junit or -accept; for all faults, use -faults")
	case o.Accept && o.Baseline == "":
		return errors.New("-accept needs -baseline=FILE, to which it writes")
	case o.Shuffle && !c.has("seed"):
		return errors.New("-shuffle needs -seed; without -seed, every hunt tries several orders")
	case o.Focus != "" && !c.has("seed"):
		return errors.New("-focus needs -seed; to select subtests, use -run")
	case c.has("seed") && reports:
		return errors.New("-seed prints one run as text, so it cannot be used with -json, -sarif, -junit or -accept; for a number of seeds, use -seeds")
	}
	return o.applyShared(c)
}

func runHunt(args []string, stdout, stderr io.Writer) error {
	o := huntOptions{Settings: hunt.Settings{Command: gocmd.Command("hunt")}}
	if err := o.parse(args); err != nil {
		return gocmd.UsageError(fmt.Sprintf("hunt: %v; see dst help hunt", err))
	}
	o.FindSecrets()
	terminal := stderr
	stdout, stderr, jsonOut := hideSecrets(stdout, stderr)
	o.Progress = stderr
	printNotices(stderr, o.Notices)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal ends the process
	if o.Requests != "" {
		restore, err := o.buildService(stderr)
		if err != nil {
			return huntExit(hunt.Incomplete, err, stderr)
		}
		defer restore()
	}
	if o.replay {
		status, err := hunt.Replay(ctx, o.Settings, stdout)
		return huntExit(status, err, stderr)
	}
	progress := gocmd.NewProgress(terminal)
	if !o.Verbose() {
		o.Progress = &secret.Writer{To: progress, Filter: secret.Set.Text}
	}
	r := hunt.Run(ctx, o.Settings)
	progress.Close()
	err := writeReports(r.CI(), o.junit, o.sarif)
	if o.json {
		err = errors.Join(err, gocmd.PrintJSON(jsonOut, r))
	} else {
		err = errors.Join(err, r.Print(stdout))
	}
	if o.Record != "" {
		err = errors.Join(err, writeRecorded(r, o.Record, stdout, stderr))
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
