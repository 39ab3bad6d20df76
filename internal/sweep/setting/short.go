package setting

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/rerun"
)

// byGoTest reports whether go test has started this process. A test may also run its binary as
// another program.
func byGoTest() bool { return len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "-test.") }

// commandLine is the result of CompleteArgs, even if tests replace os.Args.
var commandLine []string

// CompleteArgs moves the flags of [rerun.Flags] to the command line. They follow the first flag of
// go test, which has its value in the same word, and precede those that the user put after the packages.
func CompleteArgs() {
	defer func() { commandLine = os.Args }()
	if !byGoTest() {
		return
	}
	os.Args = dialect.JoinStalls(os.Args)
	if passed := os.Getenv(rerun.Flags); passed != "" {
		os.Args = slices.Insert(os.Args, 2, strings.Split(passed, "\n")...)
		_ = os.Unsetenv(rerun.Flags) // workers get them as arguments
	}
}

// AcceptShort lets the flags of [dialect.Shared] be spelled without "dst.", unless the tests define a
// flag of that name. It must be called before the flags are parsed.
//
// Tests may define flags as late as in TestMain, so the decision has to wait until parsing begins.
// Package flag has no hook for that, so an extra first argument serves as one.
func AcceptShort() {
	args := os.Args
	if !byGoTest() {
		return
	}
	given := slices.DeleteFunc(slices.Clone(dialect.Shared), func(name string) bool {
		return !slices.ContainsFunc(args, func(arg string) bool {
			arg, _, _ = strings.Cut(arg, "=")
			return arg == "-"+name || arg == "--"+name
		})
	})
	if len(given) == 0 {
		return
	}
	const hook = "test.dstshort" // other parsers, such as pflag, skip the flags of package testing
	flag.BoolFunc(hook, "for dst's own use", func(string) error {
		for _, name := range given {
			if flag.Lookup(name) == nil {
				flag.Var(option{name: name}, name, "the same as -dst."+name)
			}
		}
		return nil
	})
	os.Args = slices.Concat(args[:1], []string{"-" + hook}, args[1:])
}

// ExplainMisspelled replaces the usage of all flags with one line if a -dst flag is not defined.
func ExplainMisspelled() {
	usage := flag.CommandLine.Usage
	flag.CommandLine.Usage = func() {
		for _, arg := range commandLine {
			name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
			if err := dialect.CheckFlag(name); err != nil && name != arg && flag.Lookup(name) == nil {
				fmt.Fprintln(flag.CommandLine.Output(), "dst:", err)
				return
			}
		}
		usage()
	}
}

// Owns reports whether a flag is one of dst's, in either spelling.
func Owns(f *flag.Flag) bool {
	_, ok := f.Value.(option)
	return ok
}
