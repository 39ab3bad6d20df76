package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
)

// shifted runs the minimized run with a start time that is later by d.
func (q *inquiry) shifted(d time.Duration) trial.Summary {
	return q.search.Run(q.changed(trial.Change{Shift: d}))
}

// explainCrossing reports whether the run fails because a new second, or a larger unit, begins at its
// [trial.Crossing], and returns the evidence. It comes before minimization, which would move the
// readings of the clock away from that moment.
func (q *inquiry) explainCrossing() (report.Evidence, bool) {
	if q.Failed.Clock == nil || q.Failed.Clock.Crossing == nil {
		return report.Evidence{}, false
	}
	c := q.Failed.Clock.Crossing
	boundary := q.Failed.Clock.Start.Add(c.At)
	// No date here starts a week or a quarter.
	in := func(day, hour, minute, second int) time.Duration {
		return time.Date(boundary.Year()-1, time.September, day, hour, minute, second, 0, time.UTC).Sub(boundary)
	}
	unit, shift := "year", time.Duration(0)
	for _, u := range []struct {
		name  string
		shift time.Duration
	}{{"second", in(17, 13, 31, 31)}, {"minute", in(17, 13, 31, 0)}, {"hour", in(17, 13, 0, 0)}, {"day", in(17, 0, 0, 0)}, {"month", in(1, 0, 0, 0)}} {
		if q.search.Fails(q.shifted(u.shift)) {
			unit, shift = u.name, u.shift
			break
		}
	}
	// The test must pass wholly before the boundary and wholly after it. It must still fail if the
	// boundary moves within its gap, or else the time may only have seeded random numbers.
	const margin, nudge = time.Millisecond, 7 * time.Nanosecond
	if !q.shifted(shift+c.At+margin).Passed || !q.shifted(shift+c.At-q.Failed.Elapsed()-margin).Passed ||
		!q.search.Fails(q.shifted(shift+nudge)) && !q.search.Fails(q.shifted(shift-nudge)) || q.search.Expired {
		return report.Evidence{}, false
	}
	side, near, otherSide, far := "after", c.Before, "before", c.After
	if !c.Follows {
		side, near, otherSide, far = otherSide, far, side, near
	}
	v := report.Evidence{
		Topic: report.Clock, Proof: report.Required,
		Clause:  fmt.Sprintf("a new %s began just %s the clock was read in %s", unit, side, placeOf(near)),
		Details: []string{"the test passes if it starts a little earlier or later"},
	}
	if len(far) > 0 {
		v.Clause += fmt.Sprintf(", and %s it was read in %s", otherSide, placeOf(far))
	}
	return v, true
}

// explainStart adds evidence about the start time. A stall may matter only at some times, and is then
// still the cause; so may something that the search had no time to find.
func (q *inquiry) explainStart() {
	stall := slices.IndexFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.Stall && v.Proof == report.Required })
	if q.Failed.Clock == nil || q.search.Expired || stall < 0 && shrink.Stalled(q.search.Made) > 0 {
		return
	}
	// These times differ from the start in every unit, and keep to its year.
	const day = 24 * time.Hour
	start := q.Failed.Clock.Start
	others := []time.Duration{104*day + 7*time.Hour + 13*time.Minute + 21437*time.Millisecond + 1, 53*day + 15*time.Hour + 37*time.Minute + 43719*time.Millisecond + 2}
	if !slices.ContainsFunc(others, func(d time.Duration) bool {
		if start.Month() > time.June {
			d = -d
		}
		return q.shifted(d).Passed
	}) {
		return
	}
	clause := "the test started at " + start.Format("2006-01-02 15:04:05.000000 MST, a Monday")
	if stall >= 0 {
		q.evidence[stall].Details = append(q.evidence[stall].Details, clause+"; it passes with another start time")
	} else {
		q.add(report.Evidence{Topic: report.Clock, Proof: report.Required, Clause: clause, Details: []string{"it passes with another start time"}})
	}
}
