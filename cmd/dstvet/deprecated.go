package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/passes/ignore"
)

// withRetired adds the analyzers that report nothing any more, so that their flags stay valid.
func withRetired(list []*analysis.Analyzer) []*analysis.Analyzer {
	return slices.Concat(list, ignore.Retired)
}

// warnRetired prints a notice for each flag that names a retired analyzer.
func warnRetired(args []string, stderr io.Writer) {
	for _, arg := range args {
		for _, a := range ignore.Retired {
			if vetFlag(arg) && strings.HasPrefix(strings.TrimLeft(arg, "-"), a.Name) {
				fmt.Fprintf(stderr, "dstvet: %s\n", a.Doc)
			}
		}
	}
}
