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
	learnValues(past)
	return past
}

// learnValues adds to each row what all rows of its test show about the values in its message. A rare bug
// has one seed a night, and so a row for each of its keys.
func learnValues(rows []*report.Row) {
	for _, row := range rows {
		var pooled cause.Seen
		for _, other := range rows {
			if other.TestID == row.TestID && len(row.Checks) > 0 && slices.ContainsFunc(other.Checks, row.Checks[0].Like) {
				pooled.Symptoms = append(pooled.Symptoms, other.Checks...)
				pooled.Seeds += other.Seeds
			}
		}
		for _, check := range slices.Clone(row.Checks) {
			addGeneral(row, pooled.Generalize(check))
		}
	}
}

// addGeneral adds a check with wildcards to a row, and ignores any other.
func addGeneral(row *report.Row, check cause.Symptom) {
	if check.IsGeneral() && row.Hunt == "" && !slices.Contains(row.Checks, check) {
		row.Checks = append(row.Checks, check)
	}
}

// recall returns the value of [triage.Sorter.Earlier] for a test. A new message then gets a row of its own,
// even if the seeds at hand would take its new word for a value.
func recall(id report.TestID, past []*report.Row) func(cause.Symptom) *report.Row {
	known := map[cause.Symptom]*report.Row{}
	return func(s cause.Symptom) *report.Row {
		if old, ok := known[s]; ok {
			return old
		}
		row := &report.Row{TestID: id, Checks: []cause.Symptom{s}, Families: point.AllFamilies}
		known[s] = nil
		if matches := findMatches([]*report.Row{row}, past); len(matches) > 0 {
			known[s] = matches[0].old
		}
		return known[s]
	}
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
		// A saved failure that fails again is new. Unlike seeds, it cannot have passed by chance.
		fixed := outcomeOf(earlier, t.TestID).Fixed
		regressed := func(r *report.Report) bool { return r.Saved != "" && slices.Contains(fixed, r.Seed) }
		matches = slices.DeleteFunc(matches, func(m match) bool { return slices.ContainsFunc(m.row.Reports, regressed) })
		for _, m := range setTrends(t.Rows, matches) {
			if doubt := m.doubt(); doubt != "" {
				message := fmt.Sprintf("an ongoing cause may hide a new bug, since it %s: %s", doubt, m.row.Message)
				now.Notices = append(now.Notices, report.Remark{TestID: t.TestID, Message: message})
			}
			m.inheritValues()
		}
	}
	for _, old := range past {
		if !recurred[old] {
			now.Absent = append(now.Absent, absence(old, now, earlier))
		}
	}
}

// A match says that a row has the cause of an earlier one, to judge by a check of each.
type match struct {
	row, old        *report.Row
	check, oldCheck cause.Symptom
}

func (m match) isExact() bool { return m.check.Wording == m.oldCheck.Wording }

// findMatches returns the matches of some rows, the most likely first.
func findMatches(rows, past []*report.Row) (list []match) {
	for _, row := range rows {
		for _, old := range past {
			sameTest := row.Package == old.Package && row.Test == old.Test && row.Call == old.Call
			if sameTest && row.Hunt == old.Hunt {
				list = append(list, matchChecks(row, old)...)
			}
		}
	}
	distance := func(m match) int {
		moved := m.check.Place.Line - m.oldCheck.Place.Line
		d := max(moved, -moved)
		if !m.isExact() {
			d += math.MaxInt32 / 2
		}
		return d
	}
	slices.SortStableFunc(list, func(a, b match) int { return cmp.Compare(distance(a), distance(b)) })
	return list
}

func matchChecks(row, old *report.Row) (list []match) {
	for _, c := range row.Causes() {
		for _, d := range old.Causes() {
			if cause.Compare(c, d, cause.Night) == cause.Same {
				list = append(list, match{row: row, old: old, check: c.Symptom, oldCheck: d.Symptom})
			}
		}
	}
	return list
}

// inheritValues lets a row keep what the earlier seeds have shown about the values in its message.
func (m match) inheritValues() {
	for _, check := range m.old.Checks {
		if check.Key == m.oldCheck.Key {
			check.Key = m.check.Key
			addGeneral(m.row, check)
		}
	}
}

// setTrends lets each earlier check account for only one line, so that it cannot hide a new bug at a
// similar check. It returns the matches that it has accepted.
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
		old := check{m.old, m.oldCheck.Place.Line}
		claim, claimed := claims[old]
		taken := claimed && m.check.Place.Line != claim.check.Place.Line
		if m.row.Trend == report.Ongoing || taken {
			continue
		}
		claims[old] = m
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
	matches := matchChecks(r, m.old)
	isFurther := func(s cause.Symptom) bool {
		return !slices.ContainsFunc(matches, func(other match) bool { return other.check == s })
	}
	isNew := func(message string) bool {
		return !slices.ContainsFunc(m.old.Consequences, func(old string) bool { return sameText(old, message) })
	}
	switch {
	case r.Known:
	case r.Earlier > 0 && r.Seeds >= fewest && float64(r.Seeds) > factor*r.Earlier*float64(r.Ran):
		return "was far less frequent"
	case m.check.Place.Line != m.oldCheck.Place.Line:
		return fmt.Sprint("was at line ", m.oldCheck.Place.Line)
	case slices.ContainsFunc(r.Checks, isFurther) || slices.ContainsFunc(r.Consequences, isNew):
		return "had fewer messages"
	case r.Hunt != "" && !sameText(r.Message, m.old.Message): // only its line identifies it
		return "had another message"
	}
	return ""
}

func sameText(a, b string) bool {
	return cause.Compare(cause.Cause{Message: a}, cause.Cause{Message: b}, cause.Text) == cause.Same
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
