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

// ReportSpecs adds a reporter to the tests of the package in dir if their imports include Ginkgo,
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
