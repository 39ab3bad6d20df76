package main

import (
	"context"
	"errors"
	"path/filepath"
	"regexp"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report"
)

// sweep runs the case's simulation test in growing batches of seeds, until the reported failure
// occurs or the budget is spent.
func (b *bug) sweep(ctx context.Context, w *lab.Workspace, v version) (*result, error) {
	c, err := w.Copy(b.Subject, filepath.Join(b.Name, string(v)))
	if err == nil {
		err = c.Build(ctx, v == fixed)
	}
	if err != nil {
		return nil, err
	}
	c.RunFlags = []string{"-test.v"}
	r := &result{Unusable: true}
	for !r.found() && r.Seeds < maxSeeds && r.CPU < maxCPU {
		seeds, cpu, err := c.Sweep(ctx, maxCPU-r.CPU, r.Seeds+1, min(r.Seeds+r.Seeds/2+5, maxSeeds), "DST_V=1")
		if r.CPU += cpu; err != nil && (!errors.Is(err, lab.ErrNoSeed) || r.CPU < maxCPU) {
			return nil, err
		}
		r.addSeeds(b.Failure, seeds)
	}
	return r, nil
}

func (r *result) addSeeds(reported *regexp.Regexp, seeds []report.Seed) {
	for _, s := range seeds {
		r.Seeds++
		r.Unusable = r.Unusable && s.Verdict != report.Passed
		if len(s.Failures) > 0 {
			r.addFailure(reported, s.Failures[0].Message, s.Seed, 0)
		}
	}
}
