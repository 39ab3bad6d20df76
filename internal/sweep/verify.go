package sweep

import (
	"fmt"
	"math"
	"testing"
	"time"
)

// A rate is how often a failure occurred in a sweep.
type rate struct{ failed, ran uint64 }

const (
	minSample   = 20  // seeds below which a sweep neither measures a rate nor verifies a fix
	assumedRate = 100 // a failure without a measured rate is taken to occur once in this many seeds
)

func (r rate) measured() bool { return r.ran >= minSample }

// orLarger returns the rate that rests on the larger sample.
func (r rate) orLarger(other rate) rate {
	if other.ran > r.ran {
		return other
	}
	return r
}

// seedsToVerify returns how many seeds must pass to rule out this rate with 95 % confidence.
func (r rate) seedsToVerify() uint64 {
	if !r.measured() {
		r = rate{1, assumedRate}
	}
	n := math.Ceil(math.Log(0.05) / math.Log1p(-float64(r.failed)/float64(r.ran)))
	return max(uint64(min(n, 1<<62)), minSample)
}

// verified returns the conclusion after seedsToVerify seeds have passed.
func (r rate) verified() string {
	claim := fmt.Sprintf("its former %d of %d seeds", r.failed, r.ran)
	if !r.measured() {
		claim = fmt.Sprintf("1 of %d seeds (its former rate was not measured)", assumedRate)
	}
	return fmt.Sprintf("no failure that was kept came back, nor under %d fresh seeds: with 95 %% confidence the test fails under fewer than %s", r.seedsToVerify(), claim)
}

// rateOf returns the rate of f so far. A list of seeds is no sample: they were probably chosen
// because they fail.
func (r *runner) rateOf(f *found) rate {
	if len(r.sweep.seeds) != 1 || r.ran < minSample {
		return rate{}
	}
	return rate{uint64(f.seeds), r.ran}
}

// saveRates updates the saved failures for which this sweep has a larger sample.
func (r *runner) saveRates(t *testing.T) {
	t.Helper()
	for _, c := range r.causes {
		f := r.found[c.name]
		if f == nil || f.saved == nil || !r.owns(f.saved) || r.rateOf(f).ran <= f.saved.rate.ran {
			continue
		}
		f.saved.rate = r.rateOf(f)
		if f.saved.version == 1 {
			f.saved.schedule = r.c.Schedule // under which it has just been reproduced
		}
		if err := f.saved.write(); err != nil {
			t.Errorf("dst: cannot update a saved failure: %v", err)
		}
	}
}

// freshSeeds returns the seeds for -dst.verify: enough to rule out the rarest saved failure.
func (r *runner) freshSeeds() []span {
	for _, s := range r.saved {
		if r.rarest == nil || s.rate.seedsToVerify() > r.rarest.seedsToVerify() {
			r.rarest = &s.rate
		}
	}
	first := uint64(time.Now().Unix()) << 20 //dst:ignore wallclock so that no earlier run had them
	return []span{{first, first + r.rarest.seedsToVerify() - 1}}
}
