package gocmd

import (
	"encoding/json"
	"fmt"
	"io"
	"runtime/debug"
	"strings"

	"github.com/dstkit/dst/internal/seam"
)

// Module is the toolkit's.
const Module = "github.com/dstkit/dst"

// InSimulator reports whether an import path is in that module, apart from its examples and test data.
func InSimulator(path string) bool {
	return Within(path, Module) && !Within(path, Module+"/examples") && !Within(path, Module+"/testdata")
}

// VersionSymbol names a variable with which the linker can set the result of [ModuleVersion].
const VersionSymbol = Module + "/internal/gocmd.linkedVersion"

var linkedVersion string

// ModuleVersion returns the version of the toolkit that the command was built from.
func ModuleVersion() string {
	if linkedVersion != "" {
		return linkedVersion
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		// As a tool of the user's module, we are one of its dependencies.
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == Module && m.Version != "" {
				return m.Version
			}
		}
	}
	return "(devel)"
}

// Version prints the versions of the command and of Go, and the name of the toolchain for
// simulation: what a bug report needs.
func (p Program) Version(args []string, stdout, stderr io.Writer) error {
	asJSON, err := OnlyFlag("version", "json", args)
	if err != nil {
		return err
	}
	if !asJSON {
		fmt.Fprintf(stdout, "%s %s, for Go %s\n", p, ModuleVersion(), strings.Join(seam.Supported(), ", "))
	}
	t, tree, err := Prepare("", stderr)
	if err != nil {
		return err
	}
	if asJSON {
		return PrintJSON(stdout, map[string]any{
			"version": ModuleVersion(), "supported": seam.Supported(), "simulation": tree.Key,
			"go": map[string]string{"version": t.Version, "os": t.GOOS, "arch": t.GOARCH, "root": t.GOROOT},
		})
	}
	_, err = fmt.Fprintf(stdout, "go         %s %s/%s in %s\nsimulation %s\n", t.Version, t.GOOS, t.GOARCH, t.GOROOT, tree.Key)
	return err
}

// PrintJSON prints a value for other programs.
func PrintJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "\t")
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}
