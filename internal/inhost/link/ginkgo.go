package link

import (
	"fmt"
	"path/filepath"
	"regexp"

	"github.com/dstkit/dst/internal/gocmd"
)

// ginkgoPackage matches the packages with which specs are written, in Ginkgo 2 and its forks.
var ginkgoPackage = regexp.MustCompile(`^(.*/ginkgo/v2)(/dsl/\w+)?$`)

// ginkgoReporter is compiled in the Go version of the user's module, which may be old.
const ginkgoReporter = `package %s_test

import (
	dstginkgo %q
	dstinhost %q
)

func init() {
	report := func(name string, r dstginkgo.SpecReport) {
		f := r.Failure
		dstinhost.ReportSpec(dstinhost.Spec{
			Name: name, Passed: r.State.String() == "passed", Failed: r.Failed(),
			Message: f.Message, Panic: f.ForwardedPanic,
			File: f.Location.FileName, Line: f.Location.LineNumber, Stack: f.Location.FullStackTrace,
		})
	}
	dstginkgo.ReportAfterEach(func(r dstginkgo.SpecReport) { report(r.FullText(), r) })
	dstginkgo.ReportAfterSuite("dst hunt", func(suite dstginkgo.Report) {
		for _, r := range suite.SpecReports {
			if node := r.LeafNodeType.String(); node != "It" {
				report("["+node+"]", r)
			}
		}
	})
}
`

// ReportSpecs adds a reporter to the tests of the package in dir if their imports include Ginkgo 2,
// whose specs are invisible to package testing.
func (o *Overlay) ReportSpecs(dir, name string, imports []string) error {
	for _, path := range imports {
		if m := ginkgoPackage.FindStringSubmatch(path); m != nil {
			file := filepath.Join(dir, "dst_ginkgo_test.go")
			return o.Add(file, asOwn(file)+fmt.Sprintf(ginkgoReporter, name, m[1], gocmd.Module+"/inhost"))
		}
	}
	return nil
}

// Ginkgo 1 takes reporters only as arguments of the call that runs the specs.
var (
	ginkgo1Import = regexp.MustCompile(`(?m)^(?:import)?\s+(?:\. )?"(github\.com/\w+/ginkgo)"`)
	ginkgo1Run    = regexp.MustCompile(`(?m)^\t+((?:ginkgo\.)?RunSpecs(?:With\w*CustomReporters)?)\(`)
	packageClause = regexp.MustCompile(`(?m)^package (\w+)`)
)

// ginkgo1Reporter claims to be outside of the module, so that no failure is placed in it.
const ginkgo1Reporter = `//line /dst/ginkgo.go:1
package %s

import (
	dststrings "strings"

	dstginkgo "%[2]s"
	dstconfig "%[2]s/config"
	dsttypes "%[2]s/types"
	dstinhost %q
)

func dstRunSpecs(original interface{}, t dstginkgo.GinkgoTestingT, suite string, own ...[]dstginkgo.Reporter) bool {
	if run, ok := original.(func(dstginkgo.GinkgoTestingT, string, []dstginkgo.Reporter) bool); ok {
		return run(t, suite, append(own[0], dstReporter{}))
	}
	return dstginkgo.RunSpecsWithDefaultAndCustomReporters(t, suite, []dstginkgo.Reporter{dstReporter{}})
}

type dstReporter struct{}

func (dstReporter) SpecSuiteWillBegin(dstconfig.GinkgoConfigType, *dsttypes.SuiteSummary) {}
func (dstReporter) SpecSuiteDidEnd(*dsttypes.SuiteSummary) {}
func (dstReporter) SpecWillRun(*dsttypes.SpecSummary) {}

func (r dstReporter) BeforeSuiteDidRun(s *dsttypes.SetupSummary) { r.report("[BeforeSuite]", s.State, s.Failure) }
func (r dstReporter) AfterSuiteDidRun(s *dsttypes.SetupSummary) { r.report("[AfterSuite]", s.State, s.Failure) }

func (r dstReporter) SpecDidComplete(s *dsttypes.SpecSummary) {
	r.report(dststrings.Join(s.ComponentTexts[1:], " "), s.State, s.Failure)
}

func (dstReporter) report(name string, state dsttypes.SpecState, f dsttypes.SpecFailure) {
	dstinhost.ReportSpec(dstinhost.Spec{
		Name: name, Passed: state == dsttypes.SpecStatePassed, Failed: state.IsFailure(),
		Message: f.Message, Panic: f.ForwardedPanic,
		File: f.Location.FileName, Line: f.Location.LineNumber, Stack: f.Location.FullStackTrace,
	})
}
`

// reportGinkgo1 returns the source of a test file in dir, changed so that a Ginkgo 1 suite that it
// runs reports its specs.
func (o *Overlay) reportGinkgo1(dir, source string) (string, error) {
	ginkgo, pkg := ginkgo1Import.FindStringSubmatch(source), packageClause.FindStringSubmatch(source)
	if ginkgo == nil || pkg == nil || !ginkgo1Run.MatchString(source) {
		return source, nil
	}
	file := filepath.Join(dir, "dst_"+pkg[1]+"_ginkgo_test.go")
	return ginkgo1Run.ReplaceAllString(source, "\tdstRunSpecs($1, "), o.Add(file, fmt.Sprintf(ginkgo1Reporter, pkg[1], ginkgo[1], gocmd.Module+"/inhost"))
}
