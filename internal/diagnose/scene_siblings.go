package diagnose

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/witness"
)

// numbered matches a value such as "order-17" or "c2-5", and captures what precedes its first number.
var numbered = regexp.MustCompile(`^(\D+)\d+(?:\D\d+)*$`)

// patternOf returns an expression whose first group matches the values that are like one, given a text that has it.
func patternOf(value, context string) *regexp.Regexp {
	digits := regexp.MustCompile(`\d+`)
	if numbered.MatchString(value) {
		return regexp.MustCompile("(" + digits.ReplaceAllLiteralString(regexp.QuoteMeta(value), `\d+`) + ")")
	}
	const label = 3 // bytes before the value, as in "id="
	before, _, _ := strings.Cut(context, value)
	before = strings.ToValidUTF8(before[max(0, len(before)-label):], "")
	form := regexp.MustCompile(`[0-9A-Za-z]`).ReplaceAllLiteralString(regexp.QuoteMeta(value), `[0-9A-Za-z]`)
	if isNumber(value) {
		form = `\d+`
	}
	return regexp.MustCompile(regexp.QuoteMeta(before) + "(" + form + ")")
}

// siblingsOf returns the trails of a sample of values that look like that of t, and have begun with the same step.
func (s *scene) siblingsOf(t *trail) (list []*trail) {
	const most = 16
	content := func(e *event.Event) string { return e.Text + " " + e.Body + " " + string(e.Payload) }
	pattern, start := patternOf(t.text, content(t.carriers[0])), t.stepOf(t.carriers[0])
	seen := map[string]bool{t.text: true}
	var firsts []witness.Mention
	for _, e := range s.past {
		if !s.mayCarry(e) || holderOf(e) != start.host || e.Kind != t.carriers[0].Kind {
			continue
		}
		if m := pattern.FindStringSubmatch(content(e)); m != nil && !seen[m[1]] && (&trail{text: m[1]}).stepOf(e) == start {
			seen[m[1]] = true
			firsts = append(firsts, witness.Mention{Text: m[1], From: e.At})
		}
	}
	n := min(most, len(firsts))
	for i := range n {
		m := firsts[i*len(firsts)/n]
		list = append(list, s.trailSince(m.Text, m.From))
	}
	return list
}

// A departure is a step that a value has missed, or has taken more often than its siblings.
type departure struct {
	example   *event.Event   // of a sibling that has taken the missed step
	from      *event.Event   // the value's own carrier, after which it has missed that
	longest   time.Duration  // that siblings have taken for that step
	repeats   []*event.Event // the carriers of the repeated step
	agree, of int            // siblings
}

func (d departure) others() string {
	if d.of == 1 {
		return "Another value"
	}
	return fmt.Sprintf("In %d of %d cases, another value", d.agree, d.of)
}

func (d departure) contrast() string {
	if d.of == 0 {
		return ""
	}
	return fmt.Sprintf("; %d of %s did so once", d.agree, text.Count(d.of, "other value"))
}

// departureOf returns the departure on which most siblings agree. Among equals, that is the earliest.
func (s *scene) departureOf(t *trail) (departure, bool) {
	const leastShare = 4 // one in so many
	siblings := s.siblingsOf(t)
	list := append(t.missedSteps(siblings, s.failure.At), t.repeatedSteps(siblings)...)
	if len(list) == 0 {
		return departure{}, false
	}
	best := slices.MaxFunc(list, func(a, b departure) int { return a.agree - b.agree })
	return best, leastShare*best.agree >= best.of
}

// missedSteps returns the steps that siblings have taken after one that the value shares with them. Which replica
// or shard a value goes to is chance, so the same step to another host makes up for one, unless nearly all take it.
func (t *trail) missedSteps(siblings []*trail, now time.Duration) (list []departure) {
	_, own := t.steps()
	latest, kinds := map[step]*event.Event{}, map[string]bool{}
	for _, e := range t.carriers {
		key := t.stepOf(e)
		latest[key] = e
		if !e.Dropped() {
			kinds[key.how] = true
		}
	}
	var order []step
	missed := map[step]*departure{}
	for _, sibling := range siblings {
		theirs, carriers := sibling.steps()
		for _, key := range theirs {
			e := carriers[key][0]
			previous := lastOf(filter(sibling.carriers[:slices.Index(sibling.carriers, e)], func(p *event.Event) bool { return holderOf(p) == e.Host }))
			if own[key] != nil || previous == nil || t.mayHaveTaken(e) {
				continue
			}
			from := latest[sibling.stepOf(previous)]
			if from == nil || now-from.At < e.At-previous.At { // or it has not had the time
				continue
			}
			if missed[key] == nil {
				order = append(order, key)
				missed[key] = &departure{example: e, from: from, of: len(siblings)}
			}
			missed[key].agree++
			missed[key].longest = max(missed[key].longest, e.At-previous.At)
		}
	}
	for _, key := range order {
		d := missed[key]
		if !kinds[key.how] || nearlyAll(d.agree, d.of) {
			list = append(list, *d)
		}
	}
	return list
}

// mayHaveTaken reports whether the value has gone the way of a message in an unknown protocol, whose kind is a guess.
func (t *trail) mayHaveTaken(m *event.Event) bool {
	sameWay := func(e *event.Event) bool { return e.Host == m.Host && e.To == m.To && !e.Dropped() }
	return isRaw(m) && slices.ContainsFunc(t.carriers, sameWay)
}

func nearlyAll(n, of int) bool { return 4*n > 3*of }

// repeatedSteps returns the kinds of messages that have carried the value more than once. Retries are common, and
// do not explain a loss.
func (t *trail) repeatedSteps(siblings []*trail) (list []departure) {
	if t.mention != nil && t.mention.Missing {
		return nil
	}
	once := map[step]int{}
	for _, sibling := range siblings {
		theirs, carriers := sibling.steps()
		for _, key := range theirs {
			if len(carriers[key]) == 1 {
				once[key]++
			}
		}
	}
	order, own := t.steps()
	for _, key := range order {
		// Any read may return the value again, so that counts only if nearly all others differ.
		mayBeRead := own[key][0].Request != nil || key.host == t.carriers[0].Host
		isOdd := !mayBeRead || nearlyAll(once[key], len(siblings))
		if len(own[key]) > 1 && own[key][0].IsMessage() && isOdd {
			list = append(list, departure{repeats: own[key], agree: once[key], of: len(siblings)})
		}
	}
	return list
}
