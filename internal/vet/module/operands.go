package module

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/vet/effect"
)

// operand follows a value into a call, of which it is the operand with index i.
func (f *flow) operand(call node, i int, t taint) (sorted bool) {
	if builtin, ok := f.callee(call).(*types.Builtin); ok {
		f.builtin(call, builtin.Name(), i, t)
		return false
	}
	switch {
	case f.isConversion(call), f.reverses(call):
		return f.expression(call, t)
	case f.isTelemetry(call):
		f.logged = true
		return false
	case len(f.callees(call)) == 0:
		f.unknown(call, t)
		return false
	}
	sorted = true
	for _, callee := range f.callees(call) {
		if callee.body == nil {
			sorted = f.external(call, callee.object, i, t) && sorted
		} else {
			sorted = f.parameter(call, callee, i, t) && sorted
		}
	}
	return sorted
}

// parameter follows the operand with index i into the body of callee.
func (f *flow) parameter(call node, callee *function, i int, t taint) (sorted bool) {
	parameters := f.parameters(callee, call)
	last := len(parameters) - 1
	if last < 0 {
		return false
	}
	if i >= last && callee.signature.Variadic() && !call.Node().(*ast.CallExpr).Ellipsis.IsValid() {
		t = t.inside(element)
	}
	f.enter(call, callee, func() {
		sorted = f.later(parameters[min(i, last)], callee.syntax, t, callee.body.Pos())
	})
	return sorted
}

func (f *flow) builtin(call node, name string, i int, t taint) {
	operands := f.operands(call)
	switch name {
	case "append":
		if i > 0 && !call.Node().(*ast.CallExpr).Ellipsis.IsValid() {
			t = t.inside(element)
		}
		f.expression(call, t)
	case "copy":
		if i == 1 {
			f.storeThrough(operands[0], t, call.Node().End())
		}
	case "delete":
		if i == 1 {
			f.arrive(call, "decides what is deleted from "+written(operands[0]))
		}
	case "len", "min", "max", "new":
		if name != "len" || t == (taint{aspect: content}) {
			f.expression(call, t)
		}
	}
}

// external follows the operand with index i into a function whose body is not known.
func (f *flow) external(call node, fn *types.Func, i int, t taint) (sorted bool) {
	operands := f.operands(call)
	if t.aspect == sequence && sorts(fn) {
		return f.sort(call, fn, t)
	}
	if _, inPlace := effect.Sorts(fn); inPlace && !hasValue(fn) {
		return false
	}
	if destination, ok := filledOperand(fn); ok && destination < len(operands) {
		if destination != i {
			f.storeThrough(operands[destination], taint{aspect: content}, call.Node().End())
		}
		return false
	}
	standard := fn.Pkg() == nil || isStandard(fn)
	isReceiver := i == 0 && fn.Signature().Recv() != nil
	output, ordered := effect.OrderEffect(fn)
	destination, writes := writtenOperand(fn, len(operands))
	switch {
	case t.isUnordered() && ignoresOrder(fn):
	case effect.SetsDeadline(fn), delays(fn), isPrint(fn) && f.inRoot:
		f.logged = true
	case ordered && standard && output.Global():
		f.arrive(call, "is passed to "+effect.Name(fn))
	case writes && destination != i:
		f.write(call, operands[destination])
	case standard && !isReceiver && hashes(fn):
		f.arrive(call, "is hashed by "+effect.Name(fn))
	case isReceiver || standard && hasValue(fn):
		f.expression(call, f.derived(call, t))
	case standard && fn.Pkg().Path() == "os" && isString(f.typeOf(operands[min(i, len(operands)-1)])):
		// The name of a temporary file only says where its data is.
	default:
		f.unknown(call, t)
	}
	return false
}

