package diagnose

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strconv"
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

const mostTrails = 6

const (
	shortValue = 5  // bytes below which a value occurs by chance in binary data
	longNumber = 7  // digits from which a number is more likely an ID than a size
	longValue  = 12 // bytes from which it is no part of another value
)

// findTrails follows the values that an oracle has named. If none can be, it tries the words of the failure.
func (s *scene) findTrails() (list []*trail) {
	for _, m := range last(s.failure.Mentions, mostTrails) {
		t := s.trailOf(m)
		t.mention = &m
		list = append(list, t)
	}
	if slices.ContainsFunc(list, (*trail).exists) {
		return list
	}
	if ofWords := s.trailsOfWords(); list == nil || slices.ContainsFunc(ofWords, (*trail).exists) {
		return ofWords
	}
	return list
}

func (t *trail) exists() bool { return len(t.carriers) > 0 }

// trailsOfWords follows the words of the failure that look like data. A word that most messages have, such as the
// "v1" of a path, is no value.
func (s *scene) trailsOfWords() (list []*trail) {
	const few = 8
	most := max(few, len(filter(s.past, s.mayCarry))/4)
	message := strings.TrimPrefix(s.failure.Message, s.failure.Place.String())
	if a, ok := event.ParseAssertion(message); ok {
		message = a.Remark + " " + a.Error
	}
	for _, phrase := range quotedPhrase.FindAllStringSubmatch(s.failure.Text, 2) {
		t := &trail{text: phrase[1], carriers: s.carriersOf(phrase[1])}
		if t.exists() && len(t.carriers) <= most {
			list = append(list, t)
		}
	}
	isAboutData := slices.Contains([]event.FailureKind{event.FailedCheck, event.WrongAnswer, event.TimedOut}, s.failure.Kind) // others name functions
	words := event.Words(message)
	// A message that lists many values has the odd one at either end.
	for _, i := range fromBothEnds(len(words), 200) {
		// Where it compares two states, the words that it repeats are those that agree.
		word := words[i]
		repeated := len(words) > 40 && slices.Contains(words[i+1:], word) || slices.Contains(words[:i], word)
		if len(list) == mostTrails || repeated {
			continue
		}
		t := &trail{text: word}
		if m, ok := s.labeled(words[max(i-1, 0)], word); ok {
			t = s.trailOf(m)
		} else if s.looksLikeData(word) && !s.isFile(word) {
			t.carriers = s.carriersOf(word)
		} else {
			continue
		}
		isID := len(word) >= longValue && isAboutData // it is news if that cannot be followed
		if n := len(t.carriers); (n > 0 || isID) && n <= most {
			list = append(list, t)
		}
	}
	return list
}

// quotedPhrase matches a value of several words that the verb %q has printed.
var quotedPhrase = regexp.MustCompile(`(?:^|\s)"([^"\s][^"]* [^"]*[^"\s])"`)

// fromBothEnds returns some of the indexes below n: the first, the last, the second, and so on.
func fromBothEnds(n, most int) (indexes []int) {
	for i := range min(n, most) {
		indexes = append(indexes, [2]int{i / 2, n - 1 - i/2}[i%2])
	}
	return indexes
}

func (s *scene) isFile(name string) bool {
	return slices.ContainsFunc(s.past, func(e *event.Event) bool { return e.File != "" && path.Base(e.File) == name })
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

// labeled returns a number of the failure, as in "order 47", if a message has it with that label too, as in
// "/orders/47". Other numbers are mostly counts.
func (s *scene) labeled(label, number string) (witness.Mention, bool) {
	if !isNumber(number) || isNumber(label) || !strings.Contains(s.failure.Message, label+" "+number) {
		return witness.Mention{}, false
	}
	pattern := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(label) + `(s|_?id)?\W{0,3}` + number + `\b`)
	for _, e := range s.past {
		if e.IsMessage() && pattern.MatchString(e.Text+" "+e.Body) {
			return witness.Mention{Text: number, From: e.At, To: e.At}, true
		}
	}
	return witness.Mention{}, false
}

// trailOf follows a value from its first use on. A number may stand for a word, as 17 does for "order-17".
func (s *scene) trailOf(m witness.Mention) *trail {
	if isNumber(m.Text) {
		m.Text = s.spellingOf(m)
	}
	return s.trailSince(m.Text, m.From)
}

