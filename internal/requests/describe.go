package requests

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// Clause says what is wrong.
func (s *Sighting) Clause() string {
	if c := s.Crash(); c != nil {
		return s.Kind.Describe().Clause + ": " + strings.TrimPrefix(strings.TrimPrefix(text.FirstLine(c.Message), "panic: "), "runtime error: ")
	}
	return s.Kind.Describe().Clause
}

// Remedy returns the usual fix. The trial may tell more than its verdict does.
func (s *Sighting) Remedy() string {
	switch {
	case s.Kind == judge.PartialWrite && s.Culprit.Escapes:
		return "send this statement through the transaction, not through the pool"
	case s.Kind == judge.LoserFails && s.Outcome.Deadlock:
		return "this was a deadlock: lock rows in the same order everywhere, or retry the transaction"
	case s.Action == wire.Deadlock && (s.Kind == judge.FalseSuccess || s.Kind == judge.PartialWrite):
		return "a deadlock has rolled back the whole transaction: return the error, or start again from BEGIN"
	case s.Action == wire.Cut && (s.Kind == judge.LostData || s.Kind == judge.FalseSuccess):
		return "check Rows.Err after the loop, and return that error"
	}
	return s.Verdict.Remedy()
}

// actions has the note on the statement of each action, and a clause about that statement and its request.
var actions = map[wire.Action]struct{ note, format string }{
	wire.Error: {"← fails", "%[1]s fails"},
	wire.Cut:   {"← cut off", "the connection breaks after the first row of %[1]s"},
	wire.Lost:  {"← response lost", "%[1]s runs, but its response is lost"},
	wire.Kill:  {"← killed", "the service is killed after %[1]s"},
	wire.Hold:  {"← was held", "%[2]s is held before %[1]s"},

	wire.Deadlock: {"← deadlock", "%[1]s fails with a deadlock, which rolls back its transaction"},
}

// Describe returns a sighting for reports.
func (h *Hunt) Describe(s *Sighting) *report.Trial {
	t := &report.Trial{ID: s.String(), Kind: string(s.Kind), Summary: "without a fault", Remedy: s.Remedy(), Output: s.Outcome.Output}
	t.Priority = s.Priority.String()
	t.Subjects = s.Subjects()
	if s.Rule != nil {
		t.Rule = s.Rule.Name
		t.Reason = s.Rule.Reason
	}
	add := func(number int, o *wire.Outcome, actor int, suffix string) {
		r := h.Requests[number-1]
		t.Requests = append(t.Requests, report.TrialRequest{Title: r.Title + suffix, Line: r.Line, Status: o.Replies[actor].First.Status})
	}
	add(s.Request, s.Outcome, 0, "")
	steps := s.steps()
	if at := slices.IndexFunc(steps, func(step wire.Step) bool { return step.Hit }); at >= 0 {
		label := steps[at].Label
		if next := slices.IndexFunc(s.planned, func(step wire.Step) bool { return step.Point == steps[at].Point }) + 1; label == "BEGIN" && next < len(s.planned) {
			label = "the BEGIN of " + s.planned[next].Label
		}
		t.Summary = "when " + fmt.Sprintf(actions[s.Action].format, label, t.Requests[0].Title)
		if len(s.Outcome.Replies) > 1 {
			add(s.Rival, s.Outcome, 1, "")
			t.Summary += fmt.Sprintf(", while %s runs", t.Requests[1].Title)
		}
	}
	if s.Retry != nil {
		add(s.Request, s.Retry, 0, " again")
		for _, step := range s.Retry.Steps {
			step.Actor = 1
			steps = append(steps, step)
		}
	}
	for _, step := range steps {
		shown := report.TrialStep{Request: step.Actor, Label: step.Label, SQL: protocol.RedactSQL(step.SQL), Stack: step.Stack}
		if step.Hit {
			shown.Note = actions[s.Action].note
		} else if step.Escapes {
			shown.Note = "← outside the transaction"
		}
		shown.Matters = s.matters(step)
		t.Steps = append(t.Steps, shown)
	}
	t.Expected, t.Found = s.Sentences()
	return t
}

// matters reports whether a brief report shows a step.
func (s *Sighting) matters(step wire.Step) bool {
	if step.Hit || step.Writes || step.Site == s.Culprit.Site {
		return true
	}
	return s.Action == wire.Hold && (s.concerns(step) || sharesTable(step, s.Culprit))
}

// Variants describes the other rivals and lines with which a finding shows in the request of a sighting.
func (h *Hunt) Variants(f Finding, shown *Sighting) (list []string) {
	variant := func(s *Sighting) string {
		if s.Action == wire.Hold {
			other := s.Request + s.Rival - s.Blamed()
			return strings.TrimSpace(fmt.Sprint(event.Innermost(s.Stack()), " against ", h.Requests[other-1].Title))
		}
		return strings.TrimSpace(fmt.Sprint(event.Innermost(s.Stack()), " ", s.Culprit.Label))
	}
	seen := map[string]bool{variant(shown): true}
	for _, s := range f {
		if s.Blamed() == shown.Blamed() && !seen[variant(s)] {
			seen[variant(s)] = true
			list = append(list, fmt.Sprintf("%s (-trial %v)", variant(s), s.Trial))
		}
	}
	return list
}

func sharesTable(a, b wire.Step) bool {
	return slices.ContainsFunc(a.Tables, func(table string) bool { return slices.Contains(b.Tables, table) })
}

// Result describes what a request has done in the survey.
func (h *Hunt) Result(r *Request) string {
	if r.Clean == nil {
		return "not sent"
	}
	statements := slices.DeleteFunc(slices.Clone(r.Clean.Steps), func(s wire.Step) bool { return s.Site == 0 })
	result := describeReply(r.Clean.Replies[0])
	if h.HasSQL() {
		result += ", " + text.Count(len(statements), "statement")
	}
	if tables := r.changedTables(); tables != nil {
		result += ", changes " + text.List(tables)
	}
	if r.Clean.Altered != "" {
		result += ", changes the schema"
	}
	return result
}

// describeReply returns the status and the start of the body.
func describeReply(reply wire.Reply) string {
	if reply.Last.Status == 0 {
		return "no response"
	}
	s := fmt.Sprint("status ", reply.Last.Status)
	if body := text.Shorten(strings.Join(strings.Fields(string(reply.Last.Body)), " "), 160); body != "" && body[0] != '<' { // a page starts with its head
		s += " (" + body + ")"
	}
	if reply.First.Status != reply.Last.Status {
		s += " after a redirect to " + reply.First.Header.Get("Location")
	}
	return s
}

// ChangesRows reports whether a request has changed a row in the survey.
func (r *Request) ChangesRows() bool { return r.changedTables() != nil }

func (r *Request) changedTables() (tables []string) {
	for _, c := range r.changes {
		if c.Key != nil && !slices.Contains(tables, c.Table) {
			tables = append(tables, c.Table)
		}
	}
	return tables
}

// Unanswered returns the request's calls for which the file has no response.
func (r *Request) Unanswered() (labels []string) {
	for _, s := range r.Clean.Steps {
		if s.Unanswered {
			labels = append(labels, s.Label)
		}
	}
	return labels
}

// JobCalls returns the calls of background jobs for which the file has no response.
func (h *Hunt) JobCalls() []string { return h.service.setup.Background.Unanswered }
