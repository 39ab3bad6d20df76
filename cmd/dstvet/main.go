package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis/unitchecker"

	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/passes"
)

// Exit codes: those of the go/analysis drivers, and 2 as in the go command.
const (
	exitError    = 1
	exitUsage    = 2
	exitFindings = 3
)

const usage = `Dstvet finds sources of nondeterminism in Go programs.

Usage:

	dstvet [flags] [packages]
	go vet -vettool=$(which dstvet) [flags] [packages]
	dstvet help [analyzer]

Flags:

	-ci        report only serious findings: nondeterminism that reaches data (not under go vet)
	-sim       report only nondeterminism that remains in simulation
	-test      include findings in _test.go files
	-NAME      run only this analyzer; -NAME=false disables it
	-every     report every place, not only the first of a function or package
	-baseline=FILE
	           treat the findings in FILE as known; implies -every (not under go vet)
	-accept    add the findings to the baseline
	-json      print findings as JSON
	-sarif     print findings as SARIF 2.1.0
	-fix       apply the suggested fixes
	-diff      print the suggested fixes as a diff

The build flags of go vet also apply.
`

func main() {
	args := os.Args[1:]
	if isProtocol(args) {
		if os.Getenv("GOGC") == "" {
			debug.SetGCPercent(400) // a process analyzes one package, and frees little of it
		}
		passes.AddFlags(flag.CommandLine)
		flag.String("cachekey", "", "cache results separately for each `key`")
		unitchecker.Main(forUnit(args)...) //dst:ignore wallclock its debug log
		return
	}
	os.Exit(run(args, os.Stdout, os.Stderr))
}

// isProtocol reports whether go vet is calling.
func isProtocol(args []string) bool {
	if len(args) == 0 || slices.ContainsFunc(args, func(a string) bool { return strings.HasPrefix(strings.TrimLeft(a, "-"), "baseline") && a[0] == '-' }) {
		return false
	}
	return strings.HasSuffix(args[len(args)-1], ".cfg") ||
		slices.ContainsFunc(args, func(a string) bool { return a == "-flags" || strings.HasPrefix(a, "-V=") })
}

// A request is what the command line asks for; rest is go vet's.
type request struct {
	json, sarif, fix, diff bool
	baseline               string
	accept, ci             bool
	rest                   []string
}

func parse(args []string) (request, error) {
	var q request
	for i := 0; i < len(args); i++ {
		a := args[i]
		if a == "--" {
			q.rest = append(q.rest, args[i:]...)
			break
		}
		name := strings.TrimPrefix(strings.TrimPrefix(a, "-"), "-")
		switch {
		case !strings.HasPrefix(a, "-"):
			q.rest = append(q.rest, a)
		case name == "json":
			q.json = true
		case name == "sarif":
			q.sarif = true
		case name == "fix":
			q.fix = true
		case name == "diff":
			q.diff = true
		case name == "ci" || name == "ci=true" || name == "ci=false":
			q.ci = name != "ci=false"
		case name == "accept" || name == "accept=true" || name == "accept=false":
			q.accept = name != "accept=false"
		case name == "baseline" || strings.HasPrefix(name, "baseline="):
			if _, q.baseline, _ = strings.Cut(name, "="); name == "baseline" && i+1 < len(args) {
				i++
				q.baseline = args[i]
			}
			if q.baseline == "" || q.baseline[0] == '-' {
				return q, errors.New("-baseline needs a file, as in -baseline=dstvet.txt")
			}
		case name == "vettool" || strings.HasPrefix(name, "vettool="):
			return q, errors.New("dstvet is the -vettool itself: run go vet for another one")
		default:
			q.rest = append(q.rest, a)
		}
	}
	n := 0
	for _, b := range []bool{q.json, q.sarif, q.fix || q.diff} {
		if b {
			n++
		}
	}
	switch {
	case n > 1:
		return q, errors.New("expected one of -json, -sarif and -fix/-diff at most")
	case q.accept && q.baseline == "":
		return q, errors.New("-accept needs -baseline=FILE, to which it writes")
	case q.ci && (q.fix || q.diff):
		return q, errors.New("-fix and -diff apply to all findings, so they cannot be used with -ci")
	case q.baseline != "" && (q.fix || q.diff):
		return q, errors.New("-fix and -diff apply to all findings, so they cannot be used with -baseline")
	}
	return q, nil
}