// writtenOperand returns the index of the operand to which a function of the standard library
// writes, if it is one of the first count.
func writtenOperand(fn *types.Func, count int) (index int, ok bool) {
	writes, ordered := effect.OrderEffect(fn)
	if !ordered || !isStandard(fn) || writes.Global() {
		return 0, false
	}
	return writes.Arg(), writes.Arg() < count
}

func isStandard(fn *types.Func) bool { return fn.Pkg() != nil && effect.IsStd(fn.Pkg().Path()) }

// unknown follows a value into a function that nothing is known about. One that returns plain data
// is taken to compute it. Any other is taken to keep what it is given.
func (f *flow) unknown(call node, t taint) {
	if field, within := t.field(); field != nil && !field.Exported() {
		f.shared(field, call, within) // only the module can read it
		return
	}
	result := f.typeOf(call)
	if several, ok := result.(*types.Tuple); ok && several.Len() > 0 {
		result = several.At(0).Type()
	}
	_, unused := call.Parent().Node().(*ast.ExprStmt)
	discarded := f.assignedTo(call) == nil && isAssignment(call.Parent())
	if unused || discarded || !effect.IsData(result) {
		f.arrive(call, "is passed to "+written(first(call)))
		return
	}
	f.expression(call, f.derived(call, t))
}

func isAssignment(n node) bool {
	_, ok := n.Node().(*ast.AssignStmt)
	return ok
}

// derived returns the taint of the result of a call with an operand of taint t. A list that is made
// from an unordered list can still be cured by a sort.
func (f *flow) derived(call node, t taint) taint {
	switch result := f.typeOf(call).Underlying().(type) {
	case *types.Slice:
		if t.aspect == sequence && !types.Identical(result.Elem(), types.Typ[types.Byte]) {
			return t
		}
	case *types.Signature: // an iterator
		return t
	}
	return taint{aspect: content}
}

// filledOperand returns the index of the operand that a function fills from its other operands.
func filledOperand(fn *types.Func) (index int, ok bool) {
	switch name := qualified(fn); {
	case name == "encoding/hex.Encode", strings.HasPrefix(name, "sync/atomic.") && strings.HasPrefix(fn.Name(), "Store"):
		return 0, true
	case name == "io.ReadFull", name == "io.ReadAtLeast", name == "io.Reader.Read", name == "math/rand.Rand.Read",
		name == "encoding/json.Unmarshal", name == "encoding/json.Decoder.Decode", name == "encoding/base64.Encoding.Encode",
		strings.HasPrefix(name, "encoding/binary.") && strings.HasPrefix(fn.Name(), "PutUint"):
		return 1, true
	case name == "encoding/binary.Read":
		return 2, true
	}
	return 0, false
}

// ignoresOrder reports whether the result of fn is the same for every order of a list.
func ignoresOrder(fn *types.Func) bool {
	return slices.Contains([]string{"Contains", "ContainsFunc", "Max", "Min"}, fn.Name())
}

// delays reports whether fn takes a duration only to wait for it.
func delays(fn *types.Func) bool {
	return qualified(fn) == "time.Sleep" || qualified(fn) == "time.AfterFunc"
}

func hashes(fn *types.Func) bool {
	name := qualified(fn)
	return strings.HasPrefix(name, "hash/") || strings.HasPrefix(name, "crypto/") && strings.HasPrefix(fn.Name(), "Sum")
}

// hasValue reports whether fn has a result that is not an error.
func hasValue(fn *types.Func) bool {
	results := fn.Signature().Results()
	return results.Len() > 0 && (!isError(results.At(0).Type()) || fn.Pkg().Path() == "fmt" || fn.Pkg().Path() == "errors")
}

func isString(t types.Type) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsString != 0
}

func isBoolean(t types.Type) bool { return types.Identical(t, types.Typ[types.Bool]) }

func isFunction(t types.Type) bool {
	_, ok := t.Underlying().(*types.Signature)
	return ok
}

func isBasic(t types.Type) bool {
	_, ok := t.Underlying().(*types.Basic)
	return ok
}
