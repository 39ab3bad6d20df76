package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/internal/report/ci"
)

// An outcome is the result of one hunt.
type outcome struct {
	Seeds int           `json:"seeds"` // of all tests together
	CPU   time.Duration `json:"cpu"`   // without builds

	// These lists have only tests of the baseline.
	Misses []test `json:"misses,omitempty"` // passed under no seed
	Flaky  []test `json:"flaky,omitempty"`
	Timing []test `json:"timing,omitempty"` // timing-sensitive, and not flaky
}

// hunt runs each test under the given number of seeds, or with 0, within a hunt's default budget.
func (s *suite) hunt(ctx context.Context, w *lab.Workspace, dir, output string, seeds int) (*outcome, error) {
	args := []string{"-tags=" + s.Tags}
	if seeds > 0 {
		args = append(args, "-time=24h", fmt.Sprint("-seeds=", seeds))
	}
	for _, with := range s.with() {
		args = append(args, "-with="+with)
	}
	for _, v := range s.Env {
		args = append(args, "-env="+v)
	}
	report, cpu, err := w.Hunt(ctx, lab.Job{Dir: dir, Args: slices.Concat(args, s.Flags, s.Packages), Budget: maxCPU, Output: output})
	if err != nil {
		return nil, err
	} else if report.Version == 0 {
		return nil, errors.New("expected a hunt whose JSON lists its tests; choose a later checkout for -dst")
	}
	o := s.judge(report)
	o.CPU = cpu
	return o, nil
}

// judge compares a hunt with the baseline.
func (s *suite) judge(h *hunt.Report) *outcome {
	passed := map[test]bool{}
	for _, t := range h.Tests {
		passed[s.test(t.Package, t.Test)] = t.Passed > 0 && t.Verdict != hunt.Unsupported
	}
	o := &outcome{Seeds: h.Totals.Seeds, Flaky: s.testsOf(h.Flaky)}
	o.Timing = slices.DeleteFunc(s.testsOf(h.TimingSensitive), func(t test) bool { return slices.Contains(o.Flaky, t) })
	o.Misses = slices.DeleteFunc(slices.Clone(s.results.Baseline), func(t test) bool { return passed[t] })
	return o
}

// testsOf returns the tests of the baseline that have one of the findings.
func (s *suite) testsOf(findings []*ci.Finding) []test {
	set := map[test]bool{}
	for _, f := range findings {
		for _, c := range f.Tests {
			if t := s.test(c.Package, c.Test); slices.Contains(s.results.Baseline, t) {
				set[t] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(set))
}
