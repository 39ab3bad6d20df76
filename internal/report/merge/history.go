package merge

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// pastRows returns the causes of an earlier report that are ongoing if they recur.
func pastRows(earlier *report.Overview) []*report.Row {
	past := slices.DeleteFunc(slices.Clone(earlier.Absent), func(r *report.Row) bool { return r.Trend == report.Gone })
	for _, t := range earlier.Tests {
		past = append(past, t.Rows...)
	}
	if earlier.Status == report.StatusIncomplete { // or completing a sweep would hide its new causes
		past = slices.DeleteFunc(past, (*report.Row).IsNew)
	}
	return past
}

// Compare sets the trend of each cause, and adds those of an earlier report that have not recurred.
func Compare(now, earlier *report.Overview) {
	past := pastRows(earlier)
	recurred := map[*report.Row]bool{}
	for _, t := range now.Tests {
		matches := findMatches(t.Rows, past)
		for _, m := range matches {
			recurred[m.old] = true
		}
		matches = withoutSecondLines(matches)
		fixed := outcomeOf(earlier, t.TestID).Fixed
		for _, row := range t.Rows {
			own := slices.DeleteFunc(slices.Clone(matches), func(m match) bool { return m.row != row })
			setTrend(row, own, fixed)
			if doubt := doubtOf(row, own); doubt != "" {
				message := fmt.Sprintf("an ongoing cause may hide a new bug, since it %s: %s", doubt, row.Message)
				now.Notices = append(now.Notices, report.Remark{TestID: t.TestID, Message: message})
			}
			inherit(row, own)
		}
	}
	for _, old := range past {
		mayHaveRecurred := isOfReleasedHunt(old) && len(outcomeOf(now, old.TestID).Rows) > 0
		if !recurred[old] && !mayHaveRecurred {
			now.Absent = append(now.Absent, absence(old, now, earlier))
		}
	}
}

// A match says that a check of a row has the identity of an earlier one. Their words may still differ.
type match struct {
	row, old        *report.Row
	check, oldCheck cause.Example
	hadWords        bool // the earlier check had its words, apart from those that varied
}

// findMatches returns the matches of some rows, the most likely first: those with their words, and then the nearest.
func findMatches(rows, past []*report.Row) (list []match) {
	for _, row := range rows {
		for _, old := range past {
			sameTest := row.Package == old.Package && row.Test == old.Test && row.Call == old.Call
			if sameTest && row.Hunt == old.Hunt {
				list = append(list, matchChecks(row, old)...)
			}
		}
	}
	doubt := func(m match) int {
		if m.hadWords {
			return m.distance()
		}
		return math.MaxInt32/2 + m.distance()
	}
	slices.SortStableFunc(list, func(a, b match) int { return cmp.Compare(doubt(a), doubt(b)) })
	return list
}

func (m match) distance() int {
	moved := m.check.Place.Line - m.oldCheck.Place.Line
	return max(moved, -moved)
}

func matchChecks(row, old *report.Row) (list []match) {
	earlier := map[cause.Symptom]*cause.Messages{} // by check
	for _, d := range old.Checks {
		if earlier[d.Check()] == nil {
			earlier[d.Check()] = new(cause.Messages)
		}
		earlier[d.Check()].Add(d)
	}
	for _, c := range row.Checks {
		for _, d := range old.Checks {
			m := match{row: row, old: old, check: c, oldCheck: d}
			if isOfReleasedHunt(old) {
				m.oldCheck = asCheckOfSweep(d, old, c)
			}
			switch {
			case !m.hasFaults():
				continue
			case m.resemblesReleased():
				m.hadWords = m.hasReleasedMessage()
			case c.Resembles(m.oldCheck.Symptom):
				m.hadWords = earlier[d.Check()].Has(c.Symptom)
			default:
				continue
			}
			list = append(list, m)
		}
	}
	return list
}

// hasFaults reports whether the row can have the faults that the earlier one requires.
func (m match) hasFaults() bool {
	now, old := m.row.Cause, m.old.Cause
	switch {
	case old == nil || m.check.IsLocated():
		return true
	case now != nil:
		return !now.Excludes(old) && !now.DamagesOtherFile(old)
	}
	return old.Unproven || old.FitsFaults(m.row.Families)
}

// withoutSecondLines pairs each earlier statement with only one of today's, so that it cannot hide a new bug at
// a similar one in its function.
func withoutSecondLines(matches []match) []match {
	type statement struct {
		row   *report.Row
		check cause.Symptom
	}
	partners := map[statement]cause.Symptom{}
	return slices.DeleteFunc(matches, func(m match) bool {
		now, old := statement{m.row, m.check.Check()}, statement{m.old, m.oldCheck.Check()}
		isTaken := func(s, by statement) bool {
			partner, ok := partners[s]
			return ok && partner != by.check
		}
		if isTaken(now, old) || isTaken(old, now) {
			return true
		}
		partners[now], partners[old] = old.check, now.check
		return false
	})
}

