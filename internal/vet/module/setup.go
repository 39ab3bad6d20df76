package module

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/dstkit/dst/internal/vet/effect"
)

// setUpFrom returns n as a source if it reads a variable that is set from one outside of the roots,
// as in var host, _ = os.Hostname().
func (p *program) setUpFrom(n node, v *types.Var, foreign map[string]source) (source, bool) {
	origin := p.originOf(n, v)
	if origin == fromInput {
		return source{}, false
	}
	if _, known := p.parts[v]; !known {
		p.parts[v] = p.partsOf(v)
	}
	for _, part := range p.parts[v] {
		s, ok := p.sourceIn(part, foreign)
		counts := ok && (origin == fromSetup || s.cause == environment)
		if counts && !p.isHidden(part, part.Node(), s.cause.analyzer) {
			chain := slices.Concat([]string{describeVariable(v)}, s.chain)
			return source{at: n, cause: s.cause.indirect(), chain: chain}, true
		}
	}
	return source{}, false
}

func describeVariable(v *types.Var) string {
	if v.IsField() {
		return "field " + v.Name()
	}
	return "var " + v.Name()
}

// An origin says where the value of a variable that a root reads usually comes from.
type origin int

const (
	fromInput  origin = iota // in which a leader has put its own time and IDs
	fromSetup                // which each process does for itself
	fromEither               // such as an exported field of a configuration, or of a stored command
)

func (p *program) originOf(n node, v *types.Var) origin {
	const deepest = 3 // fields between the root's receiver and a setting
	if isGlobal(v) || v.IsField() && isGenerator(v.Type()) {
		return fromSetup
	}
	if !v.IsField() || isIdent(n) {
		return fromInput
	}
	if base := p.variable(first(n)); base != nil && isGlobal(base) {
		return fromSetup
	}
	root := p.enclosing(n).root.signature
	receiver, owner := root.Recv(), typeName(p.typeOf(first(n)))
	switch {
	case receiver == nil || !holds(receiver.Type(), owner, deepest):
		return fromInput
	case v.Exported() && typeName(receiver.Type()) != owner:
		return fromEither
	case v.Exported() && root.Params().Len() == 0:
		return fromEither // the receiver is the only input, as in ValidateBasic
	}
	return fromSetup
}

// holds reports whether t is the type part, or has it in a field at most depth levels down.
func holds(t types.Type, part *types.TypeName, depth int) bool {
	if typeName(t) == part {
		return true
	}
	fields, isStruct := pointee(t).Underlying().(*types.Struct)
	if !isStruct || depth == 0 {
		return false
	}
	for field := range fields.Fields() {
		if holds(field.Type(), part, depth-1) {
			return true
		}
	}
	return false
}

// partsOf returns the expressions outside of the roots that decide what v yields. A client or a
// counter does not pass on the time at which it was made.
func (p *program) partsOf(v *types.Var) []node {
	values := slices.DeleteFunc(slices.Clone(p.values[v]), func(value node) bool {
		setter := p.enclosing(value)
		return setter != nil && setter.root != nil // reported there
	})
	switch {
	case effect.IsData(v.Type()), isGenerator(v.Type()):
		return p.ingredients(values)
	case types.IsInterface(v.Type()):
		return values
	}
	return nil
}

// ingredients returns the calls and selectors from which values are computed, also through a few
// variables, parameters and results that hold a number or a string.
func (p *program) ingredients(values []node) []node {
	const steps = 6
	search := ingredientSearch{program: p, next: values, seen: map[*types.Var]bool{}, entered: map[*function]bool{}}
	for range steps {
		current := search.next
		search.next = nil
		for _, value := range current {
			value.Inspect(nil, search.visit)
		}
	}
	return search.parts
}

type ingredientSearch struct {
	*program
	parts   []node
	next    []node // the values for the next step
	seen    map[*types.Var]bool
	entered map[*function]bool
}

func (s *ingredientSearch) visit(n node) (descend bool) {
	switch n.Node().(type) {
	case *ast.FuncLit:
		return false
	case *ast.CompositeLit:
		_, isStruct := pointee(s.typeOf(n)).Underlying().(*types.Struct)
		return !isStruct // its fields are variables of their own
	case *ast.CallExpr:
		s.parts = append(s.parts, n)
		if callees := s.callees(n); len(callees) == 1 && !s.entered[callees[0]] && returnsBasic(callees[0]) {
			s.entered[callees[0]] = true
			s.next = append(s.next, callees[0].results()...)
		}
		return written(first(n)) != "len"
	case *ast.SelectorExpr:
		s.parts = append(s.parts, n)
	case *ast.Ident:
		s.name(n)
	}
	return true
}

func (s *ingredientSearch) name(n node) {
	v := s.variable(n)
	if v == nil || v.IsField() || !isBasic(v.Type()) || s.seen[v] {
		return
	}
	s.seen[v] = true
	s.next = append(s.next, s.values[v]...)
	// Of a helper's callers, only the one by which the search has entered it counts.
	if !s.entered[s.enclosing(n)] {
		s.next = append(s.next, s.arguments(v)...)
	}
}

func returnsBasic(f *function) bool {
	results := f.signature.Results()
	return results.Len() > 0 && isBasic(results.At(0).Type())
}

// sourceIn returns the source that a call or a selector is, such as time.Now() or rand.Reader.
func (p *program) sourceIn(part node, foreign map[string]source) (source, bool) {
	if v := p.variable(part); v != nil {
		c, ok := primitive(v)
		return source{cause: c, chain: []string{effect.Name(v)}}, ok
	}
	if _, isCall := part.Node().(*ast.CallExpr); !isCall {
		return source{}, false
	}
	return p.sourceAt(part, foreign)
}
