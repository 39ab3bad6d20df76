package testbin

import (
	"flag"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/setting"
)

// Commands run one test again. A flag that selects seeds can be appended.
type Commands struct {
	Rerun string // in the way that this binary was started
	Race  string // like Rerun, with the race detector if go test has built this binary
	Debug string // under Delve, in the environment that dst env prints

	Settings string // the parts of Rerun that change the run of a seed
}

// CommandsFor returns the commands for a test. Verbose adds -v, without which go test hides the
// output of a test that passes.
func CommandsFor(test string, set *setting.Settings, verbose bool) Commands {
	return commandsFor(rerun.RunPattern(test), set, verbose)
}

// PackageCommand returns the command that runs the same tests as this process.
func PackageCommand(set *setting.Settings) string {
	command := commandsFor(Flag("run"), set, testing.Verbose()).Rerun
	if skip := Flag("skip"); skip != "" {
		command += " " + rerun.Word("-test.skip="+skip)
	}
	return command
}

func commandsFor(pattern string, set *setting.Settings, verbose bool) Commands {
	modes, flags := "", ownFlags()
	if testing.Short() {
		modes += " -short"
	}
	if verbose {
		modes += " -v"
	}
	if set.Check {
		flags += " -dst.check"
	}
	if set.Schedule != "" {
		flags += " -dst.schedule=" + set.Schedule
	}
	if set.Profile != "" {
		flags += " -dst.profile=" + set.Profile
	}
	if set.Known != nil { // checks go on after a known failure
		flags += " " + rerun.Word("-dst.known="+set.Known.String())
	}
	if set.Avoid != nil {
		flags += " " + rerun.Word("-dst.avoid="+set.Avoid.String())
	}
	if set.Stalls.Set {
		flags += " -dst.stalls=" + set.Stalls.Max.String()
	}
	run, binary, pkg := rerun.Word(pattern), rerun.Word(Args[0]), rerun.Word(Package())
	args := " -test.run=" + run + strings.ReplaceAll(modes, "-", "-test.") + flags
	c := Commands{Rerun: binary + args, Race: binary + args, Debug: "dlv exec " + binary + " --" + args}
	if Flag("paniconexit0") == "true" || tagged() { // go test sets the flag
		rest := modes + " -run " + run + packageArg() + flags
		c = Commands{Rerun: goTest() + rest, Race: goTest() + " -race" + rest, Debug: "dlv test " + pkg + " --" + args}
	}
	c.Settings = strings.TrimSuffix(modes, " -v") + flags
	if limits := os.Getenv(limit.Variable); limits != "" {
		assignment := limit.Variable + "=" + rerun.Word(limits) + " "
		c.Settings += " " + strings.TrimSpace(assignment)
		c.Rerun = assignment + c.Rerun
		c.Race = assignment + c.Race
	}
	return c
}

// ownFlags returns the flags given that the tests themselves define, each after a space.
var ownFlags = sync.OnceValue(func() (words string) {
	// The arguments are parsed again because a flag.Value need not print what it was set to.
	set := flag.NewFlagSet("", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	flag.VisitAll(func(f *flag.Flag) {
		define := set.Func
		if b, ok := f.Value.(interface{ IsBoolFlag() bool }); ok && b.IsBoolFlag() {
			define = set.BoolFunc
		}
		define(f.Name, "", func(value string) error {
			if !strings.HasPrefix(f.Name, "test.") && !strings.HasPrefix(f.Name, "dst.") && !setting.Owns(f) {
				words += " " + rerun.Word("-"+f.Name+"="+value)
			}
			return nil
		})
	})
	_ = set.Parse(Args[1:]) // package testing has accepted them
	return words
})

// Args is the command line of the binary, even if tests replace os.Args.
var Args = os.Args

// packageArg returns the package of a rerun command, after a space. It is "" if the tests were named
// by their files, which the dst command has already put into [rerun.Variable].
func packageArg() string {
	command, _ := syscall.Getenv(rerun.Variable) // os.Getenv would make it part of go test's cache key
	if Package() == "." && command != "" && command != rerun.Plain {
		return ""
	}
	return " " + rerun.Word(Package())
}

// tagged reports whether an ordinary binary with the tag dst has handed over to this one.
func tagged() bool {
	_, ok := syscall.Getenv(rerun.Tagged) // os.Getenv would make it part of go test's cache key
	return ok
}

// goTest returns the command that built and ran this binary, with its build flags.
func goTest() string {
	command, ok := syscall.Getenv(rerun.Variable) // os.Getenv would make it part of go test's cache key
	if !ok {
		command = rerun.Default
	}
	tags := slices.DeleteFunc(strings.Split(BuildSetting("-tags"), ","), func(tag string) bool {
		return slices.Contains([]string{"dst", "dstsim", "netgo", "osusergo", linked.SwappedTag, ""}, tag)
	})
	switch {
	case tagged():
		tags = slices.Insert(tags, 0, "dst")
	case len(tags) > 0 && command == rerun.Plain:
		tags = []string{BuildSetting("-tags")} // the flag overrides the tags in the environment
	}
	if BuildSetting("-race") == "true" {
		command += " -race"
	}
	if len(tags) > 0 {
		command += " " + rerun.Word("-tags="+strings.Join(tags, ","))
	}
	return command
}