func run(args []string, stdout, stderr io.Writer) int {
	if len(args) == 0 {
		fmt.Fprint(stderr, usage)
		return exitUsage
	}
	switch args[0] {
	case "help":
		return help(args[1:], stdout, stderr)
	case "-h", "-help", "--help":
		fmt.Fprint(stdout, usage)
		return 0
	}
	q, err := parse(args)
	if err != nil {
		fmt.Fprintf(stderr, "dstvet: %v\n", err)
		return exitUsage
	}
	self, err := os.Executable()
	if err != nil {
		fmt.Fprintf(stderr, "dstvet: cannot find the dstvet executable to pass to go vet: %v\n", err)
		return exitError
	}
	vet := []string{"vet", "-vettool=" + self}
	var dir []string // -C, which must come first
	if len(q.rest) > 0 && strings.HasPrefix(strings.TrimLeft(q.rest[0], "-"), "C") && strings.HasPrefix(q.rest[0], "-") {
		n := 1
		if q.rest[0] == "-C" || q.rest[0] == "--C" {
			n = min(2, len(q.rest))
		}
		dir, q.rest = q.rest[:n], q.rest[n:]
		vet = slices.Concat(vet[:1], dir, vet[1:])
	}
	if q.baseline != "" {
		q.rest = slices.Insert(q.rest, 0, "-every")
	}
	line, err := parseVetLine(q.rest)
	if err == nil && q.ci {
		err = line.checkForCI()
	}
	if err != nil {
		fmt.Fprintf(stderr, "dstvet: %v\n", err)
		return exitUsage
	}
	if q.baseline != "" {
		q.baseline = inDir(dir, q.baseline)
		if _, err := readBaseline(q.baseline, q.accept); err != nil { // before the analysis, which may take minutes
			fmt.Fprintf(stderr, "dstvet: %v\n", err)
			return exitError
		}
	}
	selected := selectPackages(dir, q.rest)
	if len(selected.unmatched) > 0 {
		fmt.Fprintf(stderr, "dstvet: no packages match %s: check the path and the build tags\n", strings.Join(selected.unmatched, ", "))
		return exitError
	}
	vet = append(vet, selected.cacheFlags()...)
	if q.fix || q.diff {
		vet = append(vet, "-fix")
		if q.diff {
			vet = append(vet, "-diff")
		}
		return goCommand(append(vet, q.rest...), stdout, stderr)
	}
	var out bytes.Buffer
	code := 0
	if !q.ci {
		code = goCommand(append(append(vet, "-json"), q.rest...), &out, stderr)
	}
	found, err := decode(&out)
	if err != nil {
		fmt.Fprintf(stderr, "dstvet: cannot parse the output of go vet: %v\n", err)
		return exitError
	}
	found.keepSelected(selected.paths)
	// A simulation controls all that the analysis of the whole module finds.
	if code != exitUsage && !line.has("sim") {
		// If go vet has failed, it has said why.
		if err := found.addSerious(dir, line, selected, stderr); err != nil && code == 0 {
			found.errors = append(found.errors, err.Error())
		}
	}
	for _, e := range found.errors {
		fmt.Fprintf(stderr, "dstvet: %s\n", e)
		code = max(code, exitError)
	}
	if code == exitError {
		warnOfNewerGo(dir, stderr)
	}
	if q.baseline != "" {
		if err := q.applyBaseline(found, selected, code == 0, stderr); err != nil {
			fmt.Fprintf(stderr, "dstvet: %v\n", err)
			code, found.errors = max(code, exitError), append(found.errors, err.Error())
		}
	}
	if code != 0 && len(found.errors) == 0 {
		found.errors = append(found.errors, "go vet failed: some packages were not analyzed")
	}
	if err := q.print(found, stdout); err != nil {
		fmt.Fprintf(stderr, "dstvet: %v\n", err)
		return exitError
	}
	listsFindings := !q.json && !q.sarif && len(found.list) > 0
	switch {
	case q.ci && code == 0:
		fmt.Fprintf(stderr, "dstvet: %s\n", found.summaryForCI())
	case listsFindings && !q.ci && !line.has("sim"):
		fmt.Fprintf(stderr, "dstvet: %s\n", found.summary())
	}
	if code == 0 && listsFindings {
		return exitFindings
	}
	return code
}

// print prints the findings in the requested format. Text leaves out and removes the known ones.
func (q request) print(found *findings, stdout io.Writer) error {
	switch {
	case q.json:
		return found.printJSON(stdout)
	case q.sarif:
		return found.printSARIF(stdout)
	}
	found.list = slices.DeleteFunc(found.list, finding.known)
	found.list = append(found.withLevel(sarif.Error), found.withLevel(sarif.Warning)...)
	return found.printText(stdout)
}

// inDir returns a path as the go command would see it after a flag -C, if there is one.
func inDir(flag []string, path string) string {
	if len(flag) == 0 || filepath.IsAbs(path) {
		return path
	} else if len(flag) == 2 {
		return filepath.Join(flag[1], path)
	}
	_, dir, _ := strings.Cut(flag[0], "=")
	return filepath.Join(dir, path)
}

// goCommand runs the go command and returns its exit code.
func goCommand(args []string, stdout, stderr io.Writer) int {
	cmd := exec.Command("go", args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, stdout, stderr
	err := cmd.Run() //dst:ignore escape go vet does the loading
	if ee, ok := errors.AsType[*exec.ExitError](err); ok && ee.ExitCode() > 0 {
		return ee.ExitCode()
	}
	if err != nil {
		fmt.Fprintf(stderr, "dstvet: cannot run go %s: %v\n", args[0], err)
		return exitError
	}
	return 0
}

// help prints the list of analyzers, or the documentation of one.
func help(names []string, stdout, stderr io.Writer) int {
	if len(names) == 0 {
		fmt.Fprint(stdout, usage, "\nAnalyzers:\n\n")
		for _, a := range passes.All() {
			title, _, _ := strings.Cut(a.Doc, "\n")
			_, title, _ = strings.Cut(title, ": ")
			fmt.Fprintf(stdout, "\t%-12s %s\n", a.Name, title)
		}
		fmt.Fprint(stdout, "\nRun dstvet help NAME for more.\n")
		return 0
	}
	for _, name := range names {
		i := 0
		all := passes.All()
		for i < len(all) && all[i].Name != name {
			i++
		}
		if i == len(all) {
			fmt.Fprintf(stderr, "dstvet: no analyzer %q: run dstvet help for the list\n", name)
			return exitUsage
		}
		fmt.Fprintf(stdout, "%s\n%s\n", strings.TrimSpace(all[i].Doc), all[i].URL)
	}
	return 0
}
