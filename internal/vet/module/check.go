package module

import (
	"go/ast"
	"go/token"
	"iter"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
)

// A Request says what to check.
type Request struct {
	Dir        string   // "" for the working directory
	BuildFlags []string // of the go command
	Modules    []string // patterns for the packages to load
	Selected   []string // import paths of the packages to report on
	Every      bool     // list all findings behind a call, however many
	Tests      bool     // report on _test.go files too
}

// A Finding is nondeterminism that reaches data.
type Finding struct {
	Analyzer string
	Package  string
	Pos, End token.Position
	Message  string
	Use      token.Position // where the value is used as data, if valid

	holder *function // nil outside of functions
}

// A Result is the outcome of a check.
type Result struct {
	Findings []Finding
	Roots    int      // that lie in a selected package, or reach one
	Errors   []string // of selected packages that do not compile
	Skipped  []string // other packages that do not compile
}

// Check loads the packages, and returns the findings that lie in a selected package or that a root
// in such a package reaches.
func Check(request Request) (*Result, error) {
	config := packages.Config{
		Mode:       packages.LoadSyntax | packages.NeedForTest,
		Dir:        request.Dir,
		BuildFlags: request.BuildFlags,
		Tests:      request.Tests,
		Fset:       token.NewFileSet(),
	}
	pkgs, err := packages.Load(&config, request.Modules...) //dst:ignore escape the go command does the loading
	if err != nil {
		return nil, err
	}
	c := &checker{
		fset:     config.Fset,
		selected: map[string]bool{},
		followed: map[node]bool{},
		reported: map[token.Position]bool{},
	}
	for _, path := range request.Selected {
		c.selected[path] = true
	}
	c.program = newProgram(c.wellTyped(pkgs))

	// The selected roots go first, so that code which others reach too is attributed to them.
	roots := c.findRoots()
	c.reach(slices.DeleteFunc(slices.Clone(roots), func(f *function) bool { return !c.isSelected(f.syntax) }))
	c.reach(roots)
	c.result.Roots = c.countRoots()
	c.foreign, err = c.foreignSources(config, foreignDepth)
	if err != nil {
		return nil, err
	}
	for _, file := range c.files {
		c.checkFile(file)
	}
	if !request.Every {
		c.foldLeaks()
	}
	return &c.result, nil
}

type checker struct {
	*program
	fset     *token.FileSet
	selected map[string]bool
	foreign  map[string]source
	followed map[node]bool // the places of sources
	reported map[token.Position]bool
	result   Result
}

// wellTyped returns the packages that can be analyzed, and notes the others in the result.
func (c *checker) wellTyped(pkgs []*packages.Package) []*packages.Package {
	var good []*packages.Package
	for _, pkg := range pkgs {
		switch {
		case !pkg.IllTyped:
			good = append(good, pkg)
		case c.selected[pkg.PkgPath] || c.selected[pkg.ForTest]:
			packages.Visit([]*packages.Package{pkg}, nil, func(pkg *packages.Package) {
				if len(pkg.Errors) > 0 {
					c.result.Errors = append(c.result.Errors, strings.TrimPrefix(pkg.Errors[0].Error(), "-: "))
				}
			})
		default:
			c.result.Skipped = append(c.result.Skipped, pkg.PkgPath)
		}
	}
	slices.Sort(c.result.Errors)
	c.result.Errors = slices.Compact(c.result.Errors)
	return good
}

func (c *checker) isSelected(n node) bool {
	pkg := c.packages[n.Inspector()]
	return c.selected[pkg.PkgPath] || c.selected[pkg.ForTest]
}

func (c *checker) countRoots() int {
	counted := map[token.Position]bool{} // a package with tests is loaded twice
	for _, f := range c.functions {
		if f.root != nil && c.isSelected(f.syntax) {
			counted[c.fset.Position(f.root.body.Pos())] = true
		}
	}
	return len(counted)
}

// reached yields the nodes of the functions that a root reaches.
func (p *program) reached() iter.Seq[node] {
	return func(yield func(node) bool) {
		for _, f := range p.functions {
			if f.root == nil {
				continue
			}
			for n := range f.own() {
				if !yield(n) {
					return
				}
			}
		}
	}
}

func (c *checker) checkFile(file node) {
	// A package is loaded once more with its tests, but only the first copy has all its callers.
	isCopy := c.packages[file.Inspector()].ForTest != ""
	if isCopy && !report.InTest(c.fset, file.Node()) {
		return
	}
	_, misplaced := report.Marks(file.Node().(*ast.File))
	for _, directive := range misplaced {
		c.add(file, directive, Finding{Analyzer: deterministic, Message: report.MisplacedMark})
	}
	for n := range file.Preorder() {
		c.checkOrder(n)
		if f := c.enclosing(n); f != nil && f.root != nil {
			c.checkRoot(n, f)
		}
	}
}

