// Package gosource prints parts of Go source. Package go/types can do that too, but compiling it
// would lengthen the first build of the dst command.
package gosource

import (
	"go/ast"
	"go/printer"
	"go/token"
	"strings"
)

// Expr returns the source of an expression.
func Expr(e ast.Expr) string {
	var text strings.Builder
	_ = printer.Fprint(&text, token.NewFileSet(), e) // it fails only if the writer does
	return text.String()
}
