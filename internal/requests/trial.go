package requests

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/dstkit/dst/internal/requests/wire"
)

// A Trial identifies an experiment. Requests and statements are numbered from 1. It implements
// [flag.Value].
type Trial struct {
	State     int // the request before which it starts
	Action    wire.Action
	Request   int // that gets the action
	Statement int // among the steps of its clean run; 0 for wire.Clean
	Rival     int // of wire.Hold
}

// String returns a text such as "3:error:2", or "3:hold:2:5+3" for statement 2 of request 5, which
// request 3 overtakes.
func (t Trial) String() string {
	s := fmt.Sprintf("%d:%s:%d", t.State, t.Action, t.Statement)
	if t.Action == wire.Hold {
		s += fmt.Sprintf(":%d+%d", t.Request, t.Rival)
	}
	return s
}

var trialSyntax = regexp.MustCompile(`^([1-9]\d{0,5}):(clean|error|deadlock|cut|lost|kill|hold):(\d{1,6})(?::([1-9]\d{0,5})\+([1-9]\d{0,5}))?$`)

// Set parses the result of String.
func (t *Trial) Set(s string) error {
	m := trialSyntax.FindStringSubmatch(s)
	if m == nil || (wire.Action(m[2]) == wire.Hold) != (m[4] != "") {
		return fmt.Errorf("expected a trial as a finding's command has it, such as 3:error:2, found %q", s)
	}
	number := func(i int) int {
		n, _ := strconv.Atoi(m[i]) // 0 if it is absent
		return n
	}
	if *t = (Trial{number(1), wire.Action(m[2]), number(4), number(3), number(5)}); t.Action != wire.Hold {
		t.Request = t.State
	}
	return nil
}

// maxRepeats is how many executions of one statement get trials, as in a loop.
const maxRepeats = 3

// isTarget reports whether a step is a statement at which a trial can act.
func isTarget(s wire.Step) bool {
	return s.Site != 0 && !s.Redirected && s.Nth < maxRepeats && s.Label != "ROLLBACK" && s.Label != "ROLLBACK TO"
}

func hasEffect(s wire.Step) bool { return (s.Writes || s.Commits) && !s.Redirected }

// faultsAt returns the faults for a step of a clean run. A kill shows more than a lost response only
// if the request has more to do.
func faultsAt(steps []wire.Step, i int) []wire.Action {
	step := steps[i]
	if !isTarget(step) {
		return nil
	}
	actions := []wire.Action{wire.Error}
	if step.Locks {
		actions = append(actions, wire.Deadlock)
	}
	switch {
	case step.HasRows && !step.Writes:
		return append(actions, wire.Cut)
	case !step.Commits:
		return actions
	case slices.ContainsFunc(steps[i+1:], hasEffect):
		return append(actions, wire.Lost, wire.Kill)
	}
	return append(actions, wire.Lost)
}

// isWorthHolding reports whether a request has an effect from a step on, or reads back what it has just
// committed. Even before its first statement, it may have read its memory or Redis.
func isWorthHolding(steps []wire.Step, i int) bool {
	afterBegin := i > 0 && steps[i-1].Label == "BEGIN"
	readsBack := i > 0 && steps[i-1].Commits && sharesTable(steps[i-1], steps[i])
	return isTarget(steps[i]) && !afterBegin && (readsBack || slices.ContainsFunc(steps[i:], hasEffect))
}
