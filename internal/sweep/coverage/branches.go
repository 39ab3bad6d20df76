package coverage

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/dstkit/dst/internal/report"
)

// Without types, errors are recognized by these names.
var (
	isErrorValue    = matcher(`^([a-z]?err\d*|err[A-Z_]\w*|Err([A-Z]\w*)?|\w*(Err|Error)\d*|EOF)$`)
	isErrorConstant = matcher(`^([Ee]rr[A-Z]\w*|EOF)$`)
	testsError      = matcher(`^(errors\.(Is|As|AsType\[.*)|os\.Is(NotExist|Exist|Permission|Timeout))$`)
	makesError      = matcher(`^(\w*errors\.\w+|\w+\.Errorf?)$`)
	logsError       = matcher(`^[\w.()]+\.((Error|Warn|Warning)(f|w|ln|Context)?\(|Printf\("\[(ERR|WARN))`)

	// doesIO matches the calls that a fault is likely to make fail.
	doesIO = matcher(`(?i:sync|flush|write|rename|remove|truncate|commit|rollback)|^(?i:open|create|mkdir|read|close|dial|accept|send|recv|receive|exec|query|begin|publish|do$)`)
)

// The ranks of error branches are sums of these.
const (
	passesOnRank = 1 // it only returns or panics, so that little can be wrong with it
	logicRank    = 2 // no fault is likely to lead there
)

// errorBranches adds the error branches of a function, without those of its closures.
func (f *codeFile) errorBranches(name string, t *ast.FuncType, body *ast.BlockStmt) {
	entry := f.within(body.Pos(), body.End())
	if len(entry) == 0 {
		return
	}
	// The statement holds the condition, and the branch's blocks start between from and to.
	add := func(statement ast.Stmt, condition ast.Node, call *ast.CallExpr, list []ast.Stmt, from, to token.Pos) {
		s := codeSite{entry: entry[0].counter, condition: f.blocks[max(f.index(statement.Pos()+1)-1, 0)].counter}
		s.Site = report.Site{Kind: report.ErrorBranch, Function: name, Text: f.text(condition), Rank: logicRank}
		if call != nil {
			if s.Text = f.text(call.Fun); doesIO(lastName(call)) {
				s.Rank = 0
			}
		}
		if len(list) == 0 || len(list) == 1 && leaves(list[0]) {
			s.Rank += passesOnRank
		}
		f.add(s, condition.Pos(), f.within(from, to))
	}
	var assigned *ast.AssignStmt          // the last one in the source that may have set an error
	rests := map[*ast.IfStmt][]ast.Stmt{} // the statements that run only if there is an error
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.AssignStmt:
			assigned = n
		case *ast.BlockStmt:
			for i, s := range n.List[:max(len(n.List)-1, 0)] {
				if s, ok := s.(*ast.IfStmt); ok && f.leavesWithoutError(s) {
					rests[s] = n.List[i+1:]
				}
			}
		case *ast.IfStmt:
			call := origin(n.Cond, n.Init, assigned)
			if rest := rests[n]; rest != nil {
				add(n, n.Cond, call, rest, rest[0].Pos(), rest[len(rest)-1].End())
			} else if f.holdsError(n.Cond, token.NEQ) || testsLastResult(n) || slices.ContainsFunc(n.Body.List, f.reportsError) || returnsError(t) && f.returnsNewError(n.Body.List, n.Cond) {
				add(n, n.Cond, call, n.Body.List, n.Body.Pos(), n.Body.End())
			} else if other, ok := n.Else.(*ast.BlockStmt); ok && f.holdsError(n.Cond, token.EQL) {
				add(n, n.Cond, call, other.List, n.Body.End(), other.End())
			}
		case *ast.SwitchStmt:
			onError, hasNil := isErrorValue(lastName(n.Tag)), false
			for _, c := range n.Body.List {
				switch c := c.(*ast.CaseClause); {
				case len(c.List) == 0 && hasNil:
					add(n, &ast.Ident{NamePos: c.Case, Name: "default"}, nil, c.Body, c.Colon, c.End()+1)
				case len(c.List) == 0:
				case onError && lastName(c.List[0]) == "nil" || n.Tag == nil && f.holdsError(c.List[0], token.EQL):
					hasNil = true
				case onError || n.Tag == nil && f.holdsError(c.List[0], token.NEQ):
					add(n, c.List[0], origin(c.List[0], n.Init, assigned), c.Body, c.Colon, c.End()+1)
				}
			}
		case *ast.SelectStmt:
			for _, c := range n.Body.List {
				if c := c.(*ast.CommClause); c.Comm != nil && returnsError(t) && f.returnsNewError(c.Body, nil) {
					add(n, c.Comm, nil, c.Body, c.Colon, c.End()+1)
				}
			}
		}
		return true
	})
}

