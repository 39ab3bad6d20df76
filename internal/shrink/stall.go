package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// Stalled returns the time that is covered by the stalls among some chronological decisions.
func Stalled(made []sched.Decision) (total time.Duration) {
	var covered int64
	for _, d := range Of(sched.ChooseStall, made) {
		end := max(covered, d.At+int64(d.Delay))
		total, covered = total+time.Duration(end-max(covered, d.At)), end
	}
	return total
}

// mergeStalls tries one stall in place of several that may only add up to a delay.
func (s *Search) mergeStalls() {
	list := Of(sched.ChooseStall, s.made)
	if len(list) < 2 || len(list) > 2*Few {
		return
	}
	total := lengths[lengthIndex(Stalled(list))+1]
	slices.SortStableFunc(list, func(a, b sched.Decision) int { return cmp.Compare(b.Delay, a.Delay) })
	for _, d := range list[:min(len(list), Few)] {
		if d.Delay = total; s.try(Only(s.plan, sched.ChooseStall, []sched.Decision{d})) {
			return
		}
	}
}

// ShortenStalls makes each of a few stalls as short as the failure allows. The result is close to
// passing, so this is the last pass of a search.
func (s *Search) ShortenStalls() {
	s.countAs("shorten", s.shortenStalls)
	s.expired = s.expired && !s.settled
}

func (s *Search) shortenStalls() {
	list := Of(sched.ChooseStall, s.made)
	if len(list) > Few {
		return
	}
	for i := range list {
		with := func(n int) trial.Plan {
			changed := slices.Clone(list)
			changed[i].Delay = lengths[n]
			return Only(s.plan, sched.ChooseStall, changed)
		}
		longest := lengthIndex(list[i].Delay)
		if n := Boundary(longest+1, 0, s.opts.Rerunner.Width(), with, s.try); n <= longest {
			list[i].Delay = lengths[n]
		}
	}
}

// Shorter returns the next length below d that ShortenStalls considers.
func Shorter(d time.Duration) time.Duration { return lengths[max(0, lengthIndex(d)-1)] }

// lengths lists whole microseconds with up to two significant digits.
var lengths = func() (list []time.Duration) {
	for d, step := time.Duration(0), time.Microsecond; d < 100*sched.DefaultLimit; d += step {
		if list = append(list, d); d == 100*step {
			step *= 10
		}
	}
	return list
}()

// lengthIndex returns the index of the first length that is at least d.
func lengthIndex(d time.Duration) int {
	i, _ := slices.BinarySearch(lengths, d)
	return i
}