// trailSince leaves out of a short value's trail the steps that had it before its first use: there it is
// other data.
func (s *scene) trailSince(value string, since time.Duration) *trail {
	t := &trail{text: value, carriers: s.carriersOf(value)}
	if len(value) >= shortValue {
		return t
	}
	noisy := map[string]bool{}
	for _, e := range t.carriers {
		if e.At < since {
			noisy[t.stepOf(e).how] = true
		}
	}
	t.carriers = slices.DeleteFunc(t.carriers, func(e *event.Event) bool { return noisy[t.stepOf(e).how] })
	return t
}

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// spellingOf returns the first word that ends with a number in the time of its operations, or else the number.
func (s *scene) spellingOf(m witness.Mention) string {
	for _, e := range s.past {
		if e.At < m.From || e.At > m.To || !s.mayCarry(e) {
			continue
		}
		for _, word := range event.Words(e.Text + " " + e.Body) {
			if endsWithNumber(word, m.Text) {
				return word
			}
		}
	}
	return m.Text
}

func endsWithNumber(word, number string) bool {
	stem, ok := strings.CutSuffix(word, number)
	return ok && !strings.ContainsFunc(stem, unicode.IsDigit)
}

// mayCarry reports whether an event holds data of the program.
func (s *scene) mayCarry(e *event.Event) bool {
	return e.IsMessage() || e.Kind == event.Write && !s.isOwnFile(e) || e.FD != 0
}

// carriersOf returns the events that have a value. A UUID may also travel as its 16 bytes.
func (s *scene) carriersOf(value string) []*event.Event {
	if isNumber(value) && len(value) < shortValue {
		return s.carriersOfNumber(value)
	}
	binary, err := hex.DecodeString(strings.ReplaceAll(value, "-", ""))
	isUUID := err == nil && len(binary) == 16
	inExcerpt := func(s string) bool { return strings.Contains(s, value) && slices.Contains(event.Words(s), value) }
	return filter(s.past, func(e *event.Event) bool {
		if !s.mayCarry(e) {
			return false
		}
		inPayload := indexOf(e.Payload, value) >= 0 || isUUID && bytes.Contains(e.Payload, binary)
		return inPayload || inExcerpt(e.Text) || inExcerpt(e.Body)
	})
}

// carriersOfNumber searches only what has been decoded, since headers and logs are full of small numbers.
// The number may have a stem, or be a binary value of PostgreSQL.
func (s *scene) carriersOfNumber(number string) []*event.Event {
	n, _ := strconv.Atoi(number) // it is short
	binary := []string{fmt.Sprintf("0x%08x", n), fmt.Sprintf("0x%016x", n)}
	spells := func(word string) bool { return endsWithNumber(word, number) || slices.Contains(binary, word) }
	return filter(s.past, func(e *event.Event) bool {
		if !s.mayCarry(e) || e.Kind == event.Log {
			return false
		}
		excerpt := e.Text + " " + e.Body
		return (strings.Contains(excerpt, number) || strings.Contains(excerpt, "0x")) && slices.ContainsFunc(event.Words(excerpt), spells)
	})
}

// indexOf returns where a value stands in some data, or -1.
func indexOf(data []byte, value string) int {
	for start := 0; ; start++ {
		i := bytes.Index(data[start:], []byte(value))
		if i < 0 {
			return -1
		}
		start += i
		if standsAlone(data, start, start+len(value)) {
			return start
		}
	}
}

// standsAlone reports whether some bytes are a value of their own. The shorter they are, the more it takes.
func standsAlone(data []byte, start, end int) bool {
	const packedString = 0xa0 // MessagePack adds the length to this
	const shortest = 3
	has := func(class func(rune) bool, i int) bool { return 0 <= i && i < len(data) && class(rune(data[i])) }
	inWord := func(c rune) bool { return c < unicode.MaxASCII && (unicode.IsDigit(c) || unicode.IsLetter(c)) }
	switch n := end - start; {
	case n >= 2*longValue:
		return true
	case n > 1 && start > 0 && int(data[start-1]&^packedString) == n:
		return true
	case n < shortValue:
		return n >= shortest && !has(inWord, start-1) && !has(inWord, end)
	}
	continues := func(i int) bool { return has(unicode.IsDigit, i-1) && has(unicode.IsDigit, i) }
	return !continues(start) && !continues(end)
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
	case isRaw(e): // its text is a part of its data
		return step{e.To, "sent at " + e.Line}
	}
	return step{e.To, shape(e)}
}

func isRaw(e *event.Event) bool { return e.Proto == "tcp" || e.Proto == "udp" }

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
