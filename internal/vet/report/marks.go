package report

import (
	"go/ast"
	"regexp"
	"strings"
)

// MisplacedMark is the message for a //dst:deterministic directive that marks nothing.
const MisplacedMark = "this directive marks nothing here: write exactly //dst:deterministic, directly above a function, a type or the package clause"

// resemblesMark matches the directive, also with a space before it or a typing error at its end.
var resemblesMark = regexp.MustCompile(`^//\s*(?i:dst:\s*det)`)

// Marks returns what the //dst:deterministic directives of a file mark: the *ast.File for its
// package, an *ast.FuncDecl or an *ast.TypeSpec. It also returns the directives that mark nothing.
func Marks(file *ast.File) (marked []ast.Node, misplaced []*ast.Comment) {
	documented := map[*ast.CommentGroup]ast.Node{}
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			documented[decl.Doc] = decl
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				if spec, ok := spec.(*ast.TypeSpec); ok {
					documented[spec.Doc] = spec
					if len(decl.Specs) == 1 {
						documented[decl.Doc] = spec
					}
				}
			}
		}
	}
	for _, group := range file.Comments {
		for _, c := range group.List {
			switch {
			case !resemblesMark.MatchString(c.Text):
			case strings.Fields(c.Text)[0] != "//dst:deterministic":
				misplaced = append(misplaced, c)
			case c.Pos() < file.Package:
				marked = append(marked, file)
			case documented[group] != nil:
				marked = append(marked, documented[group])
			default:
				misplaced = append(misplaced, c)
			}
		}
	}
	return marked, misplaced
}
