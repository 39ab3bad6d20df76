package judge

import (
	"cmp"
	"maps"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Mask says what a comparison leaves out: the values that vary, and the facts that rules set aside.
type Mask struct {
	policy  Policy
	varying Varying

	whole      bool            // facts that rules set aside count too
	ownTables  map[string]bool // that the requests write with statements that are not routine
	onlyWrites map[string]bool // subjects to which no rule applies
}

// Mask returns a mask for a service. It shares varying, to which [Mask.Learn] adds.
func (p Policy) Mask(varying Varying) Mask { return Mask{policy: p, varying: varying} }

// Varying holds the columns and the parts of responses whose values differ between clean runs, such as
// new IDs, times and tokens. For those, only the presence of a value counts, and the day of a time.
type Varying map[Place]bool

// A Place is the path of a value in a table, or in the response if Table is "".
type Place struct{ Table, Path string }

// Varying returns a copy of what the mask has learned.
func (m Mask) Varying() Varying { return maps.Clone(m.varying) }

// Join returns a copy of the mask that also has what others have learned.
func (m Mask) Join(others ...Mask) Mask {
	m.varying = m.Varying()
	for _, other := range others {
		maps.Copy(m.varying, other.varying)
	}
	return m
}

// Learn adds what differs between two runs of the same requests.
func (m Mask) Learn(a, b *wire.Outcome) {
	values, others := m.valuesOf(a), m.valuesOf(b)
	for p := range answer.Varying(values, others) {
		m.varying[p] = true
		if answer.Minus(daysOf(values[p]), daysOf(others[p])) != nil {
			m.varying[p.day()] = true
		}
	}
}

func (m Mask) valuesOf(o *wire.Outcome) map[Place][]string {
	values := map[Place][]string{}
	add := func(table string, leaves []leaf) {
		for _, l := range leaves {
			values[Place{table, l.path}] = append(values[Place{table, l.path}], l.value)
		}
	}
	for _, c := range m.policy.Counted(o.Changes) {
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
	anyValue = answer.Any
	anyTime  = "<time>"
)

// apply masks leaves.
func (m Mask) apply(table string, leaves []leaf) []leaf {
	for i, l := range leaves {
		if !m.varying[Place{table, l.path}] || !answer.IsPresent(l.value) {
			continue
		}
		if leaves[i].value = anyValue; timeValue.MatchString(l.value) {
			leaves[i].value = m.maskTime(Place{table, l.path}, l.value)
		}
	}
	return leaves
}