// setTrend makes a row ongoing if each of its messages has occurred before, and else puts a new one first.
// Fixed holds the seeds whose saved failures had passed. One that fails again is new, since unlike a seed it
// cannot have passed by chance.
func setTrend(row *report.Row, matches []match, fixed []uint64) {
	var fresh []string
	for _, x := range row.Checks {
		if x.Message != "" && !slices.ContainsFunc(matches, func(m match) bool { return m.check == x && m.hadWords }) {
			fresh = append(fresh, x.Message)
		}
	}
	regressed := func(r *report.Report) bool { return r.Saved != "" && slices.Contains(fixed, r.Seed) }
	if len(matches) > 0 && len(fresh) == 0 && !slices.ContainsFunc(row.Reports, regressed) {
		row.Trend = report.Ongoing
		row.Earlier = float64(matches[0].old.Seeds) / float64(max(matches[0].old.Ran, 1))
		return
	}
	row.Trend = report.New
	if slices.ContainsFunc(matches, func(m match) bool { return m.hadWords }) && len(fresh) > 0 { // the reader looks for what is new
		others := slices.DeleteFunc(append([]string{row.Message}, row.Others...), func(message string) bool { return message == fresh[0] })
		row.Message, row.Others = fresh[0], others
	}
}

// inherit lets a row keep the earlier messages of its checks. A rare bug has one seed a night, and only several
// nights show which of its words vary.
func inherit(row *report.Row, matches []match) {
	var all cause.Messages
	all.AddAll(row.Checks)
	added := map[cause.Example]bool{}
	for _, m := range matches {
		if x := m.oldCheck; !added[x] && !m.resemblesReleased() {
			added[x] = true
			x.Place, x.Message = m.check.Place, ""
			all.Add(x)
		}
	}
	row.Checks = all.Examples
}

// doubtOf returns a clause if a row may be wrong to count as ongoing.
func doubtOf(r *report.Row, matches []match) string {
	const factor, fewest = 10, 10
	if r.Trend != report.Ongoing || r.Known {
		return ""
	}
	m := matches[0]
	isNew := func(c cause.Example) bool {
		return !slices.ContainsFunc(m.old.Consequences, func(old cause.Example) bool { return cause.Alike(old.Message, c.Message) })
	}
	switch {
	case r.Earlier > 0 && r.Seeds >= fewest && float64(r.Seeds) > factor*r.Earlier*float64(r.Ran):
		return "was far less frequent"
	case m.distance() > 0 && !m.check.IsNamed():
		return fmt.Sprint("was at line ", m.oldCheck.Place.Line)
	case slices.ContainsFunc(r.Consequences, isNew):
		return "had fewer messages"
	}
	return ""
}

// absence returns an earlier cause that has not recurred. It is gone if, at an unchanged rate, there is at
// most a 5 % chance that all its seeds are among the earlier ones.
func absence(old *report.Row, now, earlier *report.Overview) *report.Row {
	const significant = 0.05
	r := *old
	r.Earlier = 0
	current := outcomeOf(now, r.TestID)
	n := current.Count
	passed := countEvidence(old, current)
	if fresh := current.Seeds.Without(outcomeOf(earlier, r.TestID).Seeds); fresh.Len() == n.Ran {
		r.Passed += passed
	} else { // repeating seeds adds no evidence
		r.Passed = max(r.Passed, passed)
	}
	r.Trend = report.Unseen
	exposed := cmp.Or(r.Exposed, r.Ran) // release 6924ad32 did not count them
	chance := math.Pow(float64(exposed)/float64(exposed+r.Passed), float64(r.Seeds))
	onlySaved := r.Seeds == 0 && n.Ran > 0 // each sweep runs it
	if chance <= significant || onlySaved {
		r.Trend = report.Gone
	}
	return &r
}

// countEvidence returns how many seeds of a sweep would have shown an earlier cause. Only passing seeds
// count, since another failure may hide it, and only those with its faults.
func countEvidence(old *report.Row, current *report.Outcome) uint64 {
	if isNewlyAvoided(old, current.Count.Avoided) {
		return 0
	}
	mayInclude := func(row *report.Row) bool { // among the seeds that only their message has assigned to it
		undiagnosed := &report.Row{Checks: row.Checks, Families: row.Families}
		return old.Cause != nil && matchChecks(undiagnosed, old) != nil
	}
	if slices.ContainsFunc(current.Rows, mayInclude) {
		return 0
	}
	return old.CountEvidence(&current.Count)
}

// isNewlyAvoided reports whether a sweep leaves out a fault that an earlier cause has had, and may need.
func isNewlyAvoided(old *report.Row, avoided point.Needs) bool {
	return slices.ContainsFunc(avoided, func(n point.Need) bool {
		if slices.Contains(old.Avoided, n) {
			return false
		}
		if old.Cause != nil && old.Cause.Faults.Families()&n.Family != 0 {
			return slices.ContainsFunc(old.Cause.Faults, n.Overlaps)
		}
		unrecorded := old.Cause == nil && old.Exposed == 0
		return unrecorded || old.NeededFaults()&n.Family != 0
	})
}

// outcomeOf returns the outcome of a test, which is empty if it did not run.
func outcomeOf(o *report.Overview, id report.TestID) *report.Outcome {
	if i := slices.IndexFunc(o.Tests, func(t *report.Outcome) bool { return t.TestID == id }); i >= 0 {
		return o.Tests[i]
	}
	return new(report.Outcome)
}
