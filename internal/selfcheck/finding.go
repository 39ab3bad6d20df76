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
	Stack   []event.Frame // from the place outward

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
	Point string // a power loss, whose bugs are not those of other kinds; or what stands for a missing place
}

// A Made is a call with its result.
type Made struct {
	*Call
	Result
}

func (t *trial) origin() Origin {
	o := Origin{Place: t.place()}
	switch {
	case t.kind == powerLoss:
		o.Point = powerLoss.name
	case o.Place.File == "":
		o.Point = t.what
	}
	return o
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
		Origin: t.origin(), Kind: t.kind.name, Summary: e.describeTrial(t), Stack: t.blamed,
		Before: e.calls[len(e.Setup):e.from], Call: e.calls[step],
	}
	for _, disturbed := range e.disturbed(t.step) {
		f.Disturbed = append(f.Disturbed, Made{e.calls[disturbed], r.outcomes[disturbed].Result})
	}

	outcomes := []*outcome{r.outcomes[step]}
	for _, ref := range orders {
		outcomes = append(outcomes, ref.runs[0].outcomes[step])
	}
	texts := e.contrast(outcomes...)
	f.Found = texts[0]
	for i, ref := range orders {
		gives := texts[1+i]
		if wrong := e.differences(r, ref); wrong != nil && !slices.Contains(wrong, step) {
			other := wrong[0]
			pair := e.contrast(ref.runs[0].outcomes[other], r.outcomes[other])
			gives = fmt.Sprintf("the same, but %s gives %s and not %s", e.calls[other].Name, pair[0], pair[1])
		}
		line := e.describeOrder(ref) + " → " + gives
		if !slices.Contains(f.Expected, line) { // a call may race with itself
			f.Expected = append(f.Expected, line)
		}
	}

	nearest := slices.MinFunc(orders, func(a, b *reference) int { return e.distance(r, a) - e.distance(r, b) })
	got, want := r.outcomes[step], nearest.runs[0].outcomes[step]
	if hasAnswer(got) && hasAnswer(want) {
		f.Path = answer.Differs(e.maskOf(f.Call).Apply(got.Answer), e.maskOf(f.Call).Apply(want.Answer))
	}
	return f
}

func hasAnswer(o *outcome) bool { return o != nil && !o.failed() }

// contrast returns a text for each of some outcomes of a call, with what sets it apart. An absent one is nil.
func (e *experiment) contrast(outcomes ...*outcome) (texts []string) {
	var answers []answer.Node
	for _, o := range filter(outcomes, hasAnswer) {
		answers = append(answers, e.maskOf(o.call).Apply(o.Answer))
	}
	answers = answer.Contrast(answers)
	for _, o := range outcomes {
		switch {
		case o == nil:
			texts = append(texts, "absent")
		case o.failed():
			texts = append(texts, brief(o.Error))
		default:
			texts = append(texts, brief(cmp.Or(answers[0].String(), `""`)))
			answers = answers[1:]
		}
	}
	return texts
}

func brief(s string) string { return text.Shorten(text.OneLine(s), 200) }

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
		add("before:", strings.TrimSuffix(describeRun(f.Before, ""), "; "))
	}
	add("trial:", f.Summary)
	for _, m := range f.Disturbed {
		add("", m.Name+" → "+brief(cmp.Or(m.Error, "succeeds")))
	}
	add("found:", f.Call.Name+" → "+f.Found)
	add("expected:", f.Expected...)
	if f.Path != "" {
		add("differs:", f.Path)
	}
	if f.Stack != nil {
		add("stack:", report.CallChain(f.Stack, stackFrames))
	}
	return event.Failure{
		Kind: event.WrongAnswer, Place: f.Place, Name: f.Point, Stack: f.Stack, Disturbance: f.Kind, Text: "wrong answer",
		Message: strings.TrimPrefix(f.Place.String()+": "+f.Clause(), ": "), Detail: strings.Join(lines, "\n"),
	}
}
