package sweep

import (
	"flag"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/dstkit/dst/internal/limit"
	"github.com/dstkit/dst/internal/rerun"
)

// command returns the command that runs the test again, up to the seeds: as these tests
// were run, if that is known.
func (r *runner) command() string {
	run := rerun.Word(runPattern(r.t.Name()))
	var words []string
	if testFlag("paniconexit0") != "true" { // go test sets it
		words = []string{rerun.Word(os.Args[0]), "-test.run=" + run}
		words = append(words, r.modes("-test.")...)
	} else {
		words = []string{runBy()}
		for _, f := range buildInfo().flags {
			words = append(words, rerun.Word(f))
		}
		words = append(words, r.modes("-")...)
		words = append(words, "-run", run, rerun.Word(PackagePath()))
	}
	if limits := os.Getenv(limit.Variable); limits != "" {
		words[0] = limit.Variable + "=" + rerun.Word(limits) + " " + words[0]
	}
	return strings.Join(append(words, r.runFlags()...), " ")
}

// modes returns the flags of package testing that a rerun needs, spelled with the given prefix.
func (r *runner) modes(prefix string) (words []string) {
	if testing.Short() {
		words = append(words, prefix+"short")
	}
	if r.c.Expect != nil { // go test hides the output of a test that passes
		words = append(words, prefix+"v")
	}
	return words
}

// runFlags returns the other flags that change a run: the test's own, and some of dst's.
func (r *runner) runFlags() (words []string) {
	words = append(words, ownFlags()...)
	if r.checked {
		words = append(words, "-dst.check")
	}
	if r.scheduled {
		words = append(words, "-dst.schedule="+r.c.Schedule)
	}
	return words
}

// ownFlags returns the flags on the command line that the tests themselves define.
var ownFlags = sync.OnceValue(func() (words []string) {
	// The arguments are parsed again because a flag.Value need not print what it was set to.
	set := flag.NewFlagSet("", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	flag.VisitAll(func(f *flag.Flag) {
		define := set.Func
		if b, ok := f.Value.(interface{ IsBoolFlag() bool }); ok && b.IsBoolFlag() {
			define = set.BoolFunc
		}
		define(f.Name, "", func(value string) error {
			if !strings.HasPrefix(f.Name, "test.") && !strings.HasPrefix(f.Name, "dst.") {
				words = append(words, rerun.Word("-"+f.Name+"="+value))
			}
			return nil
		})
	})
	_ = set.Parse(startArgs) // package testing has accepted them
	return words
})

// startArgs are the arguments of the test binary, whatever the tests make of os.Args.
var startArgs = os.Args[min(1, len(os.Args)):]

// runBy returns the command by which go test runs, as the dst command says.
func runBy() string {
	if command, ok := syscall.Getenv(rerun.Variable); ok { // package os would have go test remember it
		return command
	}
	return rerun.Default
}

// What the test binary knows of its build.
type buildFacts struct {
	pkg   string   // import path, or "." if it is not known
	flags []string // that a rerun needs, beside those of the dst command
}

var buildInfo = sync.OnceValue(func() buildFacts {
	facts := buildFacts{pkg: "."}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return facts
	}
	// A test of a package main has the package's own path, another one ends in ".test".
	if pkg := strings.TrimSuffix(info.Path, ".test"); pkg != "" && pkg != "command-line-arguments" {
		facts.pkg = pkg
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "-race":
			if s.Value == "true" {
				facts.flags = append(facts.flags, "-race")
			}
		case "-tags":
			var own []string
			for tag := range strings.SplitSeq(s.Value, ",") {
				switch tag {
				case "dst", "dstsim", "netgo", "osusergo", "":
				default:
					own = append(own, tag)
				}
			}
			if len(own) > 0 && runBy() == rerun.Plain {
				own = []string{s.Value} // they stand in for those of the environment
			}
			if len(own) > 0 {
				facts.flags = append(facts.flags, "-tags="+strings.Join(own, ","))
			}
		}
	}
	return facts
})

// PackagePath returns the import path of the package under test.
func PackagePath() string { return buildInfo().pkg }
