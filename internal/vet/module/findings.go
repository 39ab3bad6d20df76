package module

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/vet/report"
)

// reportFlow reports the origin of a flow that has reached data. The flow may be nil.
func (c *checker) reportFlow(f *flow, why cause, chain []string) {
	if f != nil && f.use() != nil {
		c.report(f.origin, why, chain, f)
	}
}

// report adds a finding at n. Chain leads from n to the source, and f is its flow, or nil.
func (c *checker) report(n node, why cause, chain []string, f *flow) {
	finding := Finding{Analyzer: why.analyzer, Message: c.name(n) + " " + why.does}
	if holder := c.enclosing(n); holder != nil && holder.root != nil {
		path := slices.Concat(c.path(holder), chain)
		finding.Message = "deterministic code " + why.does + ": " + strings.Join(path, " → ")
	}
	if f != nil {
		finding.Message += "; " + c.describe(f)
		finding.Use = c.fset.Position(f.use().at.Node().Pos())
	}
	c.add(n, c.named(n), finding)
}

// describe says what becomes of a flow's value.
func (c *checker) describe(f *flow) string {
	if f.tie.Valid() {
		return "the sort in " + c.name(f.tie) + " leaves ties, so compare the map's key too"
	}
	description := cmp.Or(f.subject, "the value") + " " + f.use().what
	if user := c.name(f.use().at); user != c.name(f.origin) && !strings.HasSuffix(description, " "+user) {
		description += " in " + user
	}
	return description
}

// named returns the part of n at which the analyzers of single packages report it, so that their
// findings, directives and baseline entries are these findings' too.
func (c *checker) named(n node) ast.Node {
	x := n.Node()
	if call, ok := x.(*ast.CallExpr); ok && !c.isMapOrder(n) {
		x = call.Fun
	}
	if selector, ok := x.(*ast.SelectorExpr); ok {
		return selector.Sel
	}
	return x
}

// isHidden reports whether a finding of an analyzer at the syntax near n is ignored or generated.
func (p *program) isHidden(n node, at ast.Node, analyzer string) bool {
	pkg := p.packages[n.Inspector()]
	if p.directives[pkg] == nil {
		p.directives[pkg] = report.NewIndex(pkg.Fset, pkg.Syntax)
	}
	names := []string{analyzer, deterministic}
	if analyzer == wallclock {
		names = append(names, globalrand) // which reports a clock that seeds a generator
	}
	return slices.ContainsFunc(names, func(name string) bool { return p.directives[pkg].Hides(pkg.Fset, name, at.Pos()) })
}

// add completes a finding at the syntax near n, and adds it if it was asked for.
func (c *checker) add(n node, at ast.Node, finding Finding) {
	holder := c.enclosing(n)
	fromSelectedRoot := holder != nil && holder.root != nil && c.isSelected(holder.root.syntax)
	if !c.isSelected(n) && !fromSelectedRoot || c.isHidden(n, at, finding.Analyzer) {
		return
	}
	end := at.End()
	if loop, ok := at.(*ast.RangeStmt); ok {
		end = loop.X.End()
	}
	finding.holder = holder
	finding.Package = c.packages[n.Inspector()].PkgPath
	finding.Pos, finding.End = c.fset.Position(at.Pos()), c.fset.Position(end)
	if !c.reported[finding.Pos] {
		c.reported[finding.Pos] = true
		c.result.Findings = append(c.result.Findings, finding)
	}
}

// foldLeaks replaces the findings behind one call of an interface's method by a single one, if they
// are many. Such a call leads into a subsystem that was never meant to be deterministic, such as a
// scheduler, and what is wrong, if anything, is the call.
func (c *checker) foldLeaks() {
	const most = 10
	behind := map[node]int{}
	for _, finding := range c.result.Findings {
		for _, call := range c.interfaceCalls(finding.holder) {
			behind[call]++
		}
	}
	var leaks []node
	c.result.Findings = slices.DeleteFunc(c.result.Findings, func(finding Finding) bool {
		calls := c.interfaceCalls(finding.holder)
		if len(calls) == 0 || behind[calls[0]] <= most {
			return false
		}
		leaks = append(leaks, calls[0])
		return true
	})
	for _, call := range leaks {
		does := fmt.Sprintf("reaches %d sources of nondeterminism, which -every lists, through one call", behind[call])
		c.report(call, cause{analyzer: deterministic, does: does}, c.called(call), nil)
	}
}

// interfaceCalls returns the calls of interface methods on the path to f, outermost first. It omits
// those of the root itself, which is how a state machine runs its commands.
func (c *checker) interfaceCalls(f *function) []node {
	var calls []node
	for ; f != nil && f.parent != nil && f.parent != f.root; f = f.parent {
		if _, isCall := f.via.Node().(*ast.CallExpr); !isCall || !c.isDynamic(f.via) {
			continue
		}
		if _, isMethod := c.callee(f.via).(*types.Func); isMethod {
			calls = append(calls, f.via)
		}
	}
	slices.Reverse(calls)
	return calls
}
