// Command ci does the work of the scripts in .ci that needs more than a shell. It runs in the
// repository's root.
//
//	ci results [-short]            summarizes the output of go test -json, and fails on unlisted skips
//	ci rest sim|plain              prints what the short tests in simulation leave open
//	ci typecheck [-tests] PATTERN  type-checks packages without compiling anything
//	ci touched [-all] <FILES       prints the tests that a change of those files calls for
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "ci:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) == 0 {
		return errors.New("expected results, rest, typecheck or touched")
	}
	flags := flag.NewFlagSet(args[0], flag.ExitOnError)
	switch args[0] {
	case "results":
		short := flags.Bool("short", false, "allow the skips that a run of the rest will judge")
		_ = flags.Parse(args[1:]) // it exits on an error
		allowed, err := readSkips(os.DirFS("."))
		if err != nil {
			return err
		}
		if *short {
			r, err := loadRest()
			if err != nil {
				return err
			}
			allowed = append(allowed, r.skipRules()...)
		}
		return summarize(os.Stdout, os.Stdin, allowed)
	case "rest":
		if len(args) != 2 || args[1] != "sim" && args[1] != "plain" {
			return fmt.Errorf("expected rest sim or rest plain, found %q", args)
		}
		r, err := loadRest()
		if err != nil {
			return err
		}
		words := r.inPlain
		if args[1] == "sim" {
			words = r.simArguments()
		}
		fmt.Println(strings.Join(words, "\n"))
		return nil
	case "typecheck":
		tests := flags.Bool("tests", false, "also check the tests")
		_ = flags.Parse(args[1:]) // it exits on an error
		return typecheck(flags.Args(), *tests)
	case "touched":
		all := flags.Bool("all", false, "select every dependent package")
		_ = flags.Parse(args[1:]) // it exits on an error
		return printTouched(os.Stdin, *all)
	}
	return fmt.Errorf("expected results, rest, typecheck or touched, found %q", args[0])
}

// typecheck reads the dependencies from source. For another platform, that is much faster than
// go vet, which compiles them.
func typecheck(patterns []string, tests bool) error {
	const mode = packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes
	list, err := packages.Load(&packages.Config{Mode: mode, Tests: tests}, patterns...) //dst:ignore escape,wallclock it is a tool
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return fmt.Errorf("expected packages that match %q, found none", patterns)
	}
	if n := packages.PrintErrors(list); n > 0 {
		return fmt.Errorf("%d errors", n)
	}
	return nil
}
