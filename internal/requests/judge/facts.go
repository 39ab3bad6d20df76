// Package judge decides whether the outcome of a trial is right, by comparing it with clean runs of
// the same requests. All of its functions are pure.
package judge

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Mask holds the columns and the parts of responses whose values differ between clean runs, such as
// new IDs, times and tokens. For those, only the presence of a value counts, and the day of a time.
type Mask map[place]bool

// A place is the path of a leaf in a table, or in the reply if table is "".
type place struct{ table, path string }

// Learn adds what differs between two runs of the same requests.
func (m Mask) Learn(a, b *wire.Outcome) {
	x, y := valuesOf(a), valuesOf(b)
	for p, values := range x {
		if len(values) == len(y[p]) && minus(values, y[p]) != nil {
			if m[p] = true; minus(daysOf(values), daysOf(y[p])) != nil {
				m[p.day()] = true
			}
		}
	}
}

func valuesOf(o *wire.Outcome) map[place][]string {
	values := map[place][]string{}
	add := func(table string, leaves []leaf) {
		for _, l := range leaves {
			values[place{table, l.path}] = append(values[place{table, l.path}], l.value)
		}
	}
	for _, c := range distinct(o.Changes) {
		add(tableOf(c), fieldLeaves(c.New))
	}
	for _, r := range o.Replies {
		add("", replyLeaves(r))
	}
	return values
}

func tableOf(c wire.Change) string { return cmp.Or(c.Table, string(c.Op)) }

// The values of masked leaves.
const (
	anyValue = "*"
	anyTime  = "<time>"
)

// apply masks leaves.
func (m Mask) apply(table string, leaves []leaf) []leaf {
	for i, l := range leaves {
		if !m[place{table, l.path}] || l.value == null || l.value == "" {
			continue
		}
		if leaves[i].value = anyValue; timeValue.MatchString(l.value) {
			leaves[i].value = m.maskTime(place{table, l.path}, l.value)
		}
	}
	return leaves
}

// A Fact is an inserted or deleted row, a new value in a row, or a message. It is masked, so facts of
// different trials can be compared.
type Fact struct {
	Op         wire.Op
	Table, Key string
	leaves     []leaf
	identity   string // equal for equal facts
}

func (f Fact) String() string { return f.describe("", f.leaves) }

func (f Fact) describe(prefix string, leaves []leaf) string {
	s := strings.Join(strings.Fields(string(f.Op)+" "+f.Table+" "+f.Key), " ")
	if len(leaves) == 0 {
		return s
	}
	return s + ": " + prefix + show(leaves)
}

// among reports whether a list has the fact.
func (f Fact) among(list []Fact) bool {
	return slices.ContainsFunc(list, func(g Fact) bool { return g.identity == f.identity })
}

func (f Fact) isMessage() bool { return f.Op == wire.Mail || f.Op == wire.Call }

// Facts returns what some changes amount to. A time that only moves within its day is no fact.
func (m Mask) Facts(changes []wire.Change) (list []Fact) {
	for _, c := range distinct(changes) {
		list = append(list, m.factsOf(c)...)
	}
	slices.SortFunc(list, func(a, b Fact) int { return strings.Compare(a.identity, b.identity) })
	return list
}

func (m Mask) factsOf(c wire.Change) (list []Fact) {
	f := Fact{Op: c.Op, Table: c.Table}
	if c.Op == wire.Update || c.Op == wire.Delete {
		f.Key, f.identity = show(fieldLeaves(c.Key)), fmt.Sprint(c.Key)
	}
	if c.Op != wire.Update {
		return []Fact{f.with(m.apply(tableOf(c), fieldLeaves(c.New)))}
	}
	before, after := fieldLeaves(c.Old), fieldLeaves(c.New)
	gone, come := minus(before, after), minus(after, before)
	for _, l := range m.apply(c.Table, slices.Clone(come)) {
		sameDay := slices.ContainsFunc(gone, func(old leaf) bool {
			return old.path == l.path && timeValue.MatchString(old.value) && m.maskTime(place{c.Table, l.path}, old.value) == l.value
		})
		// The time of a visit may be stored only now and then, so that no clean run shows it.
		visit := (isMaskedTime(l.value) || timeValue.MatchString(l.value)) && bookkeeping.MatchString(l.path)
		if !visit && !sameDay {
			list = append(list, f.with([]leaf{l}))
		}
	}
	for _, l := range gone { // from JSON
		if strings.Contains(l.path, "[]") || !slices.ContainsFunc(come, func(other leaf) bool { return other.path == l.path }) {
			list = append(list, f.with([]leaf{{"without " + l.path, l.value}}))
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

// distinct leaves out the calls that repeat an earlier one to no effect: those with the same
// idempotency key, and equal ones with an idempotent method.
func distinct(changes []wire.Change) (list []wire.Change) {
	for _, c := range changes {
		repeats := func(earlier wire.Change) bool {
			if earlier.Table != c.Table || earlier.Op != wire.Call {
				return false
			}
			if key := fieldOf(c.New, wire.IdempotencyKey); key != "" {
				return key == fieldOf(earlier.New, wire.IdempotencyKey)
			}
			return (strings.HasPrefix(c.Table, "PUT ") || strings.HasPrefix(c.Table, "DELETE ")) && slices.Equal(c.New, earlier.New)
		}
		if c.Op != wire.Call || !slices.ContainsFunc(list, repeats) {
			list = append(list, c)
		}
	}
	return list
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
	return slices.ContainsFunc(a, func(c wire.Change) bool {
		return c.Old != nil && slices.ContainsFunc(b, func(d wire.Change) bool { return c.Table == d.Table && slices.Equal(c.Key, d.Key) })
	})
}

// ChangesRows reports whether a request has done more to the rows than to note the time.
func ChangesRows(o *wire.Outcome) bool {
	times := Mask{}
	for p, values := range valuesOf(o) {
		times[p] = slices.ContainsFunc(values, timeValue.MatchString)
	}
	return !every(times.Facts(o.Changes), Fact.isMessage)
}
