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
	if !p.isSetting(n, v) {
		return source{}, false
	}
	for _, value := range p.values[v] {
		setter := p.enclosing(value)
		if setter != nil && setter.root != nil {
			continue // reported there
		}
		for _, part := range p.partsOf(value, v.Type()) {
			s, ok := p.sourceIn(part, foreign)
			if ok && p.enclosing(part) == setter && !p.isHidden(part, part.Node(), s.cause.analyzer) {
				chain := slices.Concat([]string{v.Name()}, s.chain)
				return source{at: n, cause: s.cause.indirect(), chain: chain}, true
			}
		}
	}
	return source{}, false
}

// isSetting reports whether the variable that n reads is set up by each process for itself. Other
// fields usually come from the input, in which a leader has put its own time and IDs.
func (p *program) isSetting(n node, v *types.Var) bool {
	if isGlobal(v) || v.IsField() && isGenerator(v.Type()) {
		return true
	}
	receiver := p.enclosing(n).root.signature.Recv()
	if !v.IsField() || isIdent(n) || receiver == nil {
		return false
	}
	// No decoder of the input fills an unexported field.
	const deepest = 3 // fields between the root's receiver and the struct
	owner := typeName(p.typeOf(first(n)))
	return holds(receiver.Type(), owner, 0) || !v.Exported() && holds(receiver.Type(), owner, deepest)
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

// partsOf returns the expressions in value that decide what a variable of type t yields. A client
// or a counter does not pass on the time at which it was made.
func (p *program) partsOf(value node, t types.Type) []node {
	switch {
	case effect.IsData(t), isGenerator(t):
		return slices.Collect(value.Preorder((*ast.CallExpr)(nil), (*ast.SelectorExpr)(nil)))
	case types.IsInterface(t):
		return []node{value}
	}
	return nil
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
