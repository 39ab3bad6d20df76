package escape

import (
	"go/ast"
	"go/types"
	"math"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/report"
)

// rawBytes judges unsafe.Pointer(p) where the memory at p is read as bytes or hashed. If it holds a
// pointer, so do the bytes.
func (c *checker) rawBytes(conversion *ast.CallExpr, stack []ast.Node) {
	pointer, ok := c.pass.TypesInfo.TypeOf(conversion.Args[0]).Underlying().(*types.Pointer)
	if !ok || c.fx.Std() {
		return
	}
	if offset, ok := c.firstPointer(pointer.Elem()); ok && offset < c.bytesRead(stack) {
		name := types.TypeString(pointer.Elem(), types.RelativeTo(c.pass.Pkg))
		c.found(conversion, report.Always, "reads the raw bytes of "+name+", which holds a pointer: addresses differ from run to run")
	}
}

// bytesRead returns how many bytes the expressions on the stack read through an unsafe.Pointer.
func (c *checker) bytesRead(stack []ast.Node) int64 {
	const all = math.MaxInt64
	info := c.pass.TypesInfo
	user, ok := stack[len(stack)-1].(*ast.CallExpr)
	if !ok {
		return 0
	}
	if callee := typeutil.Callee(info, user); callee != nil && hashes(callee.Name()) {
		return all // as by the runtime's memhash
	}
	view, ok := info.TypeOf(user).Underlying().(*types.Pointer)
	if !ok || !info.Types[user.Fun].IsType() {
		return 0
	}
	if array, ok := view.Elem().Underlying().(*types.Array); ok && isBasic(array.Elem(), types.Byte) {
		return array.Len() // (*[n]byte)(unsafe.Pointer(p))
	}
	if outer, ok := stack[len(stack)-2].(*ast.CallExpr); ok && isBasic(view.Elem(), types.Byte) {
		if _, builtin := typeutil.Callee(info, outer).(*types.Builtin); builtin {
			return all // unsafe.Slice((*byte)(unsafe.Pointer(p)), n)
		}
	}
	return 0
}

// firstPointer returns the offset of the first address in a value of type t.
func (c *checker) firstPointer(t types.Type) (offset int64, ok bool) {
	if _, generic := types.Unalias(t).(*types.TypeParam); generic {
		return 0, false
	}
	switch t := t.Underlying().(type) {
	case *types.Basic:
		return 0, t.Kind() == types.String || t.Kind() == types.UnsafePointer
	case *types.Array:
		offset, ok = c.firstPointer(t.Elem())
		return offset, ok && t.Len() > 0
	case *types.Struct:
		fields := slices.Collect(t.Fields())
		for i, field := range fields {
			if within, ok := c.firstPointer(field.Type()); ok {
				return c.offsetOf(fields[:i+1]) + within, true
			}
		}
		return 0, false
	}
	return 0, true
}

// offsetOf returns the offset of the last of the fields, or 0 if a type parameter may decide it.
func (c *checker) offsetOf(fields []*types.Var) int64 {
	fixed := !slices.ContainsFunc(fields[:len(fields)-1], func(field *types.Var) bool {
		_, basic := field.Type().Underlying().(*types.Basic)
		return !basic
	})
	if !fixed {
		return 0
	}
	last := types.NewField(0, nil, "pointer", types.Typ[types.Uintptr], false)
	offsets := c.pass.TypesSizes.Offsetsof(append(slices.Clone(fields[:len(fields)-1]), last))
	return offsets[len(offsets)-1]
}
