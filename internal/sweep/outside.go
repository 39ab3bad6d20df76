package sweep

import (
	"os"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

// Every failure of a test binary gets an outside entry in the results, unless it comes from
// [testbin.FailRecorded]. So no failing seed can stand in for another failure.

// testFailing is called by t.Fail.
func (r *record) testFailing(test string) {
	if sched.Current() != nil {
		r.failingInWorld(test)
		return
	}
	if !r.failed.Swap(true) {
		r.write(entry{AnyFailed: true}, new(slot))
	}
	isRecorded := func(function string) bool {
		switch function {
		case "github.com/dstkit/dst/internal/sweep/testbin.FailRecorded":
			return true
		case "testing.(*common).Fail", "testing.(*T).dstEndedBefore": // a subtest has failed
			return true
		case "testing.(*common).checkRaces":
			return isRun(test)
		}
		return false
	}
	if !testbin.OnStack(2, isRecorded) { // from the caller of t.Fail
		emitOutside(report.Entry{Test: test, Outside: &report.Outside{Message: report.FailedOutside}})
	}
}

// failingInWorld notes a failure that the harness does not see, since it is not of the test that runs the
// world. It calls no function that a simulation counts, so that runs do not depend on -dst.json.
//
//go:norace
func (r *record) failingInWorld(test string) {
	n := len(r.simulating)
	isSubtest := len(test) > n && test[:n] == r.simulating && test[n] == '/'
	if test != "" && test != r.simulating && !isSubtest {
		r.bystander = test
	}
}

// Simulating says that a test is about to run a world.
//
//go:norace
func Simulating(test string) { current.simulating = test }

// emitBystander adds the failure that failingInWorld has noted, if any.
//
//go:norace
func (r *record) emitBystander() {
	if test := r.bystander; test != "" {
		r.bystander = ""
		r.testFailing(test)
	}
}

// isRun reports whether a subtest is that of a seed or a saved failure.
func isRun(test string) bool {
	return strings.HasPrefix(path.Base(test), "seed=") || strings.HasPrefix(path.Base(test), "kept=")
}

// testsFailed replaces the result 1 of m.Run, if the results have its reason. A TestMain that passes it
// on has no failure of its own. Only the supervisor sees it as an exit status.
const testsFailed = 101

// testsEnded is called with the result of m.Run, and returns the one that TestMain gets.
func (r *record) testsEnded(code int) int {
	r.write(entry{Finished: true}, new(slot))
	if code == 1 && r.failed.Load() {
		return testsFailed
	}
	return code
}

// endOf returns an entry about the end of the last test process: the failure that it adds to those of
// the tests, and whether a shard has run all of them.
func (r *record) endOf(state *os.ProcessState) (end report.Entry) {
	if state == nil || r.unfinished() { // the sweep shows it
		return end
	}
	for _, s := range r.sweeps {
		end.Shard = max(end.Shard, s.Shard)
	}
	killed := killedBy(state) != 0
	endsEarly := func(arg string) bool { return strings.HasPrefix(arg, "-test.failfast") && !state.Success() }
	end.Exited = end.Shard > 0 && r.finished && !killed && !slices.ContainsFunc(os.Args, endsEarly)
	afterFailure := r.finished && r.failed.Load()
	switch code := state.ExitCode(); {
	case code == 0 || code == testsFailed && afterFailure:
	case code != 1 || !afterFailure:
		end.Outside = &report.Outside{Message: "the test process ended outside a sweep: " + state.String(), Killed: killed}
	default:
		end.Outside = &report.Outside{Message: "TestMain has a failure of its own, or does not pass the result of m.Run to os.Exit; see the output of go test"}
	}
	return end
}
