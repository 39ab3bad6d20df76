package merge

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// Compare sets the trend of each cause, and adds those of an earlier report that have not recurred.
func Compare(now, earlier *report.Overview) {
	past := slices.DeleteFunc(slices.Clone(earlier.Absent), func(r *report.Row) bool { return r.Trend == report.Gone })
	for _, t := range earlier.Tests {
		past = append(past, t.Rows...)
	}
	if earlier.Status == report.StatusIncomplete { // or completing a sweep would hide its new causes
		past = slices.DeleteFunc(past, (*report.Row).IsNew)
	}
	recurred := map[*report.Row]bool{}
	for _, t := range now.Tests {
		matches := findMatches(t.Rows, past)
		for _, m := range matches {
			recurred[m.old] = true
		}
		// A saved failure that fails again is new. Unlike seeds, it cannot have passed by chance.
		fixed := outcomeOf(earlier, t.TestID).Fixed
		regressed := func(r *report.Report) bool { return r.Saved != "" && slices.Contains(fixed, r.Seed) }
		matches = slices.DeleteFunc(matches, func(m match) bool { return slices.ContainsFunc(m.row.Reports, regressed) })
		for _, m := range setTrends(t.Rows, matches) {
			if doubt := m.doubt(); doubt != "" {
				message := fmt.Sprintf("an ongoing cause may hide a new bug, since it %s: %s", doubt, m.row.Message)
				now.Notices = append(now.Notices, report.Remark{TestID: t.TestID, Message: message})
			}
		}
	}
	for _, old := range past {
		if !recurred[old] {
			now.Absent = append(now.Absent, absence(old, now, earlier))
		}
	}
}

// A match says that a row may have the cause of an earlier one, since a check of each is similar.
type match struct {
	row, old      *report.Row
	line, oldLine int
	exact         bool // the checks have the same wording
}

// findMatches returns the matches of some rows, the most likely first.
func findMatches(rows, past []*report.Row) (list []match) {
	for _, row := range rows {
		for _, old := range past {
			sameTest := row.Package == old.Package && row.Test == old.Test && row.Call == old.Call
			if sameTest && fitsFaults(row, old.Cause) {
				list = append(list, matchChecks(row, old)...)
			}
		}
	}
	distance := func(m match) int {
		d := max(m.line-m.oldLine, m.oldLine-m.line)
		if !m.exact {
			d += math.MaxInt32 / 2
		}
		return d
	}
	slices.SortStableFunc(list, func(a, b match) int { return cmp.Compare(distance(a), distance(b)) })
	return list
}

// fitsFaults reports whether a row can have an earlier cause, which is nil if it was not diagnosed.
func fitsFaults(row *report.Row, old *report.Cause) bool {
	switch {
	case old == nil || len(row.Checks) == 0:
		return true
	case row.Cause != nil:
		return row.Cause.Resembles(old, row.Checks[0].Kind)
	}
	return old.Unproven || old.FitsFaults(row.Families, row.Checks[0].Kind)
}

func matchChecks(row, old *report.Row) (list []match) {
	for _, c := range row.Checks {
		for _, d := range old.Checks {
			// Another word is a value if it also varies within a sweep, or if the check is certainly the same.
			hasValues := varies(row, c) || varies(old, d) || c.Place.Line == d.Place.Line
			exact := c.Wording == d.Wording
			if isAlike(c, d) && (exact || hasValues) {
				list = append(list, match{row, old, c.Place.Line, d.Place.Line, exact})
			}
		}
	}
	return list
}

func isAlike(c, d event.Cause) bool {
	return unmoved(c.Key) == unmoved(d.Key) && event.Alike(c.Wording, d.Wording)
}

// varies reports whether a row has several wordings for a check.
func varies(r *report.Row, c event.Cause) bool {
	return slices.ContainsFunc(r.Checks, func(d event.Cause) bool { return d.Key == c.Key && d != c })
}

// unmoved returns what stays of a key when the code around it is edited.
func unmoved(k event.Key) event.Key {
	k.Place.Line = 0
	k.Place.Function, _, _ = strings.Cut(k.Place.Function, ".func") // closures are numbered
	k.Name = event.Shape(k.Name)
	return k
}

// setTrends lets each earlier check account for only one line, so that it cannot hide a new bug at a
// similar check. Several rows may share it only if they have its very words. It returns the matches
// that it has accepted.
func setTrends(rows []*report.Row, matches []match) (accepted []match) {
	type check struct {
		old  *report.Row
		line int
	}
	claims := map[check]match{}
	for _, r := range rows {
		r.Trend = report.New
	}
	for _, m := range matches {
		claim, claimed := claims[check{m.old, m.oldLine}]
		taken := claimed && (!m.exact || m.line != claim.line)
		if m.row.Trend == report.Ongoing || taken {
			continue
		}
		claims[check{m.old, m.oldLine}] = m
		m.row.Trend = report.Ongoing
		m.row.Earlier = float64(m.old.Seeds) / float64(max(m.old.Ran, 1))
		accepted = append(accepted, m)
	}
	return accepted
}

// doubt returns a clause if an accepted match may be wrong.
func (m match) doubt() string {
	const factor, fewest = 10, 10
	r := m.row
	isFurther := func(c event.Cause) bool {
		return !slices.ContainsFunc(m.old.Checks, func(d event.Cause) bool { return isAlike(c, d) })
	}
	switch {
	case r.Known:
	case r.Earlier > 0 && r.Seeds >= fewest && float64(r.Seeds) > factor*r.Earlier*float64(r.Ran):
		return "was far less frequent"
	case m.line != m.oldLine:
		return fmt.Sprint("was at line ", m.oldLine)
	case slices.ContainsFunc(r.Checks, isFurther):
		return "had fewer messages"
	}
	return ""
}

// absence returns an earlier cause that has not recurred. It is gone if, at an unchanged rate, there is at
// most a 5 % chance that all its seeds are among the earlier ones. Only passing seeds count, since
// another failure may hide it, and only those of a sweep with the same settings.
func absence(old *report.Row, now, earlier *report.Overview) *report.Row {
	const significant = 0.05
	r := *old
	r.Earlier = 0
	current := outcomeOf(now, r.TestID)
	n := current.Count
	passed := n.Ran - n.Failed - n.Known - n.Skipped - n.Expected
	mayInclude := func(row *report.Row) bool { // among the seeds that only their message has assigned to it
		return old.Cause != nil && row.Families.Covers(old.Cause.Faults.Families()) && matchChecks(row, old) != nil
	}
	if slices.ContainsFunc(current.Rows, mayInclude) {
		passed = 0
	}
	if fresh := current.Seeds.Without(outcomeOf(earlier, r.TestID).Seeds); fresh.Len() == n.Ran {
		r.Passed += passed
	} else { // repeating seeds adds no evidence
		r.Passed = max(r.Passed, passed)
	}
	r.Trend = report.Unseen
	chance := math.Pow(float64(r.Ran)/float64(r.Ran+r.Passed), float64(r.Seeds))
	onlySaved := r.Seeds == 0 && n.Ran > 0 // each sweep runs it
	if chance <= significant || onlySaved {
		r.Trend = report.Gone
	}
	return &r
}

// outcomeOf returns the outcome of a test, which is empty if it did not run.
func outcomeOf(o *report.Overview, id report.TestID) *report.Outcome {
	if i := slices.IndexFunc(o.Tests, func(t *report.Outcome) bool { return t.TestID == id }); i >= 0 {
		return o.Tests[i]
	}
	return new(report.Outcome)
}
