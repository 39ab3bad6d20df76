package judge

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Policy is what the rules know about a service. Its zero value knows nothing.
type Policy struct {
	// Strict and Harmless come from the list. Each entry is a table, a column as "table.column", a
	// host with the start of a path, or "mail". One of Strict may also be a rule or a kind of warning.
	Strict, Harmless []string

	routine      map[effect]bool // of repeated GETs
	routineLines map[line]bool   // statements that are no request's own
	logs         map[string]bool // tables
	sessions     map[string]bool // tables
}

// An effect is a fact without its row and its value.
type effect struct {
	op      wire.Op
	subject string
}

func (f Fact) effect() effect { return effect{f.Op, f.Subject} }

// A line identifies a statement, whatever its callers.
type line struct {
	frame event.Frame
	label string
}

func lineOf(s wire.Step) line { return line{event.Innermost(s.Stack), s.Label} }

// A Survey is what a service does without faults.
type Survey struct {
	Clean     []*wire.Outcome // of the requests that have succeeded
	Repeated  []*wire.Outcome // of GETs that were sent again
	Headers   []string        // of each request, as text
	JobTables []string        // that background jobs use
}

// Learn finds the routine writes, the logs and the sessions of a service.
func (p *Policy) Learn(s Survey) {
	p.routine = map[effect]bool{}
	for _, o := range s.Repeated {
		for _, f := range (Mask{}).allFacts(o.Changes) {
			p.routine[f.effect()] = true
		}
	}
	p.routineLines = s.routineLines()
	p.logs = s.logs()
	p.sessions = s.sessions()
}

// routineLines returns the writes of repeated GETs that other handlers send too, as middleware does.
func (s Survey) routineLines() map[line]bool {
	handlers := map[line][]string{}
	for _, o := range slices.Concat(s.Clean, s.Repeated) {
		var handler []wire.Site
		for _, step := range o.Steps {
			handler = append(handler, step.Site)
		}
		slices.Sort(handler)
		name := fmt.Sprint(slices.Compact(handler))
		for _, step := range o.Steps {
			if step.Writes && !slices.Contains(handlers[lineOf(step)], name) {
				handlers[lineOf(step)] = append(handlers[lineOf(step)], name)
			}
		}
	}
	lines := map[line]bool{}
	for _, o := range s.Repeated {
		for _, step := range o.Steps {
			lines[lineOf(step)] = len(handlers[lineOf(step)]) > 1
		}
	}
	return lines
}

// logs returns the tables to which several kinds of work append, and which nothing else uses.
func (s Survey) logs() map[string]bool {
	const fewestKinds = 3
	used := slices.Clone(s.JobTables)
	work := map[string][]string{}
	for _, o := range s.Clean {
		for _, step := range o.Steps {
			used = append(used, answer.Minus(step.Tables, step.Written)...)
		}
		inserted := tablesWith(o.Changes, wire.Insert)
		updated := tablesWith(o.Changes, wire.Update)
		for _, table := range updated {
			used = append(used, wire.BareName(table))
		}
		kind := fmt.Sprint(inserted, updated, tablesWith(o.Changes, wire.Delete))
		for _, table := range inserted {
			if !slices.Contains(work[table], kind) {
				work[table] = append(work[table], kind)
			}
		}
	}
	logs := map[string]bool{}
	for table, kinds := range work {
		logs[table] = len(kinds) >= fewestKinds && !slices.Contains(used, wire.BareName(table))
	}
	return logs
}

// generatedKey matches a value such as a UUID, which no other column has by chance.
var generatedKey = regexp.MustCompile(`^[\w+/=.-]{16,}$`)

// sessions returns the tables of logins. A login inserts into only one table, and the row has a
// generated value that the client gets as a cookie or sends in a header.
func (s Survey) sessions() map[string]bool {
	sessions := map[string]bool{}
	headers := strings.Join(s.Headers, "\n")
	for _, o := range s.Clean {
		inserted := tablesWith(o.Changes, wire.Insert)
		if len(inserted) != 1 {
			continue
		}
		cookies := strings.Join(o.Replies[0].First.Header.Values("Set-Cookie"), "\n")
		isCredential := func(f wire.Field) bool {
			value := strings.TrimPrefix(f.Value, `\x`)                                      // of PostgreSQL's bytea
			isSent := strings.Contains(cookies, value) || strings.Count(headers, value) > 1 // unlike an idempotency key
			return generatedKey.MatchString(value) && isSent
		}
		first := slices.IndexFunc(o.Changes, func(c wire.Change) bool { return c.Op == wire.Insert })
		if slices.ContainsFunc(o.Changes[first].New, isCredential) {
			sessions[inserted[0]] = true
		}
	}
	return sessions
}

// subjectOf returns the name of a change in a list: its table, its host and path, or "mail".
func subjectOf(c wire.Change) string {
	if c.Op != wire.Call {
		return strings.ReplaceAll(tableOf(c), `"`, "")
	}
	_, host, _ := strings.Cut(c.Table, " ")
	path, _, _ := strings.Cut(fieldOf(c.New, wire.CallTarget), "?")
	return host + path
}

// covers reports whether a list has a subject, or the table or the path that contains it.
func covers(list []string, subject string) bool {
	return slices.ContainsFunc(list, func(entry string) bool {
		rest, ok := strings.CutPrefix(subject, entry)
		return ok && (rest == "" || strings.ContainsAny(rest[:1], "./[:"))
	})
}

// Unknown returns the entries of Strict and Harmless that match nothing in a survey.
func (p Policy) Unknown(s Survey) []string {
	subjects := map[string]bool{}
	for _, o := range slices.Concat(s.Clean, s.Repeated) {
		for _, c := range o.Changes {
			subjects[subjectOf(c)] = true
			for _, l := range fieldLeaves(c.New) {
				subjects[subjectOf(c)+"."+l.path] = true
			}
		}
	}
	strict := slices.DeleteFunc(slices.Clone(p.Strict), func(entry string) bool {
		return Kind(entry).Describe().Warning || slices.ContainsFunc(rules, func(r *Rule) bool { return r.Name == entry })
	})
	known := slices.Sorted(maps.Keys(subjects))
	return slices.DeleteFunc(append(strict, p.Harmless...), func(entry string) bool {
		return slices.ContainsFunc(known, func(subject string) bool { return covers([]string{entry}, subject) })
	})
}

// Counted returns the changes that are compared.
func (p Policy) Counted(changes []wire.Change) (list []wire.Change) {
	keys := map[string]bool{}
	for _, c := range changes {
		call := outgoing{c, keys}
		if p.callRule(call) == nil {
			list = append(list, c)
		}
		keys[call.key()] = true
	}
	return list
}

// Uncounted lists the calls of a survey that are not compared, or whose repetitions are not.
func (p Policy) Uncounted(s Survey, each func(r *Rule, subject string)) {
	for _, o := range s.Clean {
		for _, c := range o.Changes {
			repetition := outgoing{Change: c}
			repetition.earlierKeys = map[string]bool{repetition.key(): true}
			if r := p.callRule(repetition); r != nil {
				each(r, subjectOf(c))
			}
		}
	}
}

// Work returns the changes of a clean run that are compared, without the routine notes of a visit.
func (p Policy) Work(o *wire.Outcome) []wire.Change {
	m := p.Mask(nil).forRequests(o)
	isVisit := func(f Fact) bool { return m.isRoutine(f) && (f.IsTime() || f.Op == wire.Insert) }
	return slices.DeleteFunc(p.Counted(o.Changes), func(c wire.Change) bool { return every(m.allFacts([]wire.Change{c}), isVisit) })
}
