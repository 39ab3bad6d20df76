package deterministic

import (
	_ "embed"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes/internal/doc"
)

//go:embed doc.go
var text string

// Analyzer reports //dst:deterministic directives that mark nothing.
var Analyzer = &analysis.Analyzer{
	Name:     "deterministic",
	Doc:      doc.Of(text),
	URL:      doc.URL("deterministic"),
	Run:      run,
	Requires: []*analysis.Analyzer{report.Ignores},
}

func run(pass *analysis.Pass) (any, error) {
	rep := report.New(pass)
	for _, file := range pass.Files {
		// Whether a directive is of use cannot be seen from one package.
		rep.KeepDirectives(file)
		_, misplaced := report.Marks(file)
		for _, c := range misplaced {
			rep.Report(analysis.Diagnostic{Pos: c.Pos(), End: c.End(), Message: report.MisplacedMark}, report.Production)
		}
	}
	return nil, nil
}