// checkOrder reports the order of a map, which matters in all code.
func (c *checker) checkOrder(n node) {
	if f, m := c.mapOrder(n); f != nil {
		analyzer := mapiter
		if f.keys.of != nil && order.HoldsPointer(f.keys.of.Key()) {
			analyzer = escape
		}
		c.reportFlow(f, cause{analyzer: analyzer, does: "depends on the order of map " + written(m)}, nil)
	}
}

// checkRoot reports the sources that matter only in a function f that a root reaches.
func (c *checker) checkRoot(n node, f *function) {
	if f.root.framework.replays {
		if what := c.blocksNatively(n); what != "" {
			c.reportAction(n, what+", which a replay does not repeat")
			return
		}
	}
	finishing := cause{analyzer: deterministic, does: "depends on the order in which goroutines finish"}
	if code, ok := c.launched(n); ok {
		if !c.isAwaited(n) && !c.runsOnlyTelemetry(code) {
			c.reportAction(n, "starts a goroutine and does not wait for it")
		}
		c.reportFlow(c.finishingOrder(n), finishing, nil)
	}
	if channel, ok := c.received(n); ok {
		c.reportFlow(c.arrivalOrder(n, channel), finishing, nil)
	}
	if _, ok := n.Node().(*ast.SelectStmt); ok {
		c.reportFlow(c.choice(n), cause{analyzer: deterministic, does: "depends on which case of a select is ready"}, nil)
	}
	if c.exempt[c.bySyntax[n]] {
		c.reportFlow(c.captured(n), cause{analyzer: deterministic, does: "depends on a callback that a replay skips"}, nil)
	}
	if s, ok := c.sourceAt(n, c.foreign); ok {
		c.checkSource(s)
	}
}

func (c *checker) checkSource(s source) {
	if c.followed[s.at] || c.isHidden(s.at, c.named(s.at), s.cause.analyzer) {
		return
	}
	c.followed[s.at] = true
	goal := toDataOrPackage
	if s.cause == replaying {
		goal = toCommands
	}
	f := c.follow(s, goal)
	c.reportFlow(f, s.cause, s.chain)
	for _, exit := range f.exits {
		wrapper := c.packages[exit.from.syntax.Inspector()].Name + "." + c.name(exit.from.syntax)
		c.checkSource(source{at: exit.call, cause: s.cause.indirect(), chain: slices.Concat([]string{wrapper}, s.chain)})
	}
}

// blocksNatively says how n uses time, concurrency or I/O that a workflow engine does not control.
func (c *checker) blocksNatively(n node) string {
	_, launches := c.launched(n)
	_, receives := c.received(n)
	if launches {
		return "starts a goroutine"
	}
	for clause := range n.Enclosing((*ast.CommClause)(nil)) {
		if comm := clause.Node().(*ast.CommClause).Comm; comm != nil && clause.Child(comm).Contains(n) {
			return "" // the select is reported
		}
	}
	switch n.Node().(type) {
	case *ast.SelectStmt, *ast.SendStmt:
		return "uses a channel"
	case *ast.CallExpr:
		switch name := c.calleeName(n); {
		case name == "time.Sleep":
			return "sleeps"
		case causes[name] == network:
			return "uses the network"
		}
	}
	if receives {
		return "uses a channel"
	}
	return ""
}

// called returns the end of a finding's chain: the function that n calls, if it is a call.
func (c *checker) called(n node) []string {
	if _, isCall := n.Node().(*ast.CallExpr); !isCall {
		return nil
	}
	return []string{effect.Name(c.callee(n))}
}

// reportAction reports a statement or a call that is wrong by itself, whatever becomes of its value.
func (c *checker) reportAction(n node, does string) {
	analyzer := deterministic
	if strings.HasPrefix(c.calleeName(n), "time.") {
		analyzer = wallclock
	}
	c.report(n, cause{analyzer: analyzer, does: does}, c.called(n), nil)
}

// runsOnlyTelemetry reports whether the code of a goroutine only writes logs, metrics or traces.
func (c *checker) runsOnlyTelemetry(code node) bool {
	if _, literal := code.Node().(*ast.FuncLit); literal {
		return c.onlyReports(code, 0)
	}
	return c.callOnlyReports(code, 0)
}
