package diagnose

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// redisIdle matches the commands that change no data, as far as clients commonly repeat them.
var redisIdle = regexp.MustCompile(`^(HELLO|AUTH|CLIENT|SELECT|PING|INFO|REPLCONF|P?SUBSCRIBE|EXISTS|P?TTL|[HM]?GET(ALL)?|.?SCAN|.(CARD|LEN|RANDMEMBER|MEMBERS|(REV)?RANGE\w*))\b`)

// unansweredCommands finds Redis commands that may change data, and got no response.
func (q *inquiry) unansweredCommands(redis []*transaction) (list []report.Evidence) {
	for _, t := range redis {
		if s := t.final(); q.overdue(s) && !redisIdle.MatchString(s.Text) {
			clause := fmt.Sprintf("%s's %v never reached %s", s.Host, s, s.To)
			if s.Fate == event.Delivered {
				clause = fmt.Sprintf("%s got no response to %v from %s", s.Host, s, s.To)
			}
			list = append(list, anomaly(clause, s))
		}
	}
	return list
}

// repeatedCommands finds Redis commands that may change data, and arrived again on another
// connection after the client had missed a response to them or to the rest of their pipeline.
func repeatedCommands(redis []*transaction) (list []report.Evidence) {
	type pipeline struct {
		src string
		at  time.Duration
	}
	cut := map[pipeline]bool{}
	for _, t := range redis {
		if s := t.final(); s.IsRequest && !s.answered() {
			cut[pipeline{s.Src, s.At}] = true
		}
	}
	type command struct{ host, server, text string }
	doubtful := map[command]*statement{}
	for _, t := range redis {
		s := t.final()
		if s.Fate != event.Delivered || redisIdle.MatchString(s.Text) {
			continue
		}
		key := command{s.Host, s.To, s.Text}
		if first := doubtful[key]; first != nil && first.Src != s.Src {
			clause := fmt.Sprintf("%s sent %v to %s again on another connection, although %[3]s had received it", s.Host, s, s.To)
			list = append(list, anomaly(clause, s, first))
			delete(doubtful, key)
		}
		if cut[pipeline{s.Src, s.At}] {
			doubtful[key] = s
		}
	}
	return list
}

// expiredLocks finds keys that SET with NX created again, though no command in between, other than
// another attempt, had named them.
func expiredLocks(redis []*transaction) (list []report.Evidence) {
	type lock struct{ server, key string }
	holders := map[lock]*statement{}
	arrived := slices.DeleteFunc(slices.Clone(redis), func(t *transaction) bool { return t.final().Fate != event.Delivered })
	slices.SortStableFunc(arrived, func(a, b *transaction) int { return cmp.Compare(a.final().End, b.final().End) })
	for _, t := range arrived {
		s := t.final()
		words := strings.Fields(s.Text)
		if len(words) < 4 || words[0] != "SET" || !slices.ContainsFunc(words[3:], func(w string) bool { return strings.EqualFold(w, "NX") }) {
			for _, word := range words {
				delete(holders, lock{s.To, word})
			}
			continue
		}
		if s.response == nil || s.response.Text != "OK" {
			continue
		}
		l := lock{s.To, words[1]}
		if old := holders[l]; old != nil && old.answered() {
			clause := fmt.Sprintf("%s got the lock %v that %s had taken %s earlier and not released", s.Host, s, old.Host, text.Span(s.End-old.End))
			list = append(list, anomaly(clause, s, old))
		}
		holders[l] = s
	}
	return list
}
