package shrink

import (
	"cmp"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// batchSize is how many attempts are drawn at once, as if all were to miss. Spare cores can then run
// ahead without changing the result.
const batchSize = 6

// lessons are what the attempts of a search have shown. They decide on the next ones.
type lessons struct {
	records map[*sample]record
	missed  [][]sched.Decision // see attempt.omitted
	tried   map[uint64]bool    // the keys of the attempts that have missed
}

// A record sums up the attempts of one sample.
type record struct {
	misses int
	work   float64 // of the misses, as a multiple of the steps of the original run
	credit float64 // for its hits
}

// usualWork returns the expected work of an attempt.
func (r record) usualWork() float64 {
	if r.misses == 0 {
		return 1
	}
	return r.work / float64(r.misses)
}

func (l *lessons) clone() *lessons {
	return &lessons{records: maps.Clone(l.records), missed: slices.Clone(l.missed), tried: maps.Clone(l.tried)}
}

// next returns the sample that is furthest below its share. The shares are of work, and not of
// attempts: without the faults that block its clients, a run can take twenty times as long.
func (l *lessons) next() *sample {
	used := func(s *sample) float64 {
		r := l.records[s]
		return r.work / (s.share * (1 + r.credit))
	}
	return slices.MinFunc(samples, func(a, b *sample) int { return cmp.Compare(used(a), used(b)) })
}

func (l *lessons) prepare() {
	if l.records == nil {
		l.records = map[*sample]record{}
		l.tried = map[uint64]bool{}
	}
}

func (l *lessons) noteMiss(a *attempt, work float64) {
	const least = 0.1 // for booting the hosts
	l.prepare()
	r := l.records[a.sample]
	r.misses++
	r.work += max(work, least)
	l.records[a.sample] = r
	l.tried[a.key] = true
	if len(a.omitted) > 0 {
		l.missed = append(l.missed, a.omitted)
	}
}

// noteHit raises the share of a sample that has reduced a number of faults.
func (l *lessons) noteHit(a *attempt, before, after int) {
	const mostCredit = 0.5 // a lucky hit must not starve the other samples
	l.prepare()
	r := l.records[a.sample]
	gain := max(1-float64(after)/float64(before), 0)
	r.credit += min(2*gain, mostCredit)
	l.records[a.sample] = r

	// The steps of the scenario now have other numbers.
	l.missed = slices.DeleteFunc(l.missed, func(omitted []sched.Decision) bool {
		return slices.ContainsFunc(omitted, point.IsStepDecision)
	})
}
