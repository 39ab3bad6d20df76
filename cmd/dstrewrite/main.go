package main

import (
	"fmt"
	"io"
	"os"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
	"github.com/dstkit/dst/internal/seam"
)

const usage = `Dstrewrite shows and makes the changes to source code that a simulation needs.

Usage:

	dstrewrite swap [-d | -w | -u] [-n] [-tag dst] [packages]
	                          swap imports for the drop-in packages, in copies of your files
	dstrewrite list [go list flags] [packages]
	                          list the packages of a simulation build
	dstrewrite diff           print the patches to the standard library
	dstrewrite version        print versions, for bug reports
	dstrewrite help           print this help

Examples:

	dstrewrite swap -w ./...                                 write the copies
	dstrewrite list -tags dstswap -f '{{.Imports}}' ./...    show the imports of a swapped build

The command dst builds and runs simulation tests.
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
	switch name {
	case "help", "-h", "-help", "--help":
		_, err := io.WriteString(stdout, usage)
		return err
	case "list":
		return program.Forward(name, rest, programs.Swap, stderr)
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
	return gocmd.UsageError(fmt.Sprintf("unknown command %q: expected swap, list, diff, version or help; to build or test, use the command dst", name))
}
