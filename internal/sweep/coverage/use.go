package coverage

import (
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
)

// enoughForRoutine is how many seeds show that something never happens which a test does in every seed.
// It equals dst.DefaultSeeds. What is left to chance needs enoughSeeds.
const enoughForRoutine = 5

// checkUse fails t if an operation never succeeded, an oracle was never checked, or Chaos injected no
// fault. A sweep with too few seeds to judge that gets a notice, and a single seed gets nothing.
func checkUse(t *testing.T, all trial.Tallies, opts Options, warn func(notice.Notice)) {
	t.Helper()
	if t.Failed() { // failing runs end early
		return
	}
	for _, n := range all {
		if n.Kind == probing.Experiment && n.Good == 0 {
			warn(notice.ExperimentLeftOut.With(text.Count(n.Reached, "seed"), n.Name))
		}
	}
	if opts.AllowMissed {
		return
	}
	var failing []string // methods of a generated workload
	var methods int
	var seeds uint64
	for _, n := range all {
		switch n.Kind {
		case 0:
			seeds = n.Reached
		case probing.Method:
			methods++
			if n.Good == 0 {
				failing = append(failing, n.Name)
			}
		case probing.Workload, probing.Progress:
			if bad := n.Reached - n.Good; bad > n.Good {
				warn(notice.WorkloadFails.With(bad, text.Count(n.Reached, "seed"), notice.Host(n.Name)))
			}
		}
		if n.Good > 0 || n.Reached == 1 {
			continue
		}
		switch message, fails := unused(n, all, opts); {
		case fails:
			t.Errorf("dst: %s (dst.AllowMissed accepts this)", message.Message)
		case message.ID != "":
			warn(message)
		}
	}
	if len(failing) > 0 && seeds > 1 {
		warn(notice.MethodsNeverSucceed.With(len(failing), text.Count(methods, "method"), seeds, strings.Join(failing, ", ")))
	}
}

// unused describes a site that no seed has made true, and reports whether that fails the sweep. The
// notice is zero for a site that is no part of the test.
func unused(n *trial.Tally, all trial.Tallies, opts Options) (message notice.Notice, fails bool) {
	routine := uint64(enoughForRoutine)
	if opts.Shard { // the verdict on a sweep should not depend on how finely it is divided
		routine = enoughSeeds
	}
	switch n.Kind {
	case probing.Operation:
		isPersistent := slices.ContainsFunc(all, func(often *trial.Tally) bool {
			return often.Site == trial.Site{Kind: probing.FailsOften, Name: n.Name} && often.Reached >= routine
		})
		return notice.OperationNeverSucceeds.With(n.Name, n.Reached), isPersistent || n.Reached >= enoughSeeds
	case probing.Oracle:
		return notice.OracleUnchecked.With(n.Name, n.Reached, "call its Check or Compare"), n.Reached >= routine
	case probing.OracleCheck: // the test may require that there is no effect
		return notice.OracleUnchecked.With(n.Name, n.Reached, "it saw no effect and no successful read"), false
	case probing.Chaos:
		return notice.NoFaults.With(n.Reached), n.Reached >= enoughSeeds
	}
	return notice.Notice{}, false
}
