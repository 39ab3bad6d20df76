package order

import (
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/effect"
)

// isUnsure reports whether the analysis of the whole module may report the order of a map at n.
func isUnsure(info *types.Info, n ast.Node, stack []ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		encodes := isMethod(info, n, "encoding/gob", "Encoder", "Encode") || MarshalsProto(info, n)
		return ListsMap(info, n) || encodes || isMethod(info, n, "sync", "Map", "Range")
	case *ast.RangeStmt:
		if n.Key == nil || MapType(info.TypeOf(n.X)) == nil {
			return false
		}
		body := Body{Scope: n, Block: n.Body, Stack: stack, Over: n.X, Key: effect.Root(info, n.Key)}
		return len(Traces(info, body)) > 0
	}
	return false
}

// ListsMap reports whether a call returns the keys or values of a map in the map's order.
func ListsMap(info *types.Info, call *ast.CallExpr) bool {
	callee := typeutil.Callee(info, call)
	if callee == nil || callee.Pkg() == nil {
		return false
	}
	switch callee.Pkg().Path() + "." + effect.Key(callee) {
	case "maps.Keys", "maps.Values", "maps.All", "reflect.Value.MapKeys",
		"golang.org/x/exp/maps.Keys", "golang.org/x/exp/maps.Values",
		"github.com/samber/lo.Keys", "github.com/samber/lo.Values":
		return len(Operands(info, call)) > 0
	}
	return false
}

// MarshalsProto reports whether a call encodes a protobuf message, and its maps in their own order.
func MarshalsProto(info *types.Info, call *ast.CallExpr) bool {
	fn := typeutil.StaticCallee(info, call)
	return fn != nil && slices.Contains([]string{
		"google.golang.org/protobuf/proto.Marshal", "github.com/golang/protobuf/proto.Marshal",
		"google.golang.org/protobuf/types/known/anypb.New",
	}, fn.FullName())
}

// MapType returns the map type of t, which may be a type parameter, or nil.
func MapType(t types.Type) *types.Map {
	switch t := t.Underlying().(type) {
	case *types.Map:
		return t
	case *types.Interface:
		if t.NumEmbeddeds() == 1 {
			if union, ok := t.EmbeddedType(0).(*types.Union); ok {
				return MapType(union.Term(0).Type())
			}
		}
	}
	return nil
}
