package harness

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
)

// An expense follows the steps and the waits of a sweep's passing seeds.
type expense struct {
	first      []uint64        // of the first ones
	waits      []time.Duration // likewise: the longest of each
	most, seed uint64
}

// usualWait returns how long the checks of most passing seeds have waited at most.
func (e *expense) usualWait() time.Duration {
	if len(e.waits) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(e.waits))[len(e.waits)*3/4]
}

func (e *expense) add(seed, steps uint64, wait time.Duration) {
	const sample = 101
	if len(e.first) < sample {
		e.first = append(e.first, steps)
		e.waits = append(e.waits, wait)
	}
	if steps > e.most {
		e.most = steps
		e.seed = seed
	}
}

// noticeExpense gives a notice about a seed that has cost far more than the others.
func (dg *diagnoser) noticeExpense() {
	const leastSeeds, leastSteps, factor = 5, 100_000, 20
	e := &dg.expense
	if len(e.first) < leastSeeds || dg.opts.Tool != nil {
		return
	}
	median := slices.Sorted(slices.Values(e.first))[len(e.first)/2]
	if e.most >= max(leastSteps, factor*median) {
		dg.console.notice(notice.CostlySeed.With(e.seed, e.most, e.most/max(median, 1)))
	}
}
