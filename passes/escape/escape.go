package escape

import (
	_ "embed"
	"go/ast"
	"strings"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes/internal/doc"
	"github.com/dstkit/dst/passes/internal/site"
)

//go:embed doc.go
var text string

// Analyzer reports what a simulator cannot make deterministic.
var Analyzer = &analysis.Analyzer{
	Name:     "escape",
	Doc:      doc.Of(text),
	URL:      doc.URL("escape"),
	Run:      run,
	Requires: []*analysis.Analyzer{order.Analyzer, report.Ignores},
}

func run(pass *analysis.Pass) (any, error) {
	fx := pass.ResultOf[order.Analyzer].(*order.Result)
	rep := report.New(pass)
	for _, c := range []site.Check{
		{Kind: effect.Exec, Level: report.Always, Does: "runs another program, for which a simulation needs a stand-in"},
		{Kind: effect.Plugin, Level: report.Always, Does: "loads a plugin, which cannot be simulated"},
		{Kind: effect.Cgo, Level: report.Always, Does: "calls C, which the simulator sees only under dst.Executable"},
		{Kind: effect.Syscall, Level: report.Always, Does: "makes system calls that the simulator does not see"},
		{Kind: effect.Trapped, Does: "makes system calls that only a simulation on amd64 sees"},
	} {
		c.Quiet = entersSimulator
		c.Report(pass, rep, fx.Info)
	}
	for _, pos := range fx.Unsure {
		rep.Ignored(pos) // a directive there may be for dstvet -ci
	}
	for _, l := range fx.Loops {
		if !l.PointerKeys {
			continue // mapiter's
		}
		seen := l.Seen[0]
		msg := "the order of iteration over map " + l.Name + " depends on addresses, its keys being or holding pointers, and can be seen: " + seen.What
		if seen.Chain != "" {
			msg += " (" + effect.Link(l.Func.Name, seen.Chain) + ")"
		}
		rep.Report(analysis.Diagnostic{Pos: l.Node.Pos(), End: l.HeadEnd, Message: msg}, report.Production)
	}
	for _, f := range fx.Funcs {
		if !f.Holds() {
			c := &checker{pass: pass, rep: rep, fx: fx.Info, fn: f}
			c.check()
		}
	}
	return nil, nil
}

// A checker looks through one function.
type checker struct {
	pass *analysis.Pass
	rep  *report.Reporter
	fx   *effect.Info
	fn   *effect.Func

	parses bool // the function makes numbers of text
	stacks []ast.Node
}

func (c *checker) found(n ast.Node, at report.Level, msg string) {
	c.rep.Report(analysis.Diagnostic{Pos: n.Pos(), End: n.End(), Message: msg}, at)
}

func (c *checker) check() {
	ast.PreorderStack(c.fn.Node, nil, func(n ast.Node, stack []ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			c.call(call, stack)
		}
		return true
	})
	if c.parses {
		for _, n := range c.stacks {
			c.found(n, report.Production, "parses a stack: goroutine ids and addresses in it differ from run to run")
		}
	}
}

// entersSimulator reports whether a site calls dst itself, whose workers and stubs are no escape.
func entersSimulator(s effect.Site) bool {
	return s.Far && strings.HasPrefix(s.Obj.Pkg().Path()+"/", "github.com/dstkit/dst/")
}
