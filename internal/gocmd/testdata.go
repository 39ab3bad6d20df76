package gocmd

import (
	"os/exec"
	"slices"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/seam"
)

// recordTestdata returns a command line of go test. If that writes test binaries to files, they are
// told which test data their packages have.
func recordTestdata(t *seam.Toolchain, line Line, inherited Flags) Line {
	if !line.Flags().Has("c", "o") {
		return line
	}
	return addLinkerFlag(line, inherited, rerun.TestdataFlag(listPackages(t, line)))
}

// addLinkerFlag adds a flag, unless it is empty, to those that the user has set for the linker.
func addLinkerFlag(line Line, inherited Flags, record string) Line {
	if record == "" {
		return line
	}
	// For each package, the last -ldflags that matches it replaces all others.
	line = line.prepend(inherited.Args("ldflags")...)
	line.edit("ldflags", func(value string) string { return value + " " + record })
	return line.prepend("-ldflags=all=" + record)
}

// listPackages returns the packages that a command line of go test selects.
func listPackages(t *seam.Toolchain, line Line) (list []rerun.Package) {
	cmd := listCommand(t, line, "-find", "-json=ImportPath,Dir")
	list, _ = Decode[rerun.Package](Output(cmd)) // go test repeats its errors
	return list
}

// listCommand returns go list with some flags, for the packages of a command line of go test.
func listCommand(t *seam.Toolchain, line Line, flags ...string) *exec.Cmd {
	cmd := exec.Command(t.Go(), slices.Concat([]string{"list"}, line.Chdir().Words(), []string{"-e"}, flags,
		line.Flags().Args("tags", "mod", "modfile", "overlay", "race"), []string{"--"}, line.Packages())...)
	cmd.Env = environ([]variable{{"GOROOT", t.GOROOT}, {"GOTOOLCHAIN", "local"}})
	return cmd
}
