// Package judge decides whether the outcome of a trial is right, by comparing it with clean runs of
// the same requests. All of its functions are pure.
package judge

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Fact is an inserted or deleted row, a new value in a row, or a message. It is masked, so facts of
// different trials can be compared.
type Fact struct {
	Op         wire.Op
	Table, Key string
	Subject    string // as a line of the list names it; see [Policy]

	leaves    []leaf
	identity  string       // equal for equal facts
	row       *wire.Change // or message; nil for a response
	withinDay bool         // a time replaces another of the same day
	backward  bool         // a time replaces a later one, as when a session is revoked
	repeated  bool         // an equal call precedes this one
	rule      *Rule        // that sets it aside, or nil
}

func (f Fact) String() string { return f.describe("", f.leaves) }

func (f Fact) describe(prefix string, leaves []leaf) string {
	s := strings.Join(strings.Fields(string(f.Op)+" "+f.Table+" "+f.Key), " ")
	if len(leaves) == 0 {
		return s
	}
	return s + ": " + prefix + show(leaves)
}

func identities(facts []Fact) map[string]bool {
	set := map[string]bool{}
	for _, f := range facts {
		set[f.identity] = true
	}
	return set
}

// IsTime reports whether a fact sets a column to a time.
func (f Fact) IsTime() bool {
	return f.Op == wire.Update && (isMaskedTime(f.leaves[0].value) || timeValue.MatchString(f.leaves[0].value))
}

func (f Fact) isMessage() bool { return f.Op == wire.Mail || f.Op == wire.Call }

// Facts returns what some changes amount to, without what the mask leaves out.
func (m Mask) Facts(changes []wire.Change) (list []Fact) {
	for _, f := range m.allFacts(changes) {
		f.rule = m.factRule(f)
		if m.whole || f.rule == nil {
			list = append(list, f)
		}
	}
	slices.SortStableFunc(list, func(a, b Fact) int { return strings.Compare(a.identity, b.identity) })
	return list
}

func (m Mask) allFacts(changes []wire.Change) (list []Fact) {
	calls := map[string]bool{}
	for _, c := range m.policy.Counted(changes) {
		f := Fact{Op: c.Op, Table: c.Table, Subject: subjectOf(c), row: &c}
		switch c.Op {
		case wire.Call:
			f.repeated = calls[fmt.Sprint(c)]
			calls[fmt.Sprint(c)] = true
		case wire.Update, wire.Delete:
			f.Key = show(fieldLeaves(c.Key))
			f.identity = fmt.Sprint(c.Key)
		}
		if c.Op == wire.Update {
			list = append(list, m.updates(f)...)
			continue
		}
		leaves := slices.DeleteFunc(fieldLeaves(c.New), func(l leaf) bool {
			return !m.whole && covers(m.policy.Harmless, f.Subject+"."+l.path) && !covers(m.policy.Strict, f.Subject)
		})
		list = append(list, f.with(m.apply(tableOf(c), leaves)))
	}
	return list
}

// updates returns a fact for each value that the update of a row changes.
func (m Mask) updates(row Fact) (list []Fact) {
	before := fieldLeaves(row.row.Old)
	after := fieldLeaves(row.row.New)
	gone := answer.Minus(before, after)
	come := answer.Minus(after, before)
	oldTimes := map[string]string{} // by path
	for _, l := range gone {
		if timeValue.MatchString(l.value) {
			oldTimes[l.path] = l.value
		}
	}
	replaced := map[string]bool{}
	for i, l := range m.apply(row.Table, slices.Clone(come)) {
		if timeValue.MatchString(l.value) && m.policy.routine[effect{wire.Update, row.Subject + "." + l.path}] {
			l.value = dayOf(l.value) // it may be stored only now and then, so that no two clean runs show it
		}
		f := row.with([]leaf{l})
		f.Subject += "." + l.path
		if old, ok := oldTimes[l.path]; ok {
			f.withinDay = m.maskTime(Place{row.Table, l.path}, old) == l.value
			f.backward = come[i].value < old
		}
		list = append(list, f)
		replaced[l.path] = true
	}
	for _, l := range gone { // from JSON
		if strings.Contains(l.path, "[]") || !replaced[l.path] {
			f := row.with([]leaf{{"without " + l.path, l.value}})
			f.Subject += "." + l.path
			list = append(list, f)
		}
	}
	return list
}

func (f Fact) with(leaves []leaf) Fact {
	if f.isMessage() {
		leaves = slices.DeleteFunc(leaves, func(l leaf) bool { return l.value == "" })
	}
	var values []string
	for _, l := range leaves {
		values = append(values, l.path+"="+l.value)
	}
	slices.Sort(values)
	f.leaves, f.identity = leaves, fmt.Sprintf("%q %q %q %q", f.Op, f.Table, f.identity, values)
	return f
}

var secretName = regexp.MustCompile(`(?i)passw|secret|token|api_?key`)

// show formats leaves for a report.
func show(leaves []leaf) string {
	const longest = 40 // bytes of a value
	var parts []string
	for _, l := range leaves {
		value := text.Shorten(l.value, longest)
		if secretName.MatchString(l.path) && !isMaskedTime(value) && len(value) > len(anyTime) {
			value = "[redacted]"
		} else if quoted := strconv.Quote(value); value == "" || strings.Contains(value, " ") || quoted != `"`+value+`"` {
			value = quoted
		}
		parts = append(parts, l.path+"="+value)
	}
	return strings.Join(parts, " ")
}

func fieldOf(fields []wire.Field, name string) string {
	if i := slices.IndexFunc(fields, func(f wire.Field) bool { return f.Name == name }); i >= 0 {
		return fields[i].Value
	}
	return ""
}

func every(facts []Fact, holds func(Fact) bool) bool {
	return !slices.ContainsFunc(facts, func(f Fact) bool { return !holds(f) })
}

// SharesRow reports whether two requests update or delete the same row.
func SharesRow(a, b []wire.Change) bool {
	rows := map[string]bool{}
	for _, c := range b {
		rows[fmt.Sprint(c.Table, c.Key)] = true
	}
	return slices.ContainsFunc(a, func(c wire.Change) bool { return c.Old != nil && rows[fmt.Sprint(c.Table, c.Key)] })
}

// ChangesRows reports whether a request has done more to the rows than to move a time within its day.
func ChangesRows(o *wire.Outcome) bool {
	times := Policy{}.Mask(Varying{})
	for p, values := range times.valuesOf(o) {
		times.varying[p] = slices.ContainsFunc(values, timeValue.MatchString)
	}
	return !every(times.Facts(o.Changes), Fact.isMessage)
}
