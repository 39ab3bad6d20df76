package diagnose

import (
	"fmt"
	"math/bits"
	"slices"
	"sort"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
)

const day = 24 * time.Hour

// shifted runs the minimized run with a start time that is later by d.
func (q *inquiry) shifted(d time.Duration) trial.Summary {
	return q.search.Run(q.changed(trial.Change{Shift: d}))
}

// explainCrossing reports whether the run fails because a new second, or a larger unit, begins at its
// [trial.Crossing], and returns the evidence and the chance of that in a real run. It comes before
// minimization, which would move the readings of the clock away from that moment.
func (q *inquiry) explainCrossing() (v report.Evidence, chance float64, ok bool) {
	if q.Failed.Clock == nil || q.Failed.Clock.Crossing == nil {
		return v, 0, false
	}
	c := q.Failed.Clock.Crossing
	boundary := q.Failed.Clock.Start.Add(c.At)
	// No date here starts a week or a quarter.
	in := func(day, hour, minute, second int) time.Duration {
		return time.Date(boundary.Year()-1, time.September, day, hour, minute, second, 0, time.UTC).Sub(boundary)
	}
	unit, period, shift := "year", 365*day, time.Duration(0)
	for _, u := range []struct {
		name          string
		period, shift time.Duration
	}{
		{"second", time.Second, in(17, 13, 31, 31)},
		{"minute", time.Minute, in(17, 13, 31, 0)},
		{"hour", time.Hour, in(17, 13, 0, 0)},
		{"day", day, in(17, 0, 0, 0)},
		{"month", 30 * day, in(1, 0, 0, 0)},
	} {
		if q.search.Fails(q.shifted(u.shift)) {
			unit, period, shift = u.name, u.period, u.shift
			break
		}
	}
	// The test must pass wholly before the boundary and wholly after it. It must still fail if the
	// boundary moves within its gap, or else the time may only have seeded random numbers.
	const margin, nudge = time.Millisecond, 7 * time.Nanosecond
	if !q.shifted(shift+c.At+margin).Passed || !q.shifted(shift+c.At-q.Failed.Elapsed()-margin).Passed ||
		!q.search.Fails(q.shifted(shift+nudge)) && !q.search.Fails(q.shifted(shift-nudge)) || q.search.Expired() {
		return v, 0, false
	}
	side, near, otherSide, far := "after", c.Before, "before", c.After
	if !c.Follows {
		side, near, otherSide, far = otherSide, far, side, near
	}
	window := q.window(shift, min(q.Failed.Elapsed()+margin, period/2))
	v = report.Evidence{
		Topic: report.Clock, Proof: report.Required,
		Clause:  fmt.Sprintf("a new %s began just %s the clock was read in %s", unit, side, placeOf(near)),
		Details: []string{"the test passes if it starts a little earlier or later", fmt.Sprintf("it fails for about %s of each %s", text.Span(window), unit)},
	}
	if len(far) > 0 {
		v.Clause += fmt.Sprintf(", and %s it was read in %s", otherSide, placeOf(far))
	}
	return v, float64(window) / float64(period), true
}

// window estimates the length of the range of start times that fail, around one that is shifted. It
// looks up to a limit on each side, and is right within a factor of two. No real machine is sure to
// read the clock twice in less than the least result, a microsecond.
func (q *inquiry) window(shift, limit time.Duration) (length time.Duration) {
	for _, step := range []time.Duration{-time.Microsecond, time.Microsecond} {
		passes := func(doublings int) bool { return !q.search.Fails(q.shifted(shift + step<<doublings)) }
		if n := sort.Search(bits.Len64(uint64(limit/time.Microsecond)), passes); n > 0 {
			length += time.Microsecond << n * 3 / 4
		}
	}
	return max(length, time.Microsecond)
}

