package sweep

import (
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// The supervisor adds the failures outside of sweeps to the results stream. A report of the results
// would otherwise pass although the tests have failed.

// failedTests returns the tests that have failed, in the order of their names.
func (r *record) failedTests() []string {
	passed := func(test string) bool { return !slices.Contains(r.ended[test], true) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.ended)), passed)
}

// emitFailedTests adds the tests that have failed although none of their sweeps has.
func (r *record) emitFailedTests() {
	for _, test := range r.failedTests() {
		explains := func(s *Sweep) bool {
			failed := s.Count.Failed > 0 || len(s.Reports) > 0 || s.Count.OtherFailure || s.Count.Incomplete != ""
			return failed && strings.HasPrefix(s.Test.Name+"/", test+"/")
		}
		if !slices.ContainsFunc(r.sweeps, explains) {
			emitOutside(test, report.Outside{Message: report.FailedOutside})
		}
	}
}

// emitExit adds the end of the test process, unless that is due to the results of its tests.
func (r *record) emitExit(state *os.ProcessState) {
	if state == nil || state.Success() || state.ExitCode() == 1 && len(r.failedTests()) > 0 {
		return
	}
	message := "the test process ended outside a sweep: " + state.String()
	emitOutside("", report.Outside{Message: message, Killed: killedBy(state) != 0})
}

func emitOutside(test string, o report.Outside) {
	if stream := setting.Last("json"); stream != "" && setting.Last("diagnose") == "" {
		e := report.Entry{Package: testbin.Package(), Test: test, Outside: &o}
		_ = report.Append(stream, e) // the exit status shows the failure in any case
	}
}
