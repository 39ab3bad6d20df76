package diagnose

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/witness"
)

// A trail is the way of an ID or a value through a run.
type trail struct {
	text     string
	carriers []*event.Event   // the messages, file writes and lines of output that have it
	mention  *witness.Mention // nil unless an oracle has named it
}

const (
	shortValue = 5  // bytes below which a value occurs by chance in binary data
	longNumber = 7  // digits from which a number is more likely an ID than a size
	longValue  = 12 // bytes from which it is no part of another value
)

// findTrails follows the values that an oracle has named, or else the words of the failure that look like data.
// A word that most messages have, such as the "v1" of a path, is no value.
func (s *scene) findTrails() (list []*trail) {
	const most, few = 6, 8
	for _, m := range last(s.failure.Mentions, most) {
		list = append(list, s.trailOf(m))
	}
	if list != nil {
		return list
	}
	cargo := len(filter(s.past, s.mayCarry))
	words := event.Words(strings.TrimPrefix(s.failure.Message, s.failure.Place.String()))
	words = words[:min(len(words), 200)]
	for i, word := range words {
		// Where a message compares two states, the words that it repeats are those that agree.
		repeated := len(words) > 40 && slices.Contains(words[i+1:], word) || slices.Contains(words[:i], word)
		if len(list) == most || repeated || !s.looksLikeData(word) {
			continue
		}
		t := &trail{text: word, carriers: s.carriersOf(word)}
		isID := len(word) >= longValue && !s.failure.EndsProcess() // it is news if that cannot be followed
		if n := len(t.carriers); (n > 0 || isID) && n <= max(few, cargo/4) {
			list = append(list, t)
		}
	}
	return list
}

func (s *scene) looksLikeData(word string) bool {
	_, notDuration := time.ParseDuration(word)
	_, notAddress := netip.ParseAddr(word)
	if notDuration == nil || notAddress == nil || slices.Contains(s.run.Hosts, word) {
		return false
	}
	if !strings.ContainsFunc(word, unicode.IsLetter) {
		return isNumber(word) && len(word) >= longNumber
	}
	return strings.ContainsFunc(word, unicode.IsDigit) || len(word) >= 2*longValue && word == strings.ToUpper(word)
}

// trailOf follows a value of an oracle. A number may stand for a word of its operation, as 17 does for
// "order-17". A value that was around before its first operation cannot be told from other data.
func (s *scene) trailOf(m witness.Mention) *trail {
	t := &trail{text: m.Text, mention: &m}
	if isNumber(m.Text) {
		t.text = s.spellingOf(m)
	}
	t.carriers = s.carriersOf(t.text)
	if len(t.text) < shortValue && len(t.carriers) > 0 && t.carriers[0].At < m.From {
		t.carriers = nil
	}
	return t
}

func isNumber(s string) bool { return strings.Trim(s, "0123456789") == "" }

// spellingOf returns the first word that ends with a number in the time of its operations, or else the number.
func (s *scene) spellingOf(m witness.Mention) string {
	for _, e := range s.past {
		if e.At < m.From || e.At > m.To || !s.mayCarry(e) {
			continue
		}
		for _, word := range event.Words(e.Text + " " + e.Body) {
			if stem, ok := strings.CutSuffix(word, m.Text); ok && !strings.ContainsFunc(stem, unicode.IsDigit) {
				return word
			}
		}
	}
	return m.Text
}

// mayCarry reports whether an event holds data of the program.
func (s *scene) mayCarry(e *event.Event) bool {
	return e.IsMessage() || e.Kind == event.Write && !s.isOwnFile(e) || e.FD != 0
}

// carriersOf returns the events that have a value. A UUID may also travel as its 16 bytes.
func (s *scene) carriersOf(value string) []*event.Event {
	binary, err := hex.DecodeString(strings.ReplaceAll(value, "-", ""))
	isUUID := err == nil && len(binary) == 16
	return filter(s.past, func(e *event.Event) bool {
		if !s.mayCarry(e) {
			return false
		}
		inExcerpt := func(s string) bool { return strings.Contains(s, value) && slices.Contains(event.Words(s), value) }
		inPayload := len(value) >= shortValue && indexOf(e.Payload, value) >= 0
		return inPayload || inExcerpt(e.Text) || inExcerpt(e.Body) || isUUID && bytes.Contains(e.Payload, binary)
	})
}

// indexOf returns where a value stands in some data, or -1. A digit beside it makes it another value, unless
// its length precedes it.
func indexOf(data []byte, value string) int {
	isDigit := func(i int) bool { return 0 <= i && i < len(data) && '0' <= data[i] && data[i] <= '9' }
	for start := 0; ; start++ {
		i := bytes.Index(data[start:], []byte(value))
		if i < 0 {
			return -1
		}
		start += i
		end := start + len(value)
		const packedString = 0xa0 // MessagePack adds the length to this
		counted := start > 0 && int(data[start-1]&^packedString) == len(value)
		continues := isDigit(start-1) && isDigit(start) || isDigit(end-1) && isDigit(end)
		if !continues || counted || len(value) >= 2*longValue {
			return start
		}
	}
}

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
	var values []string
	for _, e := range s.past {
		if !s.mayCarry(e) || t.stepOf(e).host != start.host || e.Kind != t.carriers[0].Kind {
			continue
		}
		if m := pattern.FindStringSubmatch(content(e)); m != nil && !seen[m[1]] && (&trail{text: m[1]}).stepOf(e) == start {
			seen[m[1]] = true
			values = append(values, m[1])
		}
	}
	for i := range min(most, len(values)) {
		value := values[i*len(values)/min(most, len(values))]
		list = append(list, &trail{text: value, carriers: s.carriersOf(value)})
	}
	return list
}

// A step is a way for values to reach a host: a kind of message, a file, or a kind of output.
type step struct {
	host string
	how  string
}

func (t *trail) stepOf(e *event.Event) step {
	shape := func(e *event.Event) string { return event.Shape(strings.ReplaceAll(e.Text, t.text, "0")) }
	switch {
	case e.Kind == event.Write:
		return step{e.Host, "file " + withoutDigits(e.File)}
	case e.Kind == event.Log:
		return step{e.Host, "output " + shape(e)}
	case e.Request != nil:
		return step{e.To, "response " + shape(e.Request)}
	case e.Proto == "tcp" || e.Proto == "udp": // its text is a part of its data
		return step{e.To, "sent at " + e.Line + e.Function}
	}
	return step{e.To, shape(e)}
}

// steps returns the carriers of each step that the value has taken, in the order of the first ones.
func (t *trail) steps() (order []step, carriers map[step][]*event.Event) {
	carriers = map[step][]*event.Event{}
	for _, e := range t.carriers {
		if e.Dropped() || e.Fate == event.Failed {
			continue
		}
		key := t.stepOf(e)
		if carriers[key] == nil {
			order = append(order, key)
		}
		carriers[key] = append(carriers[key], e)
	}
	return order, carriers
}

// holderOf returns the host that has a value after an event.
func holderOf(e *event.Event) string {
	if e.IsMessage() {
		return e.To
	}
	return e.Host
}