// holdsError reports whether a condition tests that there is an error, if op is NEQ, or that there
// is none, if op is EQL.
func (f *codeFile) holdsError(cond ast.Expr, op token.Token) bool {
	switch e := ast.Unparen(cond).(type) {
	case *ast.CallExpr:
		return op == token.NEQ && testsError(f.text(e.Fun))
	case *ast.BinaryExpr:
		switch {
		case e.Op == token.LAND || e.Op == token.LOR:
			return f.holdsError(e.X, op) || f.holdsError(e.Y, op)
		case lastName(e.X) == "nil":
			return e.Op == op && isErrorValue(lastName(e.Y))
		case !isErrorValue(lastName(e.X)):
		case lastName(e.Y) == "nil":
			return e.Op == op
		default: // as in err == io.EOF
			return op == token.NEQ && e.Op == token.EQL && isErrorValue(lastName(e.Y))
		}
	}
	return false
}

// leavesWithoutError reports whether a statement has the form if err == nil { return }.
func (f *codeFile) leavesWithoutError(s *ast.IfStmt) bool {
	test, ok := s.Cond.(*ast.BinaryExpr)
	body := s.Body.List
	return ok && test.Op == token.EQL && f.holdsError(test, token.EQL) && s.Else == nil && len(body) > 0 && leaves(body[len(body)-1])
}

// testsLastResult reports whether a statement has the form if v, e := f(); e != nil.
func testsLastResult(s *ast.IfStmt) bool {
	a, _ := s.Init.(*ast.AssignStmt)
	test, _ := s.Cond.(*ast.BinaryExpr)
	return a != nil && len(a.Lhs) > 1 && test != nil && test.Op == token.NEQ && origin(test, a) != nil
}

// returnsNewError reports whether a branch ends by returning an error that is known not to be nil:
// a new or named one, or the variable that its condition has compared with nil.
func (f *codeFile) returnsNewError(list []ast.Stmt, cond ast.Expr) bool {
	if len(list) == 0 {
		return false
	}
	ret, ok := list[len(list)-1].(*ast.ReturnStmt)
	if !ok || len(ret.Results) == 0 {
		return false
	}
	switch e := ret.Results[len(ret.Results)-1].(type) {
	case *ast.CallExpr:
		return makesError(f.text(e.Fun)) || f.text(e) == "ctx.Err()"
	case *ast.UnaryExpr, *ast.CompositeLit:
		return true
	default:
		return isErrorConstant(lastName(e)) || cond != nil && f.text(cond) == f.text(e)+" != nil"
	}
}

// reportsError reports whether a statement logs an error or a warning, or sends one with http.Error.
func (f *codeFile) reportsError(s ast.Stmt) bool {
	_, call := s.(*ast.ExprStmt)
	return call && logsError(f.text(s))
}

// origin returns the call whose last result a condition uses, given the statements that may make it.
func origin(cond ast.Expr, statements ...ast.Stmt) *ast.CallExpr {
	for _, s := range statements {
		a, _ := s.(*ast.AssignStmt)
		if a == nil {
			continue
		}
		call, ok := a.Rhs[len(a.Rhs)-1].(*ast.CallExpr)
		test, _ := ast.Unparen(cond).(*ast.BinaryExpr)
		if ok && test != nil && lastName(test.Y) == "nil" && lastName(test.X) == lastName(a.Lhs[len(a.Lhs)-1]) {
			return call
		}
	}
	return nil
}

// leaves reports whether a statement returns or panics.
func leaves(s ast.Stmt) bool {
	if call, ok := s.(*ast.ExprStmt); ok {
		return slices.Contains([]string{"panic", "Fatal", "Fatalf"}, lastName(call.X))
	}
	_, returns := s.(*ast.ReturnStmt)
	return returns
}
