// Package onefault holds the rules of dst hunt -faults: which calls of a test get a fault, in which
// order, and what a run with one fault shows when it is compared with the run without.
//
// The rules prefer missing a bug to a false finding. A test that fails skips its own cleanup, and a
// test that ignores an error goes on with bad values, so neither of those may be blamed on the program.
package onefault

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/event"
)

// Code classifies the frames of a module's tests by their source. It is safe for concurrent use.
type Code struct {
	module     string          // its directory
	production map[string]bool // by the directory of each listed package

	mu    sync.Mutex
	files map[string]*source
}

// A source is what the rules need to know about a file.
type source struct {
	usesTesting bool
	helpers     []span // see helperFuncs
	procedures  []span // the functions without results
	bypassing   []span // the branches that return, and the choices that release something in a branch
	acquiring   []int  // the lines of acquisitions
	locks       []lockCall
	discarded   map[int][]string // by line, the functions whose last result is not used
	valued      map[int][]string // likewise, those with several results
	called      map[int][]string // likewise, all
	cases       map[int][]int    // by the line of a select statement, those of its cases
	deferred    []string         // the functions that a defer statement calls
}

// A lockCall locks a mutex.
type lockCall struct {
	mutex     string // the name of its field or variable
	line, end int    // of the call, and of its function
	deferred  int    // the first line at which that function defers an unlock of it, or 0
}

// A span is a range of lines.
type span struct{ first, last int }

func (s span) contains(line int) bool { return s.first <= line && line <= s.last }

func (c *Code) source(name string) *source {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.files[name] == nil {
		c.files[name] = parseSource(name)
	}
	return c.files[name]
}

func parseSource(name string) *source {
	s := &source{discarded: map[int][]string{}, valued: map[int][]string{}, called: map[int][]string{}, cases: map[int][]int{}}
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
	if err != nil { // such as a generated file that is gone
		return s
	}
	s.usesTesting = slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == `"testing"` })
	for _, f := range helperFuncs(file) {
		s.helpers = append(s.helpers, span{fset.Position(f.Pos()).Line, fset.Position(f.End()).Line})
	}
	add := func(calls map[int][]string, e ast.Expr) {
		if call, ok := e.(*ast.CallExpr); ok {
			line := fset.Position(call.Lparen).Line
			calls[line] = append(calls[line], lastName(call.Fun))
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		s.addBranches(fset, n)
		switch n := n.(type) {
		case *ast.BlockStmt:
			for _, statement := range acquisitions(n) {
				s.acquiring = append(s.acquiring, fset.Position(statement.Pos()).Line)
			}
		case *ast.CallExpr:
			add(s.called, n)
		case *ast.DeferStmt:
			s.deferred = append(s.deferred, lastName(n.Call.Fun))
		case *ast.FuncDecl:
			s.locks = append(s.locks, lockCalls(fset, n)...)
			if n.Type.Results == nil {
				s.procedures = append(s.procedures, span{fset.Position(n.Pos()).Line, fset.Position(n.End()).Line})
			}
		case *ast.ExprStmt:
			add(s.discarded, n.X)
		case *ast.AssignStmt:
			if last, ok := n.Lhs[len(n.Lhs)-1].(*ast.Ident); ok && last.Name == "_" {
				add(s.discarded, n.Rhs[len(n.Rhs)-1])
			}
			if len(n.Lhs) > len(n.Rhs) {
				add(s.valued, n.Rhs[0])
			}
		}
		return true
	})
	return s
}

// addBranches records the branches of a statement.
func (s *source) addBranches(fset *token.FileSet, n ast.Node) {
	line := func(p token.Pos) int { return fset.Position(p).Line }
	var branch []ast.Stmt
	switch n := n.(type) {
	case *ast.SelectStmt:
		first := line(n.Pos())
		if releases(n) {
			s.bypassing = append(s.bypassing, span{first, line(n.End())})
		}
		for _, clause := range n.Body.List {
			s.cases[first] = append(s.cases[first], line(clause.Pos()))
		}
	case *ast.IfStmt:
		branch = n.Body.List
		if _, ok := n.Else.(*ast.BlockStmt); ok && releases(n) {
			s.bypassing = append(s.bypassing, span{line(n.Pos()), line(n.End())})
		}
	case *ast.CommClause:
		branch = n.Body
	case *ast.CaseClause:
		branch = n.Body
	}
	if len(branch) == 0 {
		return
	}
	if last, ok := branch[len(branch)-1].(*ast.ReturnStmt); ok {
		s.bypassing = append(s.bypassing, span{line(n.Pos()), line(last.End())})
	}
}

// awaitsContext reports whether a frame is at a select statement with a case for the end of a context.
func (c *Code) awaitsContext(f event.Frame) bool {
	s := c.source(f.File)
	return slices.ContainsFunc(s.cases[f.Line], func(line int) bool { return slices.Contains(s.called[line], "Done") })
}

// acquisitions returns the calls of a block that have Go's form for acquiring a resource: the call,
// the check of its error, and a defer statement.
func acquisitions(block *ast.BlockStmt) (list []ast.Stmt) {
	for i, statement := range block.List {
		next := i + 1
		if _, ok := statement.(*ast.AssignStmt); ok { // the check is a statement of its own
			next++
		}
		if next < len(block.List) {
			if _, ok := block.List[next].(*ast.DeferStmt); ok {
				list = append(list, statement)
			}
		}
	}
	return list
}

