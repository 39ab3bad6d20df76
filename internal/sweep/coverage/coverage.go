// Package coverage checks that a sweep reached the probes of the program under test, and finds the
// functions, handlers and error branches that it did not reach.
package coverage

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
)

// enoughSeeds is how many seeds must have run before a probe that was never true fails the test.
const enoughSeeds = 100

// Check logs the probes of a sweep, and fails t if one that should be true sometimes never was. It
// must be called below dst.Run, whose caller determines which probes in test files count.
func Check(t *testing.T, all trial.Tallies, allowMissed bool, warn func(string)) {
	t.Helper()
	var seeds uint64
	var probes trial.Tallies
	var programs []*linked.Program
	antithesis := false
	for _, n := range all {
		switch n.Kind {
		case 0:
			seeds = n.Reached
		case probing.Antithesis:
			antithesis = true
		case probing.Program:
			if p := linked.Lookup(n.Name); p != nil && !p.Versioned() {
				programs = append(programs, p)
			}
		case probing.Warning:
			if n.Detail == "" {
				warn(describeWarning(n, all.Details(n.Name)))
			}
		case probing.Operation:
			if n.Good == 0 && n.Reached > 1 && !allowMissed && !t.Failed() {
				warn(fmt.Sprintf("operation %q never succeeded in %d seeds (-v -dst.v=2 shows its errors)", n.Name, n.Reached))
			}
		case probing.Workload:
			if bad := n.Reached - n.Good; bad > n.Good && !allowMissed && !t.Failed() {
				warn(fmt.Sprintf("in %d of %s, 90%% or more of the operations of Host.Clients on %s failed, so the test checked little (-v -dst.v=2 shows their errors)",
					bad, text.Count(n.Reached, "seed"), n.Name))
			}
		case probing.Progress:
			if bad := n.Reached - n.Good; bad > n.Good && !allowMissed && !t.Failed() {
				warn(fmt.Sprintf("in %d of %s, the operations of Host.Clients on %s failed for over three quarters of the time; if the service is slow to recover from faults, raise the Until of the workload and of Chaos",
					bad, text.Count(n.Reached, "seed"), n.Name))
			}
		case probing.Oracle:
			if n.Good == 0 && n.Reached > 1 && !allowMissed && !t.Failed() {
				warn(fmt.Sprintf("the oracle at %s was never checked in %d seeds; call its Check or Compare", n.Name, n.Reached))
			}
		case probing.OracleCheck:
			if n.Good == 0 && n.Reached > 1 && !allowMissed && !t.Failed() {
				warn(fmt.Sprintf("the oracle at %s saw no effect and no successful read in %d seeds, so it checked nothing", n.Name, n.Reached))
			}
		case probing.OracleError:
			if !t.Failed() { // the test may have passed the error to t
				warn(fmt.Sprintf("in %s, the last check of the oracle at %s returned an error, and the test passed; report it with World.Failf", text.Count(n.Reached, "seed"), n.Name))
			}
		case probing.Experiment:
			if n.Good == 0 && !t.Failed() {
				warn(fmt.Sprintf("%s left out %s to save time; seeds 1, 41, 81 and so on always include that", text.Count(n.Reached, "seed"), n.Name))
			}
		case probing.Chaos:
			const idle = "Chaos injected no fault in %d seeds; it returns at once, so keep the workload running or call Faults.Wait (dst.AllowMissed accepts this)"
			switch {
			case n.Good > 0 || allowMissed || t.Failed():
			case n.Reached >= enoughSeeds:
				t.Errorf(idle, n.Reached)
			case n.Reached > 1: // a single seed may well have no fault
				warn(fmt.Sprintf(idle, n.Reached))
			}
		default:
			probes = append(probes, n)
		}
	}
	if seeds == 0 || !probing.Linked && !antithesis {
		return
	}
	required := map[trial.Site]bool{}
	if seeds >= enoughSeeds || testing.Verbose() {
		sources := []*sourceReader{sitesInSource()}
		for _, p := range programs {
			sources = append(sources, programSites(p))
		}
		var sites []sourceSite
		for _, source := range sources {
			if source.problem != "" && !allowMissed {
				warn("cannot check for probes that were never reached: " + source.problem)
			}
			sites = append(sites, source.sitesOf(event.Callers())...)
		}
		for _, s := range sites {
			if !s.antithesis || antithesis {
				required[s.Site] = required[s.Site] || s.required
				probes.Of(s.Site)
			}
		}
	}
	if len(probes) == 0 {
		return
	}
	rows, missed := table(probes, required)
	if missed != "" && seeds < enoughSeeds {
		rows += fmt.Sprintf("\na Sometimes that was never true fails sweeps of %d seeds and more", enoughSeeds)
	}
	t.Logf("probes in %s:\n  reached      true  (Buggify: fired; Knob: changed)%s", text.Count(seeds, "seed"), rows)
	if missed != "" && seeds >= enoughSeeds && !allowMissed {
		t.Errorf("probes that were never true in %d seeds:%s\nAdd faults, load or time to the test, or use dst.AllowMissed() if other tests cover them", seeds, missed)
	}
}

// table formats a row for each probe, and one for each missed probe. Rows start with a newline.
func table(probes trial.Tallies, required map[trial.Site]bool) (rows, missed string) {
	slices.SortFunc(probes, func(a, b *trial.Tally) int { return a.Compare(b.Site) })
	for _, n := range probes {
		rows += fmt.Sprintf("\n%9d %9d  %-11v %s", n.Reached, n.Good, n.Kind, n.Name)
		if required[n.Site] && n.Reached == 0 {
			missed += fmt.Sprintf("\n    %v %q: never reached", n.Kind, n.Name)
		} else if (n.Kind == probing.Sometimes || n.Kind == probing.Reached) && n.Good == 0 {
			missed += fmt.Sprintf("\n    %v %q: reached under %d, always false", n.Kind, n.Name, n.Reached)
		}
	}
	return rows, missed
}

// describeWarning returns one notice for a warning, with a line for each of its first details.
func describeWarning(n *trial.Tally, details trial.Tallies) string {
	const shown = 5
	notice := fmt.Sprintf("in %s, %s (-dst.seed=%d)", text.Count(n.Reached, "seed"), n.Name, n.First)
	for _, d := range details[:min(len(details), shown)] {
		notice += fmt.Sprintf("\nseed %d: %s", d.First, d.Example)
	}
	if more := len(details) - shown; more > 0 {
		notice += fmt.Sprintf("\nand %d more", more)
	}
	return notice
}
