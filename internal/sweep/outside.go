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
	end.Exited = end.Shard > 0 && !killed && !slices.ContainsFunc(os.Args, endsEarly)
	switch {
	case state.Success():
	case state.ExitCode() != 1 || !r.failed.Load():
		end.Outside = &report.Outside{Message: "the test process ended outside a sweep: " + state.String(), Killed: killed}
	case r.held != nil && failsWithoutTests():
		end.Outside = &report.Outside{Message: "TestMain fails even if no test runs; see the output of go test"}
	}
	return end
}

// failsWithoutTests reports whether TestMain has a failure of its own. Its exit status cannot show
// that after a test has failed, so the binary runs again without any.
func failsWithoutTests() bool {
	args := slices.Insert(slices.Clone(os.Args), 1, "-test.list=^$")
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, recordVar+"=") })
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer closeAll(null)
	p, err := testbin.Start(testbin.Self, args, append(env, recordVar+"="+unsupervised), null, null, null)
	if err != nil {
		return false
	}
	state, err := p.Wait()
	return err == nil && state.ExitCode() > 0
}