func lockCalls(fset *token.FileSet, function *ast.FuncDecl) (list []lockCall) {
	mutexOf := func(call *ast.CallExpr, methods ...string) string {
		if s, ok := call.Fun.(*ast.SelectorExpr); ok && slices.Contains(methods, s.Sel.Name) {
			return lastName(s.X)
		}
		return ""
	}
	deferred := map[string]int{}
	ast.Inspect(function, func(n ast.Node) bool {
		if d, ok := n.(*ast.DeferStmt); ok {
			mutex := mutexOf(d.Call, "Unlock", "RUnlock")
			deferred[mutex] = cmp.Or(deferred[mutex], fset.Position(d.Pos()).Line)
		} else if call, ok := n.(*ast.CallExpr); ok && mutexOf(call, "Lock", "RLock") != "" {
			list = append(list, lockCall{mutex: mutexOf(call, "Lock", "RLock"), line: fset.Position(call.Lparen).Line, end: fset.Position(function.End()).Line})
		}
		return true
	})
	for i := range list {
		list[i].deferred = deferred[list[i].mutex]
	}
	return list
}

// earlierLock returns the line at which the function of a frame has locked the mutex that another
// frame locks, judging by its name. It is 0 if there is none, or if the function has deferred an unlock.
func (c *Code) earlierLock(f, other event.Frame) (line int) {
	for _, want := range c.source(other.File).locks {
		for _, l := range c.source(f.File).locks {
			if want.line == other.Line && l.mutex == want.mutex && l.line < f.Line && f.Line <= l.end && (l.deferred == 0 || l.deferred > f.Line) {
				line = l.line
			}
		}
	}
	return line
}

// lastName returns the last identifier of an expression such as a.b or f[T], or "".
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.IndexExpr:
		return lastName(e.X)
	case *ast.IndexListExpr:
		return lastName(e.X)
	}
	return ""
}

// ownName returns the name of a frame's function or method, without its package and type.
func ownName(f event.Frame) string {
	name := strings.ReplaceAll(f.Function, "[...]", "")
	return name[strings.LastIndexByte(name, '.')+1:]
}

// isMethod reports whether a frame's function has a receiver, or is a closure.
func isMethod(f event.Frame) bool {
	return strings.Count(path.Base(strings.ReplaceAll(f.Function, "[...]", "")), ".") > 1
}

// inModule reports whether a frame is in the module, apart from its vendor directory.
func (c *Code) inModule(f event.Frame) bool {
	return strings.HasPrefix(f.File, c.module+"/") && !strings.HasPrefix(f.File, c.module+"/vendor/")
}

// split divides a stack at its innermost frame of test code.
func (c *Code) split(stack []event.Frame) (program, test []event.Frame) {
	i := slices.IndexFunc(stack, c.isTest)
	if i < 0 {
		return stack, nil
	}
	return stack[:i], stack[i:]
}

// Line returns the innermost frame of the module's non-test code that no test code interrupts, or
// the zero Frame.
func (c *Code) Line(stack []event.Frame) event.Frame {
	program, _ := c.split(stack)
	if i := slices.IndexFunc(program, c.inModule); i >= 0 {
		return program[i]
	}
	return event.Frame{}
}

// isOwn reports whether a stack is in the module's non-test code, or in what that has called.
func (c *Code) isOwn(stack []event.Frame) bool { return c.Line(stack) != event.Frame{} }

// ignoresError reports whether test code has made the call of a stack, and discards its last result.
func (c *Code) ignoresError(stack []event.Frame) bool {
	return c.calledAs(stack, func(s *source, line int, name string) bool {
		// A deferred call has the line at which its caller returns.
		return slices.Contains(s.discarded[line], name) || slices.Contains(s.deferred, name) && !slices.Contains(s.called[line], name)
	})
}

// hasResults reports whether the outermost non-test function of a call returns anything.
func (c *Code) hasResults(call []event.Frame) bool {
	program, _ := c.split(call)
	f := program[len(program)-1]
	return !slices.ContainsFunc(c.source(f.File).procedures, func(s span) bool { return s.contains(f.Line) })
}

// getsValue reports whether test code has made the call of a stack, and gets a value beside its error.
func (c *Code) getsValue(stack []event.Frame) bool {
	return c.calledAs(stack, func(s *source, line int, name string) bool { return slices.Contains(s.valued[line], name) })
}

func (c *Code) calledAs(stack []event.Frame, match func(s *source, line int, name string) bool) bool {
	program, test := c.split(stack)
	return len(program) > 0 && len(test) > 0 && match(c.source(test[0].File), test[0].Line, ownName(program[len(program)-1]))
}

// closingName matches the names of functions that release something.
var closingName = regexp.MustCompile(`(?i)^(close|shutdown|stop|cleanup)`)

// isClosing reports whether a stack is in a call that releases something. Tests seldom check those,
// and programs differ on what a failed one still releases.
func (c *Code) isClosing(stack []event.Frame) bool {
	program, _ := c.split(stack)
	return len(program) > 0 && closingName.MatchString(ownName(program[len(program)-1]))
}

// receivingName matches the names of functions that wait for whatever a peer may send.
var receivingName = regexp.MustCompile(`^(?i:read|recv|receive|accept|listen|serve|next|wait)([^a-z]|$)`)

// isReceiving reports whether a stack is in a call of such a function.
func (c *Code) isReceiving(stack []event.Frame) bool {
	program, _ := c.split(stack)
	return len(program) > 0 && receivingName.MatchString(ownName(program[len(program)-1]))
}
