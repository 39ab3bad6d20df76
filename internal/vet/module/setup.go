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
	for _, part := range p.partsOf(v) {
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

// ingredients returns the calls and selectors from which values are computed, also through
// variables, parameters and results that hold a number or a string.
func (p *program) ingredients(values []node) []node {
	var parts []node
	seen, entered := map[*types.Var]bool{}, map[*function]bool{}
	visit := func(n node) bool {
		switch n.Node().(type) {
		case *ast.FuncLit:
			return false
		case *ast.CompositeLit:
			_, isStruct := pointee(p.typeOf(n)).Underlying().(*types.Struct)
			return !isStruct // its fields are variables of their own
		case *ast.CallExpr:
			parts = append(parts, n)
			if callees := p.callees(n); len(callees) == 1 && !entered[callees[0]] && returnsBasic(callees[0]) {
				entered[callees[0]] = true
				values = append(values, callees[0].results()...)
			}
			return written(first(n)) != "len"
		case *ast.SelectorExpr:
			parts = append(parts, n)
		case *ast.Ident:
			v := p.variable(n)
			if v != nil && isBasic(v.Type()) && !v.IsField() && !seen[v] {
				seen[v] = true
				values = slices.Concat(values, p.values[v], p.arguments(v))
			}
		}
		return true
	}
	for i := 0; i < len(values); i++ {
		values[i].Inspect(nil, visit)
	}
	return parts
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
