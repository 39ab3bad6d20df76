package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd/cmdtest"
)

const skipsFile = ".ci/skips"

// A skipRule allows tests to skip. Its fields are patterns for [path.Match].
type skipRule struct {
	dir  string // such as ./sched, or * for any package
	test string // also covers the subtests
}

func readSkips(root fs.FS) (rules []skipRule, err error) {
	data, err := fs.ReadFile(root, skipsFile)
	if err != nil {
		return nil, err
	}
	for i, line := range strings.Split(string(data), "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		if len(fields) < 3 {
			return nil, fmt.Errorf("%s:%d: expected a package, a test and a reason, found %q", skipsFile, i+1, line)
		}
		rules = append(rules, skipRule{fields[0], fields[1]})
	}
	return rules, nil
}

func (r skipRule) allows(dir, test string) bool {
	if r.dir != "*" && r.dir != dir {
		return false
	}
	for ; test != "."; test = path.Dir(test) {
		if ok, _ := path.Match(r.test, test); ok { // a malformed pattern allows nothing
			return true
		}
	}
	return false
}

// An event is a line of go test -json; see "go doc test2json".
type event struct {
	Action, Package, Test string
	Output                string
	Key, Value            string // of an attribute
}

// A packageRun is what a package's tests have printed so far.
type packageRun struct {
	output []event
	ended  map[string]bool // tests that passed or skipped
}

// text returns the output of the tests that keep selects. The package's own output has the name "".
func (p *packageRun) text(keep func(test string) bool) string {
	var text strings.Builder
	for _, e := range p.output {
		if keep(e.Test) && !strings.HasPrefix(e.Output, "=== ") {
			text.WriteString(e.Output)
		}
	}
	return text.String()
}

// summarize prints about what go test would have printed without -json. It returns an error if a
// package failed, if none ran, or if a test skipped or lacked a tool without a rule that allows it.
func summarize(w io.Writer, r io.Reader, allowed []skipRule) error {
	var problems []string
	runs, passed := map[string]*packageRun{}, 0
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 1<<30)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			fmt.Fprintln(w, lines.Text())
			continue
		}
		p, dir := runs[e.Package], relative(e.Package)
		if p == nil {
			p = &packageRun{ended: map[string]bool{}}
			runs[e.Package] = p
		}
		isAllowed := func() bool {
			return slices.ContainsFunc(allowed, func(r skipRule) bool { return r.allows(dir, e.Test) })
		}
		switch {
		case e.Action == "build-output":
			fmt.Fprint(w, e.Output)
		case e.Action == "output":
			p.output = append(p.output, e)
		case e.Action == "attr" && e.Key == cmdtest.MissingAttr && !isAllowed():
			problems = append(problems, fmt.Sprintf("%s %s left out steps for lack of %s; install that in .ci/servers.sh", dir, e.Test, e.Value))
		case e.Test != "":
			p.ended[e.Test] = p.ended[e.Test] || e.Action == "pass" || e.Action == "skip"
			if e.Action == "skip" && !isAllowed() {
				fmt.Fprint(w, p.text(func(test string) bool { return test == e.Test }))
				problems = append(problems, fmt.Sprintf("%s %s skipped; install what it needs in .ci/servers.sh, or give the reason in %s", dir, e.Test, skipsFile))
			}
		case e.Action == "pass":
			if passed++; len(p.output) > 0 {
				fmt.Fprint(w, p.output[len(p.output)-1].Output) // the line that starts with "ok"
			}
			delete(runs, e.Package)
		case e.Action == "fail":
			fmt.Fprint(w, p.text(func(test string) bool { return !p.ended[test] })) // after a timeout, a test has no verdict
			problems = append(problems, dir+" failed")
			delete(runs, e.Package)
		}
	}
	if err := lines.Err(); err != nil {
		return err
	}
	if len(problems) > 0 {
		slices.Sort(problems)
		return errors.New("expected every test to run and pass, but\n\t" + strings.Join(slices.Compact(problems), "\n\t"))
	}
	if passed == 0 {
		return errors.New("expected the results of go test -json, found no package with tests")
	}
	return nil
}
