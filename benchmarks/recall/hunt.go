package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/rerun"
)

// hunt runs dst hunt on the module's own test.
func (b *bug) hunt(ctx context.Context, w *lab.Workspace, v version) (r *result, err error) {
	output := filepath.Join(w.Dir, "output", b.Name, string(v))
	dir, err := w.Download(ctx, b.moduleAt(v), lab.Tests{Packages: []string{b.Package}, Require: b.Require}, b.Omit...)
	if err := errors.Join(err, os.RemoveAll(output)); err != nil {
		return nil, err
	}
	// A hunt does not stop at a failure, so short hunts come first where one is expected. Each
	// starts at seed 1 and has the whole budget.
	stages := []uint64{20, 200, maxSeeds}
	if v == fixed {
		stages = []uint64{maxSeeds}
	}
	for _, seeds := range stages {
		if r != nil && r.CPU < 500*time.Millisecond && seeds < maxSeeds {
			continue // linking once more would cost more than it can save
		}
		report, cpu, err := w.Hunt(ctx, lab.Job{
			Dir: dir, Budget: maxCPU, Output: filepath.Join(output, fmt.Sprint(seeds)),
			Args: slices.Concat([]string{"-time=24h", fmt.Sprint("-seeds=", seeds)}, b.Flags, []string{"-run=" + rerun.RunPattern(b.Test), b.Package}),
		})
		if err == nil {
			r, err = judgeHunt(report, b.Failure)
		}
		if err != nil {
			return nil, err
		}
		r.CPU = cpu
		if r.found() && !r.Timing || r.Seeds < seeds || cpu >= maxCPU {
			break
		}
	}
	return r, nil
}

// judgeHunt judges a hunt. The reported failure counts only if the hunt lists it as flaky or, failing
// that, as timing-sensitive.
func judgeHunt(h *hunt.Report, reported *regexp.Regexp) (*result, error) {
	if len(h.Unbuilt) > 0 {
		return nil, errors.New(h.Unbuilt[0])
	}
	r := &result{Seeds: uint64(h.Totals.Seeds)}
	r.Unusable = r.Seeds == 0 || h.Totals.Skipped > 0 || len(h.Simulated) > 0
	add := func(findings []*ci.Finding) {
		for _, f := range findings {
			for _, t := range f.Tests {
				r.addFailure(reported, f.Cause, slices.Min(append(t.Seeds, t.Seed)), *cmp.Or(t.Stall, new(time.Duration)))
			}
		}
	}
	if add(h.Flaky); !r.found() {
		add(h.TimingSensitive)
		r.Timing = r.found()
	}
	for _, f := range slices.Concat(h.Undecided, h.Simulated) {
		r.Unusable = r.Unusable || reported.MatchString(f.Cause)
		r.addOther(f.Cause)
	}
	return r, nil
}
