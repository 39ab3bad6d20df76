package programs

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/dstkit/dst/internal/gocmd"
)

// Verb is the argument with which the linker runs the dst command.
const Verb = "link-programs"

// A Request describes the binary that is being linked.
type Request struct {
	Calls     []Call
	Swapped   []string          // directories of packages that import a drop-in, as in Call.File
	Variables map[string]string // of the linker's flag -X, by symbol name
}

// A Response is what the linker adds to the binary.
type Response struct {
	Programs []Program
	Bundle   []byte // see [linked.Bundle]; nil if the go command knows all sources of the binary
	KeepID   bool   // the caller of the go command checks the other sources: see [Reuse]
	Swaps    bool   // the binary or a program has twins, or the build has the tag of the swap
}

// A Func is a function of package dst that names a program.
type Func string

// The functions.
const (
	Main       Func = "Main"
	Executable Func = "Executable"
)

// A Call is a call of dst.Main or dst.Executable.
type Call struct {
	Func    Func
	Name    string // the first argument
	Package string // the caller, as in the compiler's -p flag
	File    string // absolute, or as shortened by -trimpath
	Line    int

	dir string // the absolute directory of File
}

// A Program is a compiled main package.
type Program struct {
	Names     []string  // every Call.Name that means this program
	Path      string    // the import path
	Packages  []Package // the main package and all its dependencies, except unsafe
	GODEBUG   string    // the default settings
	BuildInfo string    // in the format of debug.BuildInfo; the same on every machine
	Covered   []string  // import paths of the packages that are instrumented for coverage
	Variables []string  // strings that a process may be given; see [linked.Program.Values]

	digest string // see [linked.Build]
}

// A Package is a compiled package of a program.
type Package struct {
	Path    string // as object files refer to it: "main" for the main package
	Archive string // a file in the go command's build cache
	Shared  bool   // the test and all programs use one copy
}

// Serve answers one request of the linker, which shows stderr to the user.
func Serve(stdin io.Reader, stdout, stderr io.Writer) error {
	parent, err := gocmd.Ancestor()
	if err != nil {
		return fmt.Errorf("cannot build the programs of dst.Main, or check swapped files: %w", err)
	}
	var req Request
	if err := json.NewDecoder(stdin).Decode(&req); err != nil {
		return fmt.Errorf("%s: expected the linker's request on standard input: %w", Verb, err)
	}
	response, err := build(parent, req)
	if err == nil {
		err = writeRecord(req, &response)
	}
	if err != nil {
		fmt.Fprintln(stderr, err)
		return gocmd.ExitCode(1)
	}
	return json.NewEncoder(stdout).Encode(response)
}

// wrap adds the position and the text of the call to an error.
func (c Call) wrap(err error) error {
	return fmt.Errorf("%s:%d: dst.%s(%q): %w", c.File, c.Line, c.Func, c.Name, err)
}