// otherStarts returns shifts to start times that differ from the run's in every unit, and keep to its
// year. There are none unless a tool has chosen the start time.
func (q *inquiry) otherStarts() []time.Duration {
	if q.Failed.Clock == nil {
		return nil
	}
	a, b := 104*day+7*time.Hour+13*time.Minute+21437*time.Millisecond+1, 53*day+15*time.Hour+37*time.Minute+43719*time.Millisecond+2
	if q.Failed.Clock.Start.Month() > time.June {
		return []time.Duration{-a, -b}
	}
	return []time.Duration{a, b}
}

// startsIn returns shifts to start times from the first day of a year to nearly its last. They have
// every month, weekday and hour.
func (q *inquiry) startsIn(year int) (shifts []time.Duration) {
	const step = 15*day + 19*time.Hour + 2*time.Minute + 23041*time.Millisecond
	first := time.Date(year, time.January, 1, 0, 0, 1, 0, time.UTC).Sub(q.Failed.Clock.Start)
	for n := range 24 {
		shifts = append(shifts, first+time.Duration(n)*step)
	}
	return shifts
}

// explainPast reports whether the run fails only if it starts before some date, and returns the
// evidence and that date. For most failures it takes one run.
func (q *inquiry) explainPast() (v report.Evidence, date time.Time, ok bool) {
	const years = 10
	if q.Failed.Clock == nil {
		return v, time.Time{}, false
	}
	start := q.Failed.Clock.Start
	passes := func(d time.Duration) bool { return q.shifted(d).Passed }
	// Earlier runs must fail, or else the test may depend on something rare, such as Friday the 13th.
	for n := 1; n <= years; n++ {
		if !passes(start.AddDate(n, 0, 0).Sub(start)) || passes(-time.Duration(n)*(day+time.Hour+61001*time.Millisecond+1)) {
			return v, time.Time{}, false
		}
	}
	midnight := func(n int) time.Time { return start.Truncate(day).AddDate(0, 0, n+1) }
	date = midnight(sort.Search(366, func(n int) bool { return passes(midnight(n).Sub(start)) }))
	failsLater := func(d time.Duration) bool { return !start.Add(d).Before(date) && !passes(d) }
	if slices.ContainsFunc(append(q.startsIn(start.Year()), q.startsIn(start.Year()+1)...), failsLater) {
		return v, time.Time{}, false
	}
	return report.Evidence{
		Topic: report.Clock, Proof: report.Required,
		Clause:  fmt.Sprintf("the test started before %s; it passes from that date on", date.Format(time.DateOnly)),
		Details: []string{fmt.Sprintf("it started on %s, and passes on that day in each of the next %d years", start.Format(time.DateOnly), years)},
	}, date, true
}

// explainStart adds evidence about the start time. A stall may matter only at some times, and is then
// still the cause; so may something that the search had no time to find.
func (q *inquiry) explainStart() {
	stall := slices.IndexFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.Stall && v.Proof == report.Required })
	if q.Failed.Clock == nil || q.drawn() || q.search.Expired() || stall < 0 && shrink.Stalled(q.search.Made()) > 0 {
		return
	}
	passes := func(d time.Duration) bool { return q.shifted(d).Passed }
	if log := new(drawLog); q.generators { // their seeds may come from the clock, and must not change with it
		if !q.search.Fails(q.observed(q.changed(trial.Change{}), log.record)) {
			return
		}
		passes = func(d time.Duration) bool { return q.replayed(q.changed(trial.Change{Shift: d}), log, redraw{}).Passed }
	}
	starts := q.otherStarts()
	if !slices.ContainsFunc(q.evidence, func(v report.Evidence) bool { return v.Proof == report.Required }) {
		starts = append(starts, q.startsIn(q.Failed.Clock.Start.Year())...) // among so many, a race might pass by luck
	}
	if !slices.ContainsFunc(starts, passes) {
		return
	}
	clause := "the test started at " + q.Failed.Clock.Start.Format("2006-01-02 15:04:05.000000 MST, a Monday")
	if stall >= 0 {
		q.evidence[stall].Details = append(q.evidence[stall].Details, clause+"; it passes with another start time")
	} else {
		q.add(report.Evidence{Topic: report.Clock, Proof: report.Required, Clause: clause, Details: []string{"it passes with another start time"}})
	}
}
