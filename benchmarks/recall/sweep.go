package main

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
)

// sweep runs the case's simulation test in growing batches of seeds, until the reported failure
// occurs or the budget is spent.
func (w workspace) sweep(ctx context.Context, b *bug, v version, output string) (*result, error) {
	dir, err := w.CopySource(b.dir, filepath.Join(b.name, string(v)))
	if err != nil {
		return nil, err
	}
	err = b.tests("dst,"+string(v)).Resolve(ctx, dir,
		"-replace=github.com/dstkit/dst="+w.Checkout, "-replace="+b.Module+"="+b.moduleAt(v))
	if err != nil {
		return nil, err
	}
	binary := filepath.Join(dir, "case.test")
	if _, err := lab.Execute(ctx, dir, w.Dst, "test", "-c", "-vet=off", "-tags="+string(v), "-o", binary, b.Package); err != nil {
		return nil, err
	}
	r := &result{Unusable: true}
	for !r.found() && r.Seeds < maxSeeds && r.CPU < maxCPU {
		batch := fmt.Sprintf("%d-%d", r.Seeds+1, min(r.Seeds+r.Seeds/2+5, maxSeeds))
		stream := filepath.Join(output, batch+".json")
		j := lab.Job{
			Dir: filepath.Join(dir, b.Package), Budget: maxCPU - r.CPU, Output: filepath.Join(output, batch),
			Args: []string{binary, "-test.v", "-test.run=" + rerun.RunPattern(b.Test)},
			Env:  []string{"DST_SEEDS=" + batch, "DST_JSON=" + stream, "DST_V=1", "DST_SHRINK=0", "DST_WORKERS=0", "TMPDIR=" + output},
		}
		stdout, cpu, err := j.Run(ctx)
		if err != nil {
			return nil, err
		}
		r.CPU += cpu
		seeds, err := lab.ReadSeeds(stream, stdout)
		if err != nil {
			return nil, err
		}
		if len(seeds) == 0 && r.CPU < maxCPU {
			return nil, fmt.Errorf("%s finished none of the seeds %s; see %s.*", b.Test, batch, j.Output)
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
