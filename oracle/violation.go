package oracle

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/witness"
)

// A Violation is an error about operations that contradict each other: no order of them
// explains all answers.
type Violation struct {
	Ops []string // in the order of their calls: when, by whom, what; few, since all that is not needed is left out
	Of  int      // how many there were
	Why string   // if there is more to say

	core      []op   // those of Ops
	headline  string // replaces the usual first line
	guarantee string
	subjects  []any // the IDs that the headline names, or nil if it is about the values of all operations
	missing   bool  // they have been lost
}

// Guarantee returns the name of what was violated, such as "durability". dst gives each guarantee its own row
// in a report.
func (v *Violation) Guarantee() string { return cmp.Or(v.guarantee, "linearizability") }

func (v *Violation) Error() string {
	var b strings.Builder
	switch {
	case v.headline != "":
		b.WriteString(v.headline)
	case len(v.Ops) == 1:
		b.WriteString("nothing that clients did explains this operation")
	default:
		b.WriteString("these operations contradict each other: no order of them explains what clients were told")
	}
	if v.Why != "" {
		b.WriteString(" (" + v.Why + ")")
	}
	shown := v.Ops
	if more := len(shown) - readable; more > 1 {
		shown = slices.Concat(shown[:readable/2], []string{fmt.Sprintf("… %d more", more)}, shown[more+readable/2:])
	}
	for _, o := range shown {
		b.WriteString("\n    " + o)
	}
	switch left := v.Of - len(v.Ops); {
	case left == 1:
		b.WriteString("\n1 other operation plays no part in it")
	case left > 1:
		fmt.Fprintf(&b, "\n%d other operations play no part in it", left)
	}
	return b.String()
}

// As tells dst which values the violation is about, so that a report can follow them through the run.
func (v *Violation) As(target any) bool {
	list, ok := target.(*witness.Mentions)
	if !ok {
		return false
	}
	for _, o := range v.core {
		for _, value := range v.valuesOf(o) {
			text := fmt.Sprint(value)
			m := witness.Mention{Text: text, From: o.at, To: max(o.at, o.end), Missing: v.missing}
			if i := slices.IndexFunc(*list, func(old witness.Mention) bool { return old.Text == text }); i >= 0 {
				m.From = (*list)[i].From
				*list = slices.Delete(*list, i, i+1)
			}
			*list = append(*list, m)
		}
	}
	return true
}

// valuesOf returns the subjects, or else the value of an operation if that is a string or an integer.
func (v *Violation) valuesOf(o op) []any {
	value := reflect.ValueOf(o.value)
	isScalar := value.Kind() == reflect.String || value.CanInt() || value.CanUint()
	if v.subjects == nil && isScalar && !value.IsZero() {
		return []any{o.value}
	}
	return v.subjects
}

// A subject is an ID in a headline.
type subject struct{ value any }

func (s subject) String() string { return show(s.value) }

// violates gives the violation a guarantee, and a headline that names it.
func (v *Violation) violates(guarantee, problem string) {
	v.guarantee = guarantee
	v.headline = guarantee + " violated: " + problem
}

// An Undecided is the error of a check that gave up: the search for an order took too many steps.
type Undecided struct{ Of int }

func (u *Undecided) Error() string {
	return fmt.Sprintf("undecided: it would take too long to find out whether some order of these %d operations explains what clients were told; "+
		"let fewer clients work at the same time, use more keys, give each write a value of its own, or check more often", u.Of)
}

// A question is whether some order explains operations.
type question struct {
	ops     []op
	judge   judge
	without func(ops []op, gone func(*op) bool) []op // must not make a right history wrong
	text    func(*op) string

	say func(err error) error // finds better words for what is wrong, if it is not nil
}

// answer returns nil if there is such an order, or what is wrong, in words.
func (q question) answer() error {
	effort := budget{steps: searchEffort + effortPerOp*len(q.ops)}
	v, core := q.judge(q.ops, &effort)
	if v == right {
		return nil
	}
	if v == undecided || core == nil && effort.stuck > 0 && len(q.ops) > readable {
		core = q.part(effort.stuck)
	}
	if v == wrong && core == nil {
		core = q.ops
	}
	err := error(&Undecided{len(q.ops)})
	if core != nil {
		err = violation(q.shrink(core), len(q.ops), q.text, "")
	}
	if q.say != nil {
		return q.say(err)
	}
	return err
}

func violation(ops []op, of int, text func(*op) string, why string) *Violation {
	sortByCall(ops)
	v := &Violation{Of: of, Why: why, core: ops}
	wide := 0
	for _, o := range ops {
		wide = max(wide, len(o.client))
	}
	for _, o := range ops {
		end := "no answer   "
		if o.outcome == done {
			end = seconds(o.end)
		}
		v.Ops = append(v.Ops, fmt.Sprintf("%s – %s  %-*s  %s", seconds(o.at), end, wide, o.client, text(&o)))
	}
	return v
}

// seconds writes a time as reports of failed seeds do.
func seconds(d time.Duration) string { return fmt.Sprintf("%11.6fs", d.Seconds()) }

const maxShown = 60 // bytes of a value

// show writes a value of the program.
func show(value any) string {
	text, isText := value.(string)
	if !isText {
		text = fmt.Sprint(value)
	}
	if len(text) > maxShown {
		text = fmt.Sprintf("%s… (%d bytes)", strings.ToValidUTF8(text[:maxShown], ""), len(text))
	}
	if isText && (text == "" || strings.ContainsFunc(text, func(c rune) bool { return c <= ' ' || !strconv.IsPrint(c) })) {
		return strconv.Quote(text)
	}
	return text
}
