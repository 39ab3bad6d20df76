package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/seam"
)

const usage = `Dstrewrite runs the go command for simulation builds.

Usage:

	dstrewrite build|install|list|run|test|vet [go command arguments]
	dstrewrite env [-json]    print the environment in which plain go, gopls and dlv do the same
	dstrewrite diff           print the patches to the standard library
	dstrewrite swap [-d | -w | -u] [-n] [-tag dst] [packages]
	                          swap imports for the drop-in packages, in copies of your files
	dstrewrite version        print versions, for bug reports
	dstrewrite help           print this help

Examples:

	dstrewrite test ./...                     test all packages in simulation
	dstrewrite test -race -run TestSync .     with go test flags
	dstrewrite test -tags dstswap ./...       with imports swapped, in this build only
	go tool dstrewrite test ./...             when your go.mod has it as a tool
	dstrewrite vet -vettool=dstvet -sim .     find nondeterminism that remains in simulation
	eval "$(dstrewrite env)"                  for this shell

The go command's flags and exit code pass through; the build tags dst, dstsim,
netgo and osusergo are added.
`

// program is the name in messages.
const program gocmd.Program = "dstrewrite"

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

func run(args []string, stdout, stderr io.Writer) int {
	return program.Status(dispatch(args, stdout, stderr), stderr)
}

func dispatch(args []string, stdout, stderr io.Writer) error {
	if len(args) == 0 {
		fmt.Fprint(stderr, usage)
		return gocmd.ExitCode(2)
	}
	name, rest := args[0], args[1:]
	if gocmd.Known(name) {
		return program.Forward(name, rest, programs.Swap, stderr)
	}
	switch name {
	case "help", "-h", "-help", "--help":
		_, err := io.WriteString(stdout, usage)
		return err
	case programs.Verb:
		return programs.Serve(os.Stdin, stdout, stderr)
	case "env":
		return program.Env(rest, stdout, stderr)
	case "diff":
		if err := gocmd.NoArgs("diff", rest); err != nil {
			return err
		}
		t, err := seam.Find("")
		if err != nil {
			return err
		}
		return seam.Diff(stdout, t)
	case "swap":
		return runSwap(rest, stdout, stderr)
	case "version", "-version", "--version":
		return program.Version(rest, stdout, stderr)
	}
	return gocmd.UsageError(fmt.Sprintf("unknown command %q: expected %s, env, diff, swap, version or help; run dstrewrite help for examples",
		name, strings.Join(gocmd.Verbs, ", ")))
}
