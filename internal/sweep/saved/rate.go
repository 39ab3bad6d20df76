package saved

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/sweep"
)

// A Rate is how often a failure occurred in a sweep.
type Rate struct{ Failed, Ran uint64 }

const (
	minSample   = 20  // seeds below which a sweep neither measures a rate nor verifies a fix
	assumedRate = 100 // a failure without a measured rate is taken to occur once in this many seeds
)

func (r Rate) measured() bool { return r.Ran >= minSample }

// Improve replaces the rate if the other rests on a larger sample, and reports whether it did.
func (r *Rate) Improve(other Rate) bool {
	better := other.measured() && other.Failed > 0 && other.Ran > r.Ran
	if better {
		*r = other
	}
	return better
}

// seedsToVerify returns how many seeds must pass to rule out this rate with 95 % confidence.
func (r Rate) seedsToVerify() uint64 {
	if !r.measured() {
		r = Rate{1, assumedRate}
	}
	n := math.Ceil(math.Log(0.05) / math.Log1p(-float64(r.Failed)/float64(r.Ran)))
	return max(uint64(min(n, 1<<62)), minSample)
}

// dilution returns how much rarer the failure may be in new seeds than when it was saved. Earlier
// releases gave most of their seeds to a few kinds of faults.
func (s *Failure) dilution() uint64 {
	if s.OldRun {
		return 4
	}
	return 1
}

func (s *Failure) seedsToVerify() uint64 { return min(s.Rate.seedsToVerify(), 1<<60) * s.dilution() }

// SearchSeeds returns how many seeds to search for a failure whose saved run no longer applies. A
// miss would hide the bug, and its rate may have fallen, so these are more than a verification takes.
func (s *Failure) SearchSeeds() uint64 {
	const least, most = 100, 100_000
	n := 2 * s.Rate.seedsToVerify()
	if !s.Rate.measured() { // a sweep from seed 1 may have needed this many
		n = max(n/2, 6*min(s.Seed, 1000))
	}
	return min(max(min(n, most)*s.dilution(), least), most)
}

// Verification returns enough fresh seeds to rule out the rarest of some failures, and the
// conclusion to print if they all pass.
func Verification(list []*Failure) (seeds sweep.Seeds, conclusion string) {
	rarest := slices.MaxFunc(list, func(a, b *Failure) int { return cmp.Compare(a.seedsToVerify(), b.seedsToVerify()) })
	r := rarest.Rate
	claim := fmt.Sprintf("its former %d of %d seeds", r.Failed, r.Ran)
	if !r.measured() {
		claim = fmt.Sprintf("1 of %d seeds (its former rate was not measured)", assumedRate)
	}
	first, n := uint64(time.Now().Unix())<<20, rarest.seedsToVerify() //dst:ignore wallclock so that no earlier run had them
	return sweep.Seeds{{Lo: first, Hi: first + n - 1}},
		fmt.Sprintf("no saved failure recurred and %d fresh seeds passed: with 95 %% confidence the test fails under fewer than %s", n, claim)
}
