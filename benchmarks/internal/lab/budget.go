package lab

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/report"
)

const (
	lanes     = 2  // processes that run at once
	batchSize = 20 // seeds in one process
)

// SweepFor runs seeds from 1 on, whatever their verdicts, until they have used a budget of CPU time.
// It returns those that finished, and the time that they took.
func (c *Copy) SweepFor(ctx context.Context, budget time.Duration) (seeds []report.Seed, cpu time.Duration, err error) {
	var mu sync.Mutex
	var running sync.WaitGroup
	for lane := range uint64(lanes) {
		running.Go(func() {
			ran, took, laneErr := c.sweepLane(ctx, budget/lanes, lane)
			mu.Lock()
			defer mu.Unlock()
			seeds = append(seeds, ran...)
			cpu += took
			err = errors.Join(err, laneErr)
		})
	}
	running.Wait()
	slices.SortFunc(seeds, func(a, b report.Seed) int { return cmp.Compare(a.Seed, b.Seed) })
	return seeds, cpu, err
}

// sweepLane runs the batches of one lane.
func (c *Copy) sweepLane(ctx context.Context, budget time.Duration, lane uint64) (seeds []report.Seed, cpu time.Duration, err error) {
	own := *c
	own.lane = strconv.FormatUint(lane, 10)
	for first := 1 + lane*batchSize; cpu < budget; first += lanes * batchSize {
		ran, took, err := own.Sweep(ctx, budget-cpu, first, first+batchSize-1)
		cpu += took
		outOfTime := errors.Is(err, ErrNoSeed) && cpu >= budget
		if err != nil && !outOfTime {
			return nil, cpu, err
		}
		seeds = append(seeds, ran...)
	}
	return seeds, cpu, nil
}
