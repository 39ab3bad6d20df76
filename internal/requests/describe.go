package requests

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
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
}

// Describe returns a sighting for reports.
func (h *Hunt) Describe(s *Sighting) *report.Trial {
	t := &report.Trial{ID: s.String(), Kind: string(s.Kind), Summary: "without a fault", Remedy: s.Remedy(), Output: s.Outcome.Output}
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
		shown.Matters = step.Hit || step.Site == s.Culprit.Site || step.Writes || s.Action == wire.Hold && (s.concerns(step) || sharesTable(step, s.Culprit))
		t.Steps = append(t.Steps, shown)
	}
	t.Expected, t.Found = s.Sentences()
	return t
}

func sharesTable(a, b wire.Step) bool {
	return slices.ContainsFunc(tablesOf(a), func(table string) bool { return slices.Contains(tablesOf(b), table) })
}

// Result describes what a request has done in the survey.
func (r *Request) Result() string {
	if r.Clean == nil {
		return "not sent"
	}
	statements := slices.DeleteFunc(slices.Clone(r.Clean.Steps), func(s wire.Step) bool { return s.Site == 0 })
	result := describeReply(r.Clean.Replies[0]) + ", " + text.Count(len(statements), "statement")
	if tables := r.changedTables(); tables != nil {
		result += ", changes " + text.List(tables)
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
