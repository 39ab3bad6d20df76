package diagnose

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// maxTransactions bounds the search for anomalies, which compares pairs, to the end of a run.
const maxTransactions = 5000

// anomaly describes a pattern of database traffic that programs often mishandle. Messages do not
// always show which rows a statement affects, or whether the program coped, so it proves nothing.
func anomaly(clause string, statements ...*statement) report.Evidence {
	v := report.Evidence{Topic: report.Database, Proof: report.Observed, Clause: clause}
	for _, s := range statements {
		v.Events = append(v.Events, s.Event)
	}
	return v
}

// explainDatabases adds the anomalies that are closest to the failure: one of each kind, preferring
// those that share words with its message, and then late ones.
func (q *inquiry) explainDatabases() {
	const most = 4
	var sql, redis []*transaction
	for _, t := range transactionsOf(q.past) {
		if t.final().isSQL() {
			sql = append(sql, t)
		} else {
			redis = append(redis, t)
		}
	}
	sql, redis = last(sql, maxTransactions), last(redis, maxTransactions)
	closer := func(a, b report.Evidence) int {
		return cmp.Or(q.sharedWords(b)-q.sharedWords(a), cmp.Compare(b.Events[0].At, a.Events[0].At))
	}
	var best []report.Evidence
	for _, list := range [][]report.Evidence{q.unfinishedWrites(sql), partialCommits(sql), overwrites(sql), staleReads(sql), repeatedCommands(redis), q.unansweredCommands(redis), expiredLocks(redis), resubscriptions(slices.Concat(sql, redis))} {
		if len(list) > 0 {
			best = append(best, slices.MinFunc(list, closer))
		}
	}
	slices.SortStableFunc(best, closer)
	for _, v := range best[:min(most, len(best))] {
		q.add(v)
	}
	if len(best) == 0 {
		q.addMentioned(slices.Concat(sql, redis))
	}
}

// addMentioned adds the last statements that have a value of the failure's message, or whose response
// it quotes, if the diagnosis does not show any of them yet.
func (q *inquiry) addMentioned(all []*transaction) {
	const most = 3
	var list []*statement
	for _, t := range all {
		for _, s := range t.statements {
			if q.hasValue(s.Event) || s.response != nil && q.quotes(s.response) {
				list = append(list, s)
			}
		}
	}
	if len(list) == 0 || slices.ContainsFunc(list, func(s *statement) bool { return q.covered(s.Event) }) {
		return
	}
	slices.SortStableFunc(list, func(a, b *statement) int { return cmp.Compare(a.At, b.At) })
	final := list[len(list)-1]
	v := report.Evidence{Topic: report.Database, Proof: report.Observed, Vague: true}
	v.Clause = fmt.Sprintf("the failure mentions a part of %s's traffic with %s", final.Host, final.To)
	for _, s := range last(slices.DeleteFunc(list, func(s *statement) bool { return s.Host != final.Host || s.To != final.To }), most) {
		outcome := "no response"
		if s.answered() {
			outcome = text.Shorten(s.response.Label(), 60)
		}
		if line := s.String() + ": " + outcome; !slices.Contains(v.Details, line) {
			v.Details, v.Events = append(v.Details, line), append(v.Events, s.Event)
		}
	}
	q.add(v)
}

// findRecovered returns the database servers that have not failed by themselves. Their files are
// their own business: a database expects to lose what it has not synced.
func (s *scene) findRecovered() map[string]bool {
	servers := map[string]bool{}
	for _, e := range s.past {
		if e.Role == event.Command && slices.Contains(s.run.Installed, e.To) {
			servers[e.To] = true
		}
	}
	for _, e := range s.past {
		if hasFailed(e) {
			delete(servers, e.Host)
		}
	}
	return servers
}

// isOwnFile reports whether an event is about a file of a database that has recovered.
func (s *scene) isOwnFile(e *event.Event) bool { return e.File != "" && s.recovered[e.Host] }

// sharedWords counts the words of the failure message that occur in an anomaly's statements.
func (q *inquiry) sharedWords(a report.Evidence) (n int) {
	for _, word := range event.Words(strings.ToLower(strings.TrimPrefix(q.failure.Message, q.failure.Place.String()))) {
		stem := strings.TrimSuffix(word, "s")
		if len(stem) > 3 && slices.ContainsFunc(a.Events, func(e *event.Event) bool { return strings.Contains(strings.ToLower(e.Text), stem) }) {
			n++
		}
	}
	return n
}

