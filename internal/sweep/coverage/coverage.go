// Package coverage checks that a sweep reached the probes of the program under test, and finds the
// functions, handlers and error branches that it did not reach.
package coverage

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

const enoughSeeds = report.EnoughForProbes

// Options are those of [Check].
type Options struct {
	AllowMissed bool // see dst.AllowMissed
	Merged      bool // other seeds may be added, so even a few need the probes that they have not reached
	Shard       bool // the seeds are a part of the sweep
}

// Check logs the probes of a sweep, and fails t if one that should be true sometimes never was, or if
// a part of the test was never used. It must be called below dst.Run, whose caller determines which
// probes in test files count. The result is nil if no probes are required.
func Check(t *testing.T, all trial.Tallies, opts Options, warn func(notice.Notice)) *report.Probes {
	t.Helper()
	allowMissed := opts.AllowMissed
	checkUse(t, all, opts, warn)
	var seeds uint64
	var probes trial.Tallies
	var programs []*linked.Program
	antithesis := false
	for _, n := range all {
		switch n.Kind {
		case 0:
			seeds = n.Reached
		case probing.Always, probing.Unreachable, probing.Sometimes, probing.Reached, probing.Buggify, probing.Knob:
			probes = append(probes, n)
		case probing.Antithesis:
			antithesis = true
		case probing.Program:
			if p := linked.Lookup(n.Name); p != nil && !p.Versioned() {
				programs = append(programs, p)
			}
		}
	}
	if seeds == 0 || !probing.Linked && !antithesis {
		return nil
	}
	required := map[trial.Site]bool{}
	judged := seeds >= enoughSeeds || testing.Verbose()
	if judged || opts.Merged {
		sources := []*sourceReader{sitesInSource()}
		for _, p := range programs {
			sources = append(sources, programSites(p))
		}
		var sites []sourceSite
		for _, source := range sources {
			if source.problem != "" && !allowMissed && judged {
				warn(notice.ProbesUnknown.With("the probes that were never reached", source.problem))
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
		return nil
	}
	rows, missed := table(probes, required)
	if missed != "" && seeds < enoughSeeds {
		rows += fmt.Sprintf("\na Sometimes that was never true fails sweeps of %d seeds and more", enoughSeeds)
	}
	t.Logf("probes in %s:\n  reached      true  (Buggify: fired; Knob: changed)%s", text.Count(seeds, "seed"), rows)
	if allowMissed {
		return nil
	}
	result := &report.Probes{Seeds: seeds}
	for _, n := range probes {
		if isMissed(n, required) {
			result.Missed = append(result.Missed, fmt.Sprintf("%v %q", n.Kind, n.Name))
		}
	}
	if missed != "" && seeds >= enoughSeeds {
		result.OnlyFailure = !t.Failed()
		t.Log(report.MissedProbes(seeds, missed))
		testbin.FailRecorded(t) // another shard may reach them
	}
	return result
}

func isMissed(n *trial.Tally, required map[trial.Site]bool) bool {
	neverReached := required[n.Site] && n.Reached == 0
	mustBeTrue := n.Kind == probing.Sometimes || n.Kind == probing.Reached
	return neverReached || mustBeTrue && n.Good == 0
}

// table formats a row for each probe, and one for each missed probe. Rows start with a newline.
func table(probes trial.Tallies, required map[trial.Site]bool) (rows, missed string) {
	slices.SortFunc(probes, func(a, b *trial.Tally) int { return a.Compare(b.Site) })
	for _, n := range probes {
		rows += fmt.Sprintf("\n%9d %9d  %-11v %s", n.Reached, n.Good, n.Kind, n.Name)
		if required[n.Site] && n.Reached == 0 {
			missed += fmt.Sprintf("\n    %v %q: never reached", n.Kind, n.Name)
		} else if isMissed(n, required) {
			missed += fmt.Sprintf("\n    %v %q: reached under %d, always false", n.Kind, n.Name, n.Reached)
		}
	}
	return rows, missed
}
