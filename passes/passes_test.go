package passes_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/analysistest"

	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes"
	"github.com/dstkit/dst/passes/escape"
	"github.com/dstkit/dst/passes/ignore"
	"github.com/dstkit/dst/passes/internal/deterministic"
	"github.com/dstkit/dst/passes/mapiter"
)

// skipPackagesWithoutFacts saves the analysis of most of the standard library, as dstvet does.
func skipPackagesWithoutFacts(t *testing.T) {
	run := order.Analyzer.Run
	t.Cleanup(func() { order.Analyzer.Run = run })
	order.Analyzer.Run = func(pass *analysis.Pass) (any, error) {
		if !passes.HasFacts(pass.Pkg.Path()) {
			return new(order.Result), nil
		}
		return run(pass)
	}
}

// Loading the standard library takes most of the time, so one run serves all analyzers. Each reports
// on the packages below its own name.
func TestAnalyzers(t *testing.T) {
	skipPackagesWithoutFacts(t)
	combined := &analysis.Analyzer{Name: "combined", Doc: "runs the analyzer that a package is for"}
	byName := map[string]*analysis.Analyzer{}
	var patterns []string
	for _, a := range passes.All() {
		byName[a.Name] = a
		patterns = append(patterns, a.Name+"/a")
		combined.Requires = append(combined.Requires, a.Requires...)
	}
	combined.Run = func(pass *analysis.Pass) (any, error) {
		name, _, _ := strings.Cut(pass.Pkg.Path(), "/")
		own := *pass
		own.Analyzer = byName[name]
		_, err := own.Analyzer.Run(&own)
		return nil, err
	}
	analysistest.Run(t, analysistest.TestData(), combined, patterns...)
}

func TestEscapeInSimulation(t *testing.T) {
	if testing.Short() {
		t.Skip("type-checks packages of the standard library")
	}
	skipPackagesWithoutFacts(t)
	report.Sim = true
	defer func() { report.Sim = false }()
	analysistest.Run(t, analysistest.TestData(), escape.Analyzer, "escape/sim")
}

func TestMapiterFixes(t *testing.T) {
	if testing.Short() {
		t.Skip("type-checks packages of the standard library")
	}
	skipPackagesWithoutFacts(t)
	analysistest.RunWithSuggestedFixes(t, analysistest.TestData(), mapiter.Analyzer, "mapiter/fix")
}

// An analyzer needs 20 constructs that it reports (lines with a want comment), and 20 that it does
// not (lines with an ok comment).
func TestEnoughCases(t *testing.T) {
	for _, a := range passes.All() {
		dir := filepath.Join("testdata", "src", a.Name, "a")
		want, ok := count(t, dir)
		onlyChecksDirectives := a == ignore.Analyzer || a == deterministic.Analyzer
		if !onlyChecksDirectives && min(want, ok) < 20 {
			t.Errorf("%s has %d constructs that are reported and %d that are silent: expected 20 of each at least", dir, want, ok)
		}
	}
}

func count(t *testing.T, dir string) (want, ok int) {
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		data, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(data)) {
			want += strings.Count(line, "// want ")
			if strings.Contains(line, "// ok") {
				ok++
			}
		}
	}
	return want, ok
}
