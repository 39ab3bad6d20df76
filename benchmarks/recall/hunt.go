package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/rerun"
)

// hunt runs dst hunt on the module's own test.
func (w workspace) hunt(ctx context.Context, b *bug, v version, output string) (r *result, err error) {
	dir, err := w.Download(ctx, b.moduleAt(v), b.tests(""), b.Omit...)
	if err != nil {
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
		j := lab.Job{
			Dir: dir, Budget: maxCPU, Output: filepath.Join(output, fmt.Sprint(seeds)),
			Args: slices.Concat([]string{w.Dst, "hunt", "-json", "-time=24h", fmt.Sprint("-seeds=", seeds)}, b.Flags,
				[]string{"-run=" + rerun.RunPattern(b.Test), b.Package}),
		}
		stdout, cpu, err := j.Run(ctx)
		if err == nil {
			r, err = parseHunt(stdout, b.Failure)
		}
		if err != nil {
			return nil, fmt.Errorf("%w; see %s.*", err, j.Output)
		}
		r.CPU = cpu
		if r.found() && !r.Timing || r.Seeds < seeds || cpu >= maxCPU {
			break
		}
	}
	return r, nil
}

// A huntReport is the part of the output of dst hunt -json that the benchmark needs from any release.
type huntReport struct {
	Flaky, TimingSensitive, Undecided, Simulated []finding

	Unbuilt    []string
	Incomplete []struct{ Reason, Message string }
	Totals     struct{ Seeds, Skipped uint64 }
}

type finding struct {
	Cause string
	Tests []struct {
		Seed  uint64
		Seeds []uint64 // all that failed, in releases where Seed may not be the first
		Stall time.Duration
	}
}

// parseHunt judges a hunt. The reported failure counts only if the hunt lists it as flaky or, failing
// that, as timing-sensitive.
func parseHunt(data []byte, reported *regexp.Regexp) (*result, error) {
	var h huntReport
	if err := json.Unmarshal(data, &h); err != nil {
		return nil, fmt.Errorf("expected JSON from dst hunt: %w", err)
	}
	if len(h.Unbuilt) > 0 {
		return nil, errors.New(h.Unbuilt[0])
	}
	for _, omission := range h.Incomplete {
		if omission.Reason == "error" {
			return nil, errors.New(omission.Message)
		}
	}
	r := &result{Seeds: h.Totals.Seeds}
	r.Unusable = r.Seeds == 0 || h.Totals.Skipped > 0 || len(h.Simulated) > 0
	add := func(findings []finding) {
		for _, f := range findings {
			for _, t := range f.Tests {
				r.addFailure(reported, f.Cause, slices.Min(append(t.Seeds, t.Seed)), t.Stall)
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
