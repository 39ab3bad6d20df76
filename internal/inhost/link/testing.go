package link

import "github.com/dstkit/dst/internal/seam"

// TestingPatches let package inhost take over where a test binary begins, and observe its tests.
var TestingPatches = []seam.Patch{
	{File: "testing/testing.go", Edits: []seam.Edit{
		{In: "func MainStart(", Find: "\tInit()\n", Replace: `$0	// Processes share the list, and -test.shuffle changes its order.
	tests = append([]InternalTest(nil), tests...)
	examples = append([]InternalExample(nil), examples...)
	dstTakeOver(deps, tests, fuzzTargets, examples)
`},
		{In: "func (m *M) Run(", Find: "\t// Count the number", Replace: "\tif dstObserver != nil { defer dstObserver.AllEnded() }\n$0"},
		{In: "func tRunner(", Find: "\tfn(t)\n", Replace: "\tif !t.isSynctest { dstStarted(t.name) }\n$0"},
		{In: "func (t *T) report(", Find: "\tdstr := ", Replace: "\tdefer t.dstEnded()\n$0"},
		{In: "func (c *common) log(", Find: "n.callSite(3)", Replace: "n.callSite(3, s)"},
		{In: "func (c *common) callSite(", Find: "skip int", Replace: "$0, message ...string"},
		{In: "func (c *common) callSite(", Find: "\tfile := frame.File\n",
			Replace: "$0\tif dstObserver != nil && message != nil { dstObserver.Logged(c.name, frame, message[0]) }\n"},
		{In: "func (c *common) FailNow(", Find: "\tc.Fail()\n", Replace: "$0\tif dstObserver != nil && dstObserver.Continues() { return }\n"},
		// The observer sees the test that fails, but not the ancestors that fail with it.
		{In: "func (c *common) Fail(", Find: "c.parent.Fail()", Replace: "c.parent.dstFail()"},
		{Find: "func (c *common) Fail() {\n",
			Replace: "$0\tif dstObserver != nil { dstObserver.Failed(c.name) }\n\tc.dstFail()\n}\n\nfunc (c *common) dstFail() {\n"},
	}},
	{File: "testing/fuzz.go", Edits: []seam.Edit{
		{In: "func fRunner(", Find: "\tfn(f)\n", Replace: "\tdstStarted(f.name)\n$0"},
		{In: "func fRunner(", Find: "f.report()\n", Replace: "$0\t\tf.dstEnded()\n"},
	}},
	{File: "testing/allocs.go", Edits: []seam.Edit{
		{In: "func AllocsPerRun(", Find: "\tdefer runtime.GOMAXPROCS(", Replace: "\tif dstObserver != nil { dstObserver.CountsAllocations() }\n$0"},
	}},
	{File: "testing/example.go", Edits: []seam.Edit{
		{In: "func runExamples(", Find: "runExample(eg)", Replace: "dstRunExample(eg)"},
	}},
}

// testingFile is added to package testing. Its interface must be identical to relay.Observer.
const testingFile = `package testing

import (
	"internal/race"
	dstlog "internal/testlog"
	"runtime"
	_ "unsafe"
)

type dstTestObserver = interface {
	Started(test string)
	Logged(test string, at runtime.Frame, message string)
	Failed(test string)
	Continues() bool
	Ended(test string, skipped, hasSubtests bool, races int)
	AllEnded()
	Getenv(name string)
	CountsAllocations()
}

var (
	dstMain     func(names []string, runTest func(InternalTest) int)
	dstObserver dstTestObserver
)

//go:linkname dstSetMain
func dstSetMain(f func(names []string, runTest func(InternalTest) int)) { dstMain = f }

//go:linkname dstObserve
func dstObserve(o dstTestObserver) {
	dstObserver = o
	dstlog.SetLogger(dstLogger{o})
}

type dstLogger struct{ dstTestObserver }

func (dstLogger) Stat(string)  {}
func (dstLogger) Open(string)  {}
func (dstLogger) Chdir(string) {}

func dstTakeOver(deps testDeps, tests []InternalTest, targets []InternalFuzzTarget, examples []InternalExample) {
	run := dstMain
	if run == nil {
		return
	}
	dstMain = nil
	var names []string
	for _, t := range tests {
		names = append(names, t.Name)
	}
	for _, t := range targets {
		names = append(names, t.Name)
	}
	for _, e := range examples {
		names = append(names, e.Name)
	}
	run(names, func(t InternalTest) int { return (&M{deps: dstDeps{deps}, tests: []InternalTest{t}}).Run() })
}

// dstDeps ignores -test.run, which is for the tests in the host.
type dstDeps struct{ testDeps }

func (dstDeps) MatchString(pat, str string) (bool, error) { return true, nil }

func dstStarted(name string) {
	if dstObserver != nil {
		dstObserver.Started(name)
	}
}

func (c *common) dstEnded() {
	if dstObserver != nil {
		dstObserver.Ended(c.name, c.Skipped(), c.hasSub.Load(), race.Errors())
	}
}

func dstRunExample(e InternalExample) bool {
	dstStarted(e.Name)
	passed := runExample(e)
	if dstObserver != nil {
		if !passed {
			dstObserver.Failed(e.Name)
		}
		dstObserver.Ended(e.Name, false, false, race.Errors())
	}
	return passed
}
`
