package report

import (
	"flag"
	"go/ast"
	"go/token"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// Sim leaves only what stays nondeterministic inside the simulator.
var Sim bool

// Tests includes what is found in _test.go files.
var Tests bool

// Every reports each place that has an effect, and not only the first of a function or package.
var Every bool

// AddFlags declares the flags that all passes share.
func AddFlags(fs *flag.FlagSet) {
	fs.BoolVar(&Sim, "sim", false, "report only what stays nondeterministic inside the simulator")
	fs.BoolVar(&Tests, "test", false, "report what is found in _test.go files too")
	fs.BoolVar(&Every, "every", false, "report every place, not only the first of a function or package")
}

// A Level says when a finding is one.
type Level int

const (
	Production Level = iota // the simulator makes it follow from the seed
	Always
)

// A Reporter reports the findings of one pass over one package.
type Reporter struct {
	pass *analysis.Pass
	idx  *Index
}

// New returns the reporter of a pass, which has to require [Ignores].
func New(pass *analysis.Pass) *Reporter {
	return &Reporter{pass, pass.ResultOf[Ignores].(*Index)}
}

// Ignored reports whether a directive covers pos, and notes that it was of use.
func (r *Reporter) Ignored(pos token.Pos) bool {
	return r.idx.match(r.pass.Analyzer.Name, pos)
}

// KeepDirectives notes that the analyzer's directives in or above n are of use. They may ignore a
// finding that only the analysis of the whole module has.
func (r *Reporter) KeepDirectives(n ast.Node) {
	r.Ignored(n.Pos())
	for _, d := range r.idx.All() {
		if n.Pos() <= d.from && d.from < n.End() {
			r.Ignored(d.from)
		}
	}
}

// Report reports d, unless a directive ignores it or it is outside of what was
// asked for. Directives are matched first: an ignore is in use at every level.
func (r *Reporter) Report(d analysis.Diagnostic, at Level) {
	if r.idx.Hides(r.pass.Fset, r.pass.Analyzer.Name, d.Pos) {
		return
	}
	if Sim && at == Production || !Tests && inTest(r.pass.Fset, d.Pos) {
		return
	}
	r.pass.Report(d)
}

func inTest(fset *token.FileSet, pos token.Pos) bool {
	return strings.HasSuffix(fset.File(pos).Name(), "_test.go")
}

// InTest reports whether a file is a test's.
func InTest(fset *token.FileSet, n ast.Node) bool { return inTest(fset, n.Pos()) }