// String quotes the statement, with the program's line instead of the driver's.
func (s *statement) String() string {
	return `"` + text.Shorten(s.Text, 80) + `"` + at(&event.Event{Line: cmp.Or(s.Via, s.Line)})
}

// overdue reports whether s has had no response for longer than a healthy server needs.
func (q *inquiry) overdue(s *statement) bool {
	return s.IsRequest && !s.answered() && q.failure.At-s.At > prompt && !q.run.Truncated
}

// unfinishedWrites finds the transactions that write, and whose client does not learn of a commit.
func (q *inquiry) unfinishedWrites(sql []*transaction) (list []report.Evidence) {
	var failed []report.Evidence
	for i, t := range sql {
		writes, end := t.writes(), t.final()
		if len(writes) == 0 {
			continue
		}
		a := anomaly("", append([]*statement{end}, writes...)...)
		subject := fmt.Sprintf("%s's transaction on %s with %v", end.Host, end.To, writes[0])
		same := func(u *transaction) bool {
			return u.statements[0].At > end.At && slices.ContainsFunc(u.writes(), func(s *statement) bool { return s.repeats(writes[0]) })
		}
		ambiguous := t.commits && (q.overdue(end) || end.IsRequest && !end.answered() && slices.ContainsFunc(sql[i+1:], same))
		failure := func(s *statement) bool { return s.answered() && s.rejected() }
		switch rejected := cmp.Or(firstOf(filter(t.lasting(), failure)), firstOf(filter(t.statements, failure))); {
		case ambiguous:
			a.Clause = "no response arrived in time for the commit of " + subject
			if end.response != nil && !end.rejected() {
				a.Clause += ", which had succeeded"
			}
		case t.committed() != 0:
			continue
		case rejected != nil:
			a.Clause = subject + " failed: " + rejected.response.Text
		case q.overdue(end):
			a.Clause = subject + " was abandoned before its commit"
		default:
			continue
		}
		if again := slices.IndexFunc(sql[i+1:], same); again >= 0 {
			a.Details = []string{sql[i+1+again].final().Host + " later ran that statement with the same values"}
		}
		if ambiguous {
			list = append(list, a)
		} else {
			failed = append(failed, a)
		}
	}
	if len(list) == 0 { // a known outcome is easier to handle
		return failed
	}
	return list
}

// partialCommits finds MySQL transactions whose client went on after an error. Most errors, such as a
// lock wait timeout, undo only their statement. A deadlock undoes the transaction, so that later
// statements run without it.
func partialCommits(sql []*transaction) (list []report.Evidence) {
	for _, t := range sql {
		lasting := t.lasting()
		i := slices.IndexFunc(lasting, (*statement).rejected)
		if i < 0 {
			continue
		}
		failed := lasting[i]
		retried := slices.ContainsFunc(lasting[i:], func(s *statement) bool { return !s.rejected() && s.repeats(failed) })
		kept := filter(lasting, func(s *statement) bool { return len(s.writes) > 0 && !s.rejected() })
		switch end := t.final(); {
		case t.stray != nil && t.stray.of.committed() != 0:
			a := anomaly(fmt.Sprintf("%s committed %v after %s had rolled its transaction back", end.Host, t.stray, end.To), t.stray, end)
			a.Details = []string{fmt.Sprintf("%v had failed: %s", end, end.response.Text)}
			list = append(list, a)
		case len(kept) > 0 && !retried && t.committed() != 0:
			a := anomaly(fmt.Sprintf("%s committed a transaction on %s with %v but without %v", end.Host, end.To, kept[0], failed), end, failed, kept[0])
			a.Details = []string{"that statement had failed: " + failed.response.Text}
			list = append(list, a)
		}
	}
	return list
}

// A commit is a statement that has changed a table.
type commit struct {
	*statement
	event.Access
	when time.Duration
}

func commitsOf(sql []*transaction) (list []commit) {
	for _, t := range sql {
		for _, s := range t.lasting() {
			for _, a := range s.writes {
				if when := t.committed(); when != 0 && !s.rejected() {
					list = append(list, commit{s, a, when})
				}
			}
		}
	}
	return list
}

