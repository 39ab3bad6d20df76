package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	goversion "go/version"
	"io"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/passes"
)

// A selection describes the packages that the command line names.
type selection struct {
	paths     []string
	foreign   []string // those that are not in a main module
	modules   []string // patterns for all packages of their main modules
	unmatched []string // quoted patterns, about which the go command only warns
}

var unmatchedRE = regexp.MustCompile(`(?m)^go: warning: (".*") matched no packages`)

// selectPackages lists the packages. Dir is a flag -C, which comes first, and rest holds the other
// arguments of go vet. If go list rejects them, the selection is empty, and go vet reports why.
func selectPackages(dir, rest []string) (s selection) {
	args := slices.Concat([]string{"list"}, dir, []string{"-e", "-find", "-f={{.ImportPath}}{{with .Module}}{{if .Main}} {{.Dir}}{{end}}{{end}}"})
	for i := 0; i < len(rest); i++ {
		if rest[i] == "-c" || rest[i] == "--c" {
			i++ // its value
		} else if !vetFlag(rest[i]) {
			args = append(args, rest[i])
		}
	}
	var out, warnings bytes.Buffer
	if goCommand(args, &out, &warnings) != 0 {
		return s
	}
	for line := range strings.Lines(out.String()) {
		path, moduleDir, main := strings.Cut(strings.TrimSpace(line), " ")
		all := filepath.Join(moduleDir, "...")
		if main && path != "command-line-arguments" && !slices.Contains(s.modules, all) {
			s.modules = append(s.modules, all)
		}
		if s.paths = append(s.paths, path); !main && path != "command-line-arguments" {
			s.foreign = append(s.foreign, path)
		}
	}
	for _, m := range unmatchedRE.FindAllStringSubmatch(warnings.String(), -1) {
		s.unmatched = append(s.unmatched, m[1])
	}
	return s
}

// cacheFlags returns flags that keep go vet from reusing the empty result that it cached for a
// foreign package as a dependency. For the main module, see [unit.takenForAll].
func (s selection) cacheFlags() []string {
	if len(s.foreign) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("-cachekey=%x", sha256.Sum256([]byte(strings.Join(s.foreign, " "))))}
}

// keepSelected leaves the findings of the packages that the command line names. The go
// command prints those of others, too: what it has in its cache of a package that was
// looked at earlier, and is now a dependency.
func (f *findings) keepSelected(selected []string) {
	if len(selected) == 0 {
		return // rather too many than none
	}
	f.list = slices.DeleteFunc(f.list, func(d finding) bool {
		path := d.importPath()
		return !slices.Contains(selected, path) && !slices.Contains(selected, strings.TrimSuffix(path, "_test"))
	})
}

// vetFlag reports whether a flag is one of vet and the analyzers, which go list does not know.
func vetFlag(arg string) bool {
	name, ok := strings.CutPrefix(arg, "-")
	if !ok {
		return false
	}
	name, _, _ = strings.Cut(strings.TrimPrefix(name, "-"), "=")
	name, _, _ = strings.Cut(name, ".") // mapiter.sim
	return isAnalyzer(name) || slices.Contains(sharedFlags, name) || name == "c"
}

// sharedFlags lists the Boolean flags that apply to all analyzers.
var sharedFlags = []string{"sim", "test", "every"}

func isAnalyzer(name string) bool {
	return slices.ContainsFunc(passes.All(), func(a *analysis.Analyzer) bool { return a.Name == name })
}

// warnOfNewerGo explains a failure if dstvet's type checker is older than the go command, whose
// standard library it may not understand.
func warnOfNewerGo(dir []string, stderr io.Writer) {
	var out bytes.Buffer
	goCommand(slices.Concat([]string{"env"}, dir, []string{"GOVERSION"}), &out, io.Discard)
	installed := strings.TrimSpace(out.String())
	if goversion.Compare(goversion.Lang(runtime.Version()), goversion.Lang(installed)) < 0 {
		fmt.Fprintf(stderr, "dstvet: built with %s, but the go command is %s; install dstvet again with that version\n", runtime.Version(), installed)
	}
}
