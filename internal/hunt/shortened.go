package hunt

import (
	"fmt"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report/ci"
)

// shortened describes the tests that ran out of time, and for no other reason lack seeds.
type shortened struct {
	tests        []*Test
	fewest, most uint64               // seeds of one of them
	omissions    map[ci.Omission]bool // of those that make the hunt incomplete
}

func (s *shortened) add(t *Test) {
	if len(s.tests) == 0 {
		s.fewest, s.omissions = t.ran, map[ci.Omission]bool{}
	}
	s.tests, s.fewest, s.most = append(s.tests, t), min(s.fewest, t.ran), max(s.most, t.ran)
}

// timeForAll estimates the value of -time under which the shortened tests get all their seeds.
func (r *Result) timeForAll() time.Duration {
	var sum, longest time.Duration
	median := typical(r.tests)
	for _, t := range r.shortened.tests {
		perSeed := max(t.perSeed, t.overrun)
		if perSeed == 0 {
			perSeed = median
		}
		missing := perSeed * time.Duration(r.settings.Seeds.Len()-t.ran+r.settings.orders())
		sum, longest = sum+missing, max(longest, missing) // the seeds of a test run one after the other
	}
	all := r.took + max(longest, sum/time.Duration(memory.Cores()))
	all += all / 4 // for starting processes
	unit := time.Second
	for _, u := range []time.Duration{10 * time.Second, time.Minute, 10 * time.Minute, time.Hour} {
		if all >= 5*u {
			unit = u
		}
	}
	return all.Truncate(unit) + unit
}

// shortenedLine says how many seeds the shortened tests had, and how to get all.
func (r *Result) shortenedLine() string {
	s := r.shortened
	seeds := fmt.Sprint(s.fewest)
	if s.most > s.fewest {
		seeds += fmt.Sprint(" to ", s.most)
	}
	line := fmt.Sprintf("stopped early: %s had %s of %d seeds", text.Count(len(s.tests), "test"), seeds, r.settings.Seeds.Len())
	if s.most == 0 { // nothing was measured
		return line
	}
	value := strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(r.timeForAll().String())
	return line + "; -time=" + value + " would be enough for all"
}