// lastRead returns the last query of some rows that started before some time and satisfies keep.
func lastRead(sql []*transaction, rows event.Access, before time.Duration, keep func(*statement) bool) *statement {
	for _, t := range slices.Backward(sql) {
		for _, s := range slices.Backward(t.statements) {
			if s.At < before && keep(s) && s.reads(rows) {
				return s
			}
		}
	}
	return nil
}

// overwrites finds updates that follow a read of their rows, with another commit to those in between.
func overwrites(sql []*transaction) (list []report.Evidence) {
	commits := slices.DeleteFunc(commitsOf(sql), func(c commit) bool { return c.Verb != event.Update })
	commits = last(commits, maxTransactions/10)
	for _, write := range commits {
		read := cmp.Or(
			lastRead([]*transaction{write.of}, write.Access, write.At, func(*statement) bool { return true }),
			lastRead(sql, write.Access, write.At, func(s *statement) bool { return s.sameCaller(write.statement) && write.At-s.At < time.Minute }),
			lastRead(sql, write.Access, write.At, func(s *statement) bool { return s.Host == write.Host && write.At-s.At < time.Minute }))
		if read == nil {
			continue
		}
		i := slices.IndexFunc(commits, func(other commit) bool {
			concurrent := other.of != write.of && (read.of == write.of || other.Host != write.Host || read.sameCaller(write.statement) && !other.sameCaller(read))
			return concurrent && other.Overlaps(write.Access) && read.End < other.when && other.when <= write.when
		})
		if i >= 0 {
			a := anomaly(fmt.Sprintf("%s read %v and later wrote %v", write.Host, read, write.statement), write.statement, read, commits[i].statement)
			a.Details = []string{fmt.Sprintf("in between, another connection from %s committed %v", commits[i].Host, commits[i].statement)}
			list = append(list, a)
		}
	}
	return list
}

// staleReads finds queries that follow a commit to their table on another server, and went to a
// former primary or, soon after the commit, to a replica.
func staleReads(sql []*transaction) (list []report.Evidence) {
	const lag = time.Second
	commits := slices.DeleteFunc(commitsOf(sql), func(c commit) bool { return !c.of.final().answered() })
	lastCommit := map[string]time.Duration{}
	for _, c := range commits {
		lastCommit[c.To] = max(lastCommit[c.To], c.when)
	}
	seen := map[string]bool{}
	for _, write := range slices.Backward(last(commits, maxTransactions/10)) {
		if seen[write.Table] {
			continue
		}
		read := lastRead(sql, event.Access{Table: write.Table}, math.MaxInt64, func(s *statement) bool {
			own, wasPrimary := lastCommit[s.To]
			return s.At > write.when && own < write.when && (wasPrimary || s.At-write.when < lag)
		})
		if seen[write.Table] = read != nil; read != nil {
			clause := fmt.Sprintf("%s read %v from %s, after %v had committed on %s", read.Host, read, read.To, write.statement, write.To)
			list = append(list, anomaly(clause, read, write.statement))
		}
	}
	return list
}

var (
	subscribes = regexp.MustCompile(`(?i)^(LISTEN|[PS]?SUBSCRIBE) `)
	publishes  = regexp.MustCompile(`(?i)^S?PUBLISH `)
)

// resubscriptions finds the subscriptions that a host has had to make again.
func resubscriptions(all []*transaction) (list []report.Evidence) {
	type subscription struct{ host, text string }
	previous := map[subscription]*statement{}
	// A trigger's NOTIFY is not on the wire, but a message for Redis is.
	published := slices.ContainsFunc(all, func(t *transaction) bool { return publishes.MatchString(t.final().Text) })
	for _, t := range all {
		s := t.final()
		if !subscribes.MatchString(s.Text) || !s.isSQL() && !published {
			continue
		}
		key := subscription{s.Host, s.Text}
		if old := previous[key]; old != nil && old.Src != s.Src && s.At-old.At > prompt {
			clause := fmt.Sprintf("%s repeated %v on a new connection to %s, which keeps no messages for a subscriber that is away", s.Host, s, s.To)
			list = append(list, anomaly(clause, s))
		}
		previous[key] = s
	}
	return list
}
