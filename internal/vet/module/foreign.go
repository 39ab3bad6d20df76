package module

import (
	"go/ast"
	"maps"
	"slices"

	"golang.org/x/tools/go/packages"

	"github.com/dstkit/dst/internal/vet/effect"
)

// foreignDepth is how many packages deep a call into another module is followed.
const foreignDepth = 3

// foreignSources returns the functions outside of p that its roots call and that return a source's
// value, such as uuid.New, by their qualified names. It loads only the packages that declare them.
func (p *program) foreignSources(config packages.Config, depth int) (map[string]source, error) {
	called, paths := p.foreignCallees()
	if len(paths) == 0 || depth == 0 {
		return nil, nil
	}
	config.Tests = false
	pkgs, err := packages.Load(&config, paths...) //dst:ignore escape the go command does the loading
	if err != nil {
		return nil, err
	}
	other := newProgram(slices.DeleteFunc(pkgs, func(pkg *packages.Package) bool { return pkg.IllTyped }))
	other.reach(slices.DeleteFunc(slices.Clone(other.functions), func(f *function) bool {
		return f.object == nil || !called[qualified(f.object)]
	}))
	deeper, err := other.foreignSources(config, depth-1)
	if err != nil {
		return nil, err
	}
	return other.returnedSources(deeper), nil
}

// foreignCallees returns the names of the foreign functions that the roots call for data, and the
// paths of their packages.
func (p *program) foreignCallees() (called map[string]bool, paths []string) {
	called = map[string]bool{}
	declaring := map[string]bool{}
	for n := range p.reached() {
		if _, ok := n.Node().(*ast.CallExpr); !ok {
			continue
		}
		for _, callee := range p.callees(n) {
			if callee.body != nil || callee.object.Pkg() == nil || callee.signature.Results().Len() == 0 {
				continue
			}
			pkg := callee.object.Pkg()
			// A workflow engine records what it returns, and gives the same again in a replay.
			trusted := effect.IsStd(pkg.Path()) || isTelemetryPackage(pkg) || p.frameworkOf(pkg).replays
			if !trusted && !p.own[pkg] && effect.IsData(callee.signature.Results().At(0).Type()) {
				called[qualified(callee.object)] = true
				declaring[pkg.Path()] = true
			}
		}
	}
	return called, slices.Sorted(maps.Keys(declaring))
}

// returnedSources returns the roots that return a clock's or a random value, by their qualified
// names. Libraries use other sources for settings and scratch files, which rarely change a result.
func (p *program) returnedSources(foreign map[string]source) map[string]source {
	returned := map[string]source{}
	for n := range p.reached() {
		s, ok := p.sourceAt(n, foreign)
		if !ok {
			continue
		}
		// The analyzers of single packages see through other modules, so their names apply again.
		switch s.cause.indirect() {
		case clock.indirect():
			s.cause = clock
		case randomness.indirect():
			s.cause = randomness
		default:
			continue
		}
		if v := p.variable(s.at); v != nil && v.IsField() && effect.IsData(v.Type()) {
			continue // the value is the caller's, who may have parsed it
		}
		for _, exit := range p.follow(s, toRoots).exits {
			name := qualified(exit.from.object)
			if _, known := returned[name]; !known {
				chain := []string{effect.Name(exit.from.object), s.chain[len(s.chain)-1]}
				returned[name] = source{cause: s.cause, chain: chain}
			}
		}
	}
	return returned
}
