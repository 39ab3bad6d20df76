package sweep

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

// The results stream also has the failures outside of sweeps. A report of the results would otherwise
// pass although the tests have failed.

// emitFailure is called by t.Fail. It adds a failure that is due neither to a seed nor to a subtest.
func emitFailure(test string) {
	if sched.Current() != nil {
		return
	}
	if !current.failed.Swap(true) {
		current.write(entry{AnyFailed: true}, new(slot))
	}
	if isRun(test) {
		return
	}
	explains := func(function string) bool {
		isInherited := function == "testing.(*common).Fail" || function == "testing.(*T).dstEndedBefore"
		isInRun := strings.HasPrefix(function, "github.com/dstkit/dst/internal/sweep/harness.")
		return isInherited || isInRun
	}
	if !testbin.OnStack(2, explains) { // from the caller of t.Fail
		EmitOutside(test, report.Outside{Message: report.FailedOutside})
	}
}

// isRun reports whether a subtest is that of a seed or a saved failure.
func isRun(test string) bool {
	return strings.HasPrefix(path.Base(test), "seed=") || strings.HasPrefix(path.Base(test), "kept=")
}

// emitFailedTests adds the tests that have failed although none of their sweeps has, as for an
// invalid setting.
func (r *record) emitFailedTests() {
	for _, test := range slices.Sorted(maps.Keys(r.ended)) {
		explains := func(s *Sweep) bool {
			failed := s.Count.Failed > 0 || len(s.Reports) > 0 || s.Count.OtherFailure || s.Count.Incomplete != ""
			return failed && strings.HasPrefix(s.Test.Name+"/", test+"/")
		}
		if slices.Contains(r.ended[test], true) && !slices.ContainsFunc(r.sweeps, explains) {
			EmitOutside(test, report.Outside{Message: report.FailedOutside})
		}
	}
}

// emitExit adds the end of the test process, unless that is due to the results of its tests. A shard
// adds a normal end instead of a kill, since it cannot see every kill.
func (r *record) emitExit(state *os.ProcessState) {
	if state == nil {
		return
	}
	killed := killedBy(state) != 0
	normal := state.Success() || state.ExitCode() == 1 && r.failed.Load()
	i := slices.IndexFunc(r.sweeps, func(s *Sweep) bool { return s.Shard > 0 })
	if i >= 0 && killed {
		return
	}
	if !normal {
		EmitOutside("", report.Outside{Message: "the test process ended outside a sweep: " + state.String(), Killed: killed})
	}
	endsEarly := func(arg string) bool { return strings.HasPrefix(arg, "-test.failfast") && !state.Success() }
	if i >= 0 && !slices.ContainsFunc(os.Args, endsEarly) {
		emit(report.Entry{Shard: r.sweeps[i].Shard, Exited: true})
	}
}

// EmitOutside adds a failure outside the seeds of a test, or of the package if test is "".
func EmitOutside(test string, o report.Outside) { emit(report.Entry{Test: test, Outside: &o}) }

// emit adds an entry that belongs to no sweep.
func emit(e report.Entry) {
	stream := setting.Last("json")
	if stream == "" || setting.Last("diagnose") != "" {
		return
	}
	e.Package = testbin.Package()
	_ = report.Append(StreamPath(stream), e) // the exit status shows a failure in any case
}

// StreamPath returns the path for a value of -dst.json. Tests may change the directory.
func StreamPath(value string) string {
	if value == "" || value == report.LogPath || filepath.IsAbs(value) {
		return value
	}
	return filepath.Join(testbin.Dir, value)
}
