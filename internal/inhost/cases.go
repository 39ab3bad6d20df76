package inhost

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/relay"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// A testCase is a test, a subtest or a spec under one seed.
type testCase struct {
	wire.Case
	running     bool
	hasSubtests bool
	log         []logEntry    // up to its first failure: the latest of each line, oldest first
	failedAt    []event.Frame // the stack of its first call of Fail
	printed     string        // the last output of that goroutine
	spec        *Spec         // if it is a spec that failed
	suite       *testCase     // the test that runs the spec
}

func (c *testCase) failed() bool { return c.failedAt != nil || c.spec != nil }

// A logEntry is a message of t.Log, t.Error or the like.
type logEntry struct {
	place   event.Frame
	message string
}

// A Spec is the result of a Ginkgo spec.
type Spec relay.Spec

// A caseLog follows the test cases of one seed. Cases of the same name, as under -count, are one.
type caseLog struct {
	cases    []*testCase // in the order of their starts
	byName   map[string]*testCase
	failures []*testCase // in the order of their failures
	panicked *testCase   // the first whose own goroutine panicked
	raced    []string    // for each report of the race detector, the next case that ended
	allEnded bool        // testing.M.Run has returned
}

func (l *caseLog) named(name string) *testCase {
	c := l.byName[name]
	if c == nil {
		if l.byName == nil {
			l.byName = map[string]*testCase{}
		}
		c = &testCase{Case: wire.Case{Name: name}}
		l.byName[name], l.cases = c, append(l.cases, c)
	}
	return c
}

func (l *caseLog) start(name string) { l.named(name).running = true }

func (l *caseLog) log(name string, entry logEntry) {
	if c := l.byName[name]; c != nil && !c.failed() {
		c.log = append(slices.DeleteFunc(c.log, func(e logEntry) bool { return e.place == entry.place }), entry)
	}
}

// fail records a call of Fail. The stack starts at its caller, whose last output printed returns.
func (l *caseLog) fail(name string, stack []event.Frame, printed func() string) {
	switch c := l.byName[name]; {
	case c == nil || !c.running:
	case slices.ContainsFunc(stack, func(f event.Frame) bool { return f.Function == "testing.(*common).checkRaces" }):
		// The race detector's own report is more precise.
	case strings.HasPrefix(stack[0].Function, "testing.tRunner."):
		if l.panicked == nil {
			l.panicked = c
		}
	case !c.failed():
		c.failedAt, c.printed, l.failures = stack, printed(), append(l.failures, c)
	}
}

func (l *caseLog) end(name string, skipped, hasSubtests bool, races int) {
	c := l.byName[name]
	if c == nil {
		return
	}
	c.running, c.hasSubtests, c.Passed = false, hasSubtests, c.Passed || !skipped
	for len(l.raced) < races {
		l.raced = append(l.raced, name)
	}
}

func (l *caseLog) addSpec(s Spec) {
	suite := l.innermost()
	if suite == nil || !s.Passed && !s.Failed {
		return
	}
	c := l.named(suite.Name + "/" + text.OneLine(s.Name))
	if c.Passed = true; s.Failed && !c.failed() {
		c.spec, c.suite, l.failures = &s, suite, append(l.failures, c)
	}
}

// innermost returns the deepest running case that has no running sibling at any level, or nil.
func (l *caseLog) innermost() (found *testCase) {
	running := slices.DeleteFunc(slices.Clone(l.cases), func(c *testCase) bool { return !c.running })
	for i, c := range running {
		if slices.ContainsFunc(running[i+1:], func(d *testCase) bool { return !strings.HasPrefix(d.Name, c.Name+"/") }) {
			break
		}
		found = c
	}
	return found
}

// skipped reports whether the tests checked nothing. If the user selected subtests, a test passes
// only through one of its subtests.
func (l *caseLog) skipped(subtests bool) bool {
	return !slices.ContainsFunc(l.cases, func(c *testCase) bool { return c.Passed && (!subtests || !c.hasSubtests) })
}

// explain gives each failed case its failure.
func (l *caseLog) explain(module string) {
	for _, c := range l.failures {
		if c.spec == nil {
			c.Failure, c.Former = c.reason(module)
		}
	}
	var suites []*testCase
	for _, c := range l.failures {
		if c.spec != nil {
			c.Failure, c.Former = new(c.spec.reason(module)), c.suite.Failure
			suites = append(suites, c.suite)
		}
	}
	for _, suite := range suites {
		if _, hasMessage := suite.errorEntry(module); !hasMessage { // it only repeats that a spec failed
			suite.Failure = nil
		}
	}
}

// blame attributes the end of the process to the case that was running, or else to the named test.
// Former is the failure as earlier releases reported it, or nil.
func (l *caseLog) blame(f event.Failure, former *event.Failure, test string) {
	c := l.panicked
	if c == nil {
		c = l.innermost()
	}
	if c == nil {
		c = l.named(test)
	}
	if c.Fatal = true; c.Failure == nil || f.Kind != event.EarlyExit { // an exit status says less than a message
		c.Failure, c.Former = &f, former
	}
	if f.Kind == event.EarlyExit {
		l.failures = append(l.failures, c)
	} else {
		l.failures = slices.Insert(l.failures, 0, c)
	}
}

// first returns the first explained failure of the named case, or with "", of any case.
func (l *caseLog) first(name string) *event.Failure {
	for _, c := range l.failures {
		if c.Failure != nil && (name == "" || name == c.Name) {
			return c.Failure
		}
	}
	return nil
}
