package programs

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/gocmd"
)

// A builder compiles the programs of one binary.
type builder struct {
	parent  *gocmd.Invocation // builds the test
	test    source            // where the parent runs
	profile string            // the test's profile for profile-guided optimization, or "off"
	temp    string            // removed after the build

	variables map[string]string // see [Request]
	hasTwins  bool              // checkTwins has found some
}

// A source is a module in which the go command builds programs.
type source struct {
	dir     string // the module's root
	work    string // its go.work file, or ""
	version string // a module version or a git commit; "" for the user's working tree
	wraps   string // in a wrapper module, the package that it was written for
}

// A target is a program that has been found.
type target struct {
	source source
	path   string // import path
	files  string // if it was named by its files, their absolute paths, separated by zero bytes
}

// patterns returns the arguments that name t to the go command.
func (t target) patterns() []string { return strings.Split(cmp.Or(t.files, t.path), "\x00") }

func newBuilder(parent *gocmd.Invocation) (*builder, error) {
	temp, err := os.MkdirTemp(gocmd.Absolute(parent.Dir, os.TempDir()), "dst-programs-")
	if err != nil {
		return nil, fmt.Errorf("%w; set TMPDIR to a writable directory", err)
	}
	b := &builder{parent: parent, temp: temp, profile: "off"}
	b.test = b.testSource()
	return b, nil
}

func (b *builder) close() { _ = os.RemoveAll(b.temp) } // a leftover is harmless

// build builds everything that a request names.
func build(parent *gocmd.Invocation, req Request) (Response, error) {
	b, err := newBuilder(parent)
	if err != nil {
		return Response{}, err
	}
	defer b.close()
	if err := b.checkTwins(b.locateAll(req.Swapped)); err != nil {
		return Response{}, err
	}
	if !b.hasTwins && len(req.Calls) == 0 {
		return Response{Swaps: hasSwapTag(parent)}, nil
	}
	calls, err := b.locate(req.Calls)
	if err != nil {
		return Response{}, err
	}
	b.profile, b.variables = b.testProfile(calls), req.Variables
	byFunc := map[Func][]Call{}
	for _, c := range calls {
		byFunc[c.Func] = append(byFunc[c.Func], c)
	}
	programs, programsErr := b.programs(byFunc[Main])
	builds, executablesErr := b.executables(byFunc[Executable])
	for _, p := range programs {
		builds = append(builds, linked.Build{Names: p.Names, Path: p.Path, Digest: p.digest})
	}
	swaps := hasSwapTag(parent) || b.hasTwins
	return Response{Programs: programs, Bundle: linked.Bundle(builds), Swaps: swaps}, errors.Join(programsErr, executablesErr)
}

// programs compiles the programs that calls of dst.Main name, in the order of their first names.
func (b *builder) programs(calls []Call) ([]Program, error) {
	targets, callers, err := b.resolveAll(calls)
	if err != nil {
		return nil, err
	}
	paths := map[source][]string{}
	for _, t := range targets {
		paths[t.source] = append(paths[t.source], t.path)
	}
	compile := b.compile
	if slices.ContainsFunc(calls, usesAntithesis) {
		compile = b.compileWithAssertions
	}
	var list []Program
	var errs []error
	compiled := map[source]graph{}
	for _, t := range targets {
		first := callers[t][0]
		if compiled[t.source] == nil {
			if compiled[t.source], err = compile(t.source, paths[t.source]); err != nil {
				return nil, errors.Join(append(errs, first.wrap(err))...)
			}
			if t.source.version == "" {
				if err := b.checkTwins(compiled[t.source].dirs()); err != nil {
					return nil, err
				}
			}
		}
		p, err := compiled[t.source].program(t)
		if err != nil {
			errs = append(errs, first.wrap(b.explainCgo(err, t, first)))
		}
		p.digest = b.digest(compiled[t.source], t)
		for _, c := range callers[t] {
			p.Names = append(p.Names, c.Name)
		}
		list = append(list, p)
	}
	return list, errors.Join(errs...)
}

// digest identifies the code of a compiled program. It is "" if the program did not compile.
func (b *builder) digest(g graph, t target) string {
	packages, err := g.closure(t)
	if err != nil {
		return ""
	}
	h := sha256.New()
	fmt.Fprintf(h, "%q %q\n", g[t.path].DefaultGODEBUG, b.variableFlags(packages))
	for _, p := range packages {
		fmt.Fprintln(h, p.BuildID)
	}
	return fmt.Sprintf("%.8x", h.Sum(nil))
}

// resolveAll returns the distinct programs, and for each the first call of each of its names.
func (b *builder) resolveAll(calls []Call) (targets []target, callers map[target][]Call, err error) {
	calls = slices.SortedFunc(slices.Values(calls), func(x, y Call) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.File, y.File), cmp.Compare(x.Line, y.Line))
	})
	calls = slices.CompactFunc(calls, func(x, y Call) bool { return x.Name == y.Name && x.dir == y.dir })
	callers = map[target][]Call{}
	var (
		errs     []error
		previous Call
		meaning  target // of previous
	)
	for _, c := range calls {
		switch t, err := b.resolve(c); {
		case err != nil:
			errs = append(errs, c.wrap(err))
		case c.Name != previous.Name:
			if callers[t] == nil {
				targets = append(targets, t)
			}
			callers[t] = append(callers[t], c)
			previous, meaning = c, t
		case t != meaning:
			errs = append(errs, c.wrap(fmt.Errorf("expected a name to mean one program in a test binary, found %s here and %s at %s:%d; use import paths",
				t.path, meaning.path, previous.File, previous.Line)))
		}
	}
	return targets, callers, errors.Join(errs...)
}

// compile compiles packages of one source, and their dependencies.
func (b *builder) compile(s source, paths []string) (graph, error) {
	c, err := b.buildCommand(s)
	if err != nil {
		return nil, err
	}
	if b.swaps(s) {
		if err := b.swapImports(c, paths); err != nil {
			return nil, err
		}
	}
	covered, err := b.cover(c, s, paths)
	if err != nil {
		return nil, err
	}
	c.env = gocmd.WithRareCollections(c.env)
	g, err := c.list(paths, "-deps", "-export")
	for _, path := range covered {
		if p := g[path]; p != nil {
			p.covered = true
		}
	}
	for _, p := range g {
		p.swapped = b.swaps(s)
	}
	return g, err
}
