package selfcheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// A Finding is a trial with a wrong answer.
type Finding struct {
	Origin
	Kind    string // of the disturbance, such as "race"
	Summary string // the disturbance, with its line
	Stack   []event.Frame

	Before    []*Call
	Disturbed []Made // the one with the spot first

	Call     *Call    // that has the wrong answer
	Path     string   // of a value in it that is wrong, or ""
	Found    string   // the part of the answer that differs
	Expected []string // for each sequential order: that order, and what it gives
}

// An Origin is the faulty point of a finding.
type Origin struct {
	Place event.Frame
	Point string // stands for the place if the service has no source lines there
}

// A Made is a call with its result.
type Made struct {
	*Call
	Result
}

func (t *trial) origin() Origin {
	if place := t.place(); place.File != "" {
		return Origin{Place: place}
	}
	return Origin{Point: cmp.Or(t.what, t.kind.name)}
}

// finding describes the latest run of a trial. Of its wrong answers, it shows the one that the fewest orders give.
func (e *experiment) finding(t *trial) Finding {
	r := t.run
	orders := filter(e.candidates(r), func(ref *reference) bool { return ref.restart == r.restart })
	agreeing := func(step int) int {
		return len(filter(orders, func(ref *reference) bool { return !slices.Contains(e.differences(r, ref), step) }))
	}
	step := slices.MinFunc(t.wrong, func(a, b int) int { return agreeing(a) - agreeing(b) })
	f := Finding{
		Origin: t.origin(), Kind: t.kind.name, Summary: e.describeTrial(t), Stack: t.stack,
		Before: e.calls[len(e.Setup):e.from], Call: e.calls[step],
	}
	for _, disturbed := range e.disturbed(t.step) {
		f.Disturbed = append(f.Disturbed, Made{e.calls[disturbed], r.outcomes[disturbed].Result})
	}

	var texts []string
	for _, ref := range orders {
		texts = append(texts, e.show(ref.runs[0].outcomes[step]))
	}
	texts = excerpts(append(texts, e.show(r.outcomes[step])))
	f.Found = texts[len(orders)]
	nearest := slices.MinFunc(orders, func(a, b *reference) int { return e.distance(r, a) - e.distance(r, b) })
	if want := nearest.runs[0].outcomes[step]; want != nil && !want.failed() && !r.outcomes[step].failed() {
		mask := e.maskOf(f.Call)
		f.Path = answer.Differs(mask.Apply(r.outcomes[step].Answer), mask.Apply(want.Answer))
	}
	for i, ref := range orders {
		if wrong := e.differences(r, ref); wrong != nil && !slices.Contains(wrong, step) {
			other := wrong[0]
			pair := excerpts([]string{e.show(ref.runs[0].outcomes[other]), e.show(r.outcomes[other])})
			texts[i] = fmt.Sprintf("the same, but %s gives %s and not %s", e.calls[other].Name, pair[0], pair[1])
		}
		f.Expected = append(f.Expected, e.describeOrder(ref)+" → "+texts[i])
	}
	return f
}

// show returns an answer for a report.
func (e *experiment) show(o *outcome) string {
	if o == nil {
		return "absent"
	}
	return text.OneLine(cmp.Or(o.Error, e.text(o), `""`))
}

// excerpts returns some texts without most of the words that they all begin and end with.
func excerpts(texts []string) []string {
	const context, longest = 2, 160
	var words [][]string
	for _, t := range texts {
		words = append(words, strings.Split(t, " "))
	}
	shortest := len(slices.MinFunc(words, func(a, b []string) int { return len(a) - len(b) }))
	allAgree := func(word func([]string) string) bool {
		return !slices.ContainsFunc(words, func(w []string) bool { return word(w) != word(words[0]) })
	}
	head, tail := 0, 0
	for head < shortest && allAgree(func(w []string) string { return w[head] }) {
		head++
	}
	for head+tail < shortest && allAgree(func(w []string) string { return w[len(w)-1-tail] }) {
		tail++
	}
	head, tail = max(0, head-context), max(0, tail-context)
	var list []string
	for _, w := range words {
		excerpt := strings.Repeat("… ", min(head, 1)) + strings.Join(w[head:len(w)-tail], " ") + strings.Repeat(" …", min(tail, 1))
		list = append(list, text.Shorten(excerpt, longest))
	}
	return list
}

func (e *experiment) namesOf(steps []int) (names []string) {
	for _, step := range steps {
		names = append(names, e.calls[step].Name)
	}
	return names
}

func (e *experiment) describeOrder(ref *reference) string {
	order := cmp.Or(strings.Join(e.namesOf(ref.order), "; "), "no call")
	if ref.restart != noRestart {
		order += "; " + string(ref.restart)
	}
	return order
}

func (e *experiment) describeTrial(t *trial) string {
	names := e.namesOf(e.disturbed(t.step))
	switch {
	case t.kind == race:
		return fmt.Sprintf(race.format, names[0], &t.spot) + ", during " + strings.Join(names[1:], " and then ")
	case t.kind == powerLoss && t.what == "":
		return fmt.Sprintf(powerLoss.format, names[0], "; the call has changed no file")
	case t.kind == powerLoss:
		return fmt.Sprintf(powerLoss.format, names[0], "; in the call's last change, "+t.spot.String())
	}
	return fmt.Sprintf(t.kind.format, names[0], &t.spot)
}

func describeRun(before []*Call, middle string) string {
	var names []string
	for _, c := range before {
		names = append(names, c.Name)
	}
	return strings.Join(append(names, middle), "; ")
}

// Clause says what is wrong.
func (f Finding) Clause() string {
	return fmt.Sprintf("%s has a wrong answer after a %s", f.Call.Name, f.Kind)
}

// Failure returns the finding as a failure of a seed. Its identity is that of its origin alone.
func (f Finding) Failure() event.Failure {
	const stackFrames = 5
	var lines []string
	add := func(label string, values ...string) {
		for _, value := range values {
			lines = append(lines, fmt.Sprintf("%-10s %s", label, value))
			label = ""
		}
	}
	if len(f.Before) > 0 {
		add("first:", strings.TrimSuffix(describeRun(f.Before, ""), "; "))
	}
	add("then:", f.Summary)
	for _, m := range f.Disturbed {
		add("", m.Name+" → "+text.Shorten(text.OneLine(cmp.Or(m.Error, "succeeds")), 160))
	}
	add("found:", f.Call.Name+" → "+f.Found)
	add("expected:", f.Expected...)
	if f.Path != "" {
		add("differs:", f.Path)
	}
	if f.Stack != nil {
		add("stack:", report.CallChain(f.Stack[max(0, event.OwnFrame(f.Stack)):], stackFrames))
	}
	return event.Failure{
		Kind: event.WrongAnswer, Place: f.Place, Name: f.Point, Stack: f.Stack, Disturbance: f.Kind, Text: "wrong answer",
		Message: strings.TrimPrefix(f.Place.String()+": "+f.Clause(), ": "), Detail: strings.Join(lines, "\n"),
	}
}
