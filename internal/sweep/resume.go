package sweep

import (
	"fmt"
	"maps"
	"path"
	"strings"
	"testing"

	"github.com/dstkit/dst/sched"
)

// After a crash, the supervisor starts the test binary again. The new process leaves out the
// tests that had ended, fails the subtest that crashed, and continues its sweep, so that each test
// reports one result.

// maxCrashes is how many seeds may end the test process before their sweep stops.
const maxCrashes = 10

// A resumer is the testing.M of a simulation build.
type resumer interface {
	DSTResume(recall func(test string) (ended, failed bool), record func(test string, failed bool))
}

// followTests has package testing consult and extend the record.
func (r *record) followTests() {
	if m, ok := any(new(testing.M)).(resumer); ok {
		m.DSTResume(r.recall, r.testEnded)
	}
}

// recall reports whether this run of a test ended in an earlier process, and how.
func (r *record) recall(test string) (ended, failed bool) {
	if sched.Current() != nil {
		return false, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	results := r.ended[test]
	if len(results) == 0 {
		return false, false
	}
	r.ended[test] = results[1:]
	return true, results[0]
}

// testEnded records the result of a test. Seeds are left out: the state of their sweep covers them.
func (r *record) testEnded(test string, failed bool) {
	if sched.Current() != nil || strings.HasPrefix(path.Base(test), "seed=") {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.add("ended %s %t\n", test, failed)
}

// readEnded applies a line that testEnded wrote. Started holds the sweeps up to that line.
func (r *record) readEnded(test string, failed bool, started []*sweep) {
	// The test will not run, so its subtests and sweeps must not be mistaken for those of its next
	// run under -count.
	maps.DeleteFunc(r.ended, func(name string, _ []bool) bool { return strings.HasPrefix(name, test+"/") })
	for _, s := range started {
		if strings.HasPrefix(s.test+"/", test+"/") {
			r.calls[s.test] = s.call + 1
		}
	}
	r.ended[test] = append(r.ended[test], failed)
}

// crash records that the process ended during a run of s. It returns a description of that run and
// the flag that repeats it.
func (r *record) crash(s *sweep) (what, seeds string) {
	r.add("crashed %s %d %d\n", s.test, s.call, s.seed)
	if s.state == replays {
		r.set(s, replayCrashed, s.seed)
		return "a saved failure", keptSeeds
	}
	r.fail(s, s.seed)
	r.set(s, crashed, s.seed)
	return fmt.Sprintf("seed %d", s.seed), seedFlag(s.seed)
}

// resume applies to t what its sweep found in earlier processes. It returns the index of the first
// saved failure that has yet to run.
func (r *runner) resume(t *testing.T) (nextSaved int) {
	t.Helper()
	s := r.sweep
	fail := func(subtest, seeds string) {
		r.failed++
		t.Run(subtest, func(t *testing.T) { t.Errorf("this run ended the test process\nrerun: %s", r.rerun(seeds)) })
	}
	if len(s.failed) > 0 || s.crashes > 0 {
		t.Fail()
	}
	switch s.state {
	case begins:
		return 0
	case over:
		t.Skip("dst: this test had ended before a seed of another one ended the test process")
	case crashed:
		fail(fmt.Sprintf("seed=%d", s.seed), seedFlag(s.seed))
		sweeps.set(s, pauses, s.seed)
	case replayCrashed:
		i := int(s.seed)
		if i < len(r.saved) {
			fail(r.saved[i].subtest(), keptSeeds)
		}
		sweeps.set(s, begins, 0)
		return i + 1
	default:
	}
	return len(r.saved)
}
