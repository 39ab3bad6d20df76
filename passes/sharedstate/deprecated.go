// Package sharedstate defines an Analyzer for package variables that simulated hosts share by
// accident. It reports nothing, since each simulated process has its own.
//
// Deprecated: Remove the analyzer, its flag and its //dst:ignore comments.
package sharedstate

import (
	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/passes/internal/doc"
)

// Analyzer reports nothing.
var Analyzer = &analysis.Analyzer{
	Name: "sharedstate",
	Doc:  "sharedstate: deprecated; reports nothing, since each simulated process has its own package variables",
	URL:  doc.URL("sharedstate"),
	Run:  func(*analysis.Pass) (any, error) { return nil, nil },
}
