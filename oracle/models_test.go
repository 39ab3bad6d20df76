package oracle_test

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dstkit/dst/oracle"
)

// A story is a sequence of operations, separated by semicolons. One that ends in "?" has an unknown
// outcome, and one that ends in "!" is refused.
type story struct {
	text string
	want string // a pattern for the verdict, or "" if the history is right
}

// A player makes an operation, given its words and its result. It returns a verdict, if it has one.
type player func(words []string, result func() error) error

func tell(t *testing.T, newPlayer func() player, stories []story) {
	t.Helper()
	for _, s := range stories {
		synctest.Test(t, func(t *testing.T) {
			play := newPlayer()
			var verdict error
			for line := range strings.SplitSeq(s.text, "; ") {
				f := map[byte]fate{'?': requestLost, '!': turnedDown}[line[len(line)-1]]
				if line == "sleep" {
					time.Sleep(time.Second)
					continue
				}
				verdict = play(strings.Split(strings.TrimRight(line, "?!"), " "), f.err)
			}
			matches := verdict != nil && regexp.MustCompile(s.want).MatchString(verdict.Error())
			if matches != (s.want != "") {
				t.Errorf("%s: got %v, want %q", s.text, verdict, s.want)
			}
		})
	}
}

// orNone turns a dash into the empty string.
func orNone(word string) string { return strings.TrimPrefix(word, "-") }

func TestStoreStories(t *testing.T) {
	withSkew := func(skew time.Duration) func() player {
		return func() player {
			s := oracle.NewStore(skew)
			return func(words []string, result func() error) error {
				switch words[0] {
				case "put": // node, value, replaced value
					_ = s.Put(words[1], "k", orNone(words[2]), func() (string, error) { return orNone(words[3]), result() })
				case "get":
					s.Observe("a", "k", words[1])
				case "crash":
					s.Forget()
				case "end":
					return s.Compare(map[string]string{"k": orNone(words[1])})
				}
				return s.Check()
			}
		}
	}
	tell(t, withSkew(0), []story{
		{"put a 1 -?; get 1", ""},
		{"put a 1 -!; get 1", "integrity"},
		{"put a 1 -!; put b 1 -; get 1", ""},
		{"get 1; put a 1 -", "integrity"},
		{"end 1", "integrity"},
		{"put a 1 -; put b 2 -; end 1", ""},
		{"put a 1 -; put b 2 1; end 1", "write order"},
		{"put a 1 -; put b 2 1?; end 1", ""},
		{"put a 1 -; put a 2 -; end 1", "write order"},
		{"put a 1 -?; put a 2 -; end 1", ""},
		{"put a 1 -; put b - 1; end 1", "deletion"},
		{"put a 1 -; put b - 1; crash; end 1", ""},
		{"put a 1 -; crash; put b - 1; end 1", "deletion"},
		{"put a 1 -; crash; put a 2 -; end 1", ""},
		{"put a 1 -; end -", "durability"},
		{"put a 1 -?; end -", ""},
		{"put a - -; put a 1 -; end -", "durability"},
		{"put a - -?; put a 1 -; end -", ""},
	})
	tell(t, withSkew(time.Second), []story{
		{"put a 1 -; put b 2 1; end 1", ""},
		{"put a 1 -; sleep; put b 2 1; end 1", "write order"},
	})
}

func TestDeliveryStories(t *testing.T) {
	promising := func(p oracle.Promise) func() player {
		return func() player {
			d := oracle.NewDeliveries(p)
			deliver := d.Receive("c")
			return func(words []string, result func() error) error {
				switch words[0] {
				case "send":
					_ = d.Send("p", words[1], result)
				case "receive":
					deliver = d.Receive("c")
				case "drop":
					deliver(words[1], nil)
				case "ack":
					deliver(words[1], result)
				}
				return cmp.Or(d.Check(), d.Drained())
			}
		}
	}
	tell(t, promising(oracle.AtLeastOnce), []story{
		{"send 1", "not delivered"},
		{"send 1?", ""},
		{"send 1?; drop 1", "does not come again"},
		{"send 1; ack 1!", "does not come again"},
		{"send 1; drop 1; ack 1?", ""},
		{"send 1!; ack 1", "integrity"},
		{"send 1; ack 1; ack 1", ""},
		{"send 1; ack 1; receive; ack 1", "acknowledgement violated"},
		{"send 1; ack 1?; receive; ack 1", ""},
		{"send 1; send 2; ack 2; ack 1", ""},
	})
	tell(t, promising(oracle.AtLeastOnce|oracle.InOrder), []story{
		{"send 1; send 2; ack 2; ack 1", "delivery order"},
		{"send 1?; send 2; ack 2; ack 1", ""},
		{"send 1; send 2; drop 1; drop 2; ack 1; ack 2", ""},
	})
}

func TestLeaseStories(t *testing.T) {
	tell(t, func() player {
		l := oracle.NewLease(2 * time.Second)
		return func(words []string, result func() error) error {
			switch words[0] {
			case "acquire":
				token, _ := strconv.ParseInt(words[2], 10, 64)
				_ = l.Acquire(words[1], func() (int64, error) { return token, result() })
			case "renew":
				_ = l.Renew(words[1], result)
			case "release":
				_ = l.Release(words[1], result)
			}
			return l.Check()
		}
	}, []story{
		{"acquire a 0; sleep; acquire b 0", "mutual exclusion"},
		{"acquire a 0; sleep; sleep; acquire b 0", ""},
		{"acquire a 0; release a?; acquire b 0", ""},
		{"acquire a 0; release a!; acquire b 0", "mutual exclusion"},
		{"acquire a 0; sleep; renew a; sleep; acquire b 0", "mutual exclusion"},
		{"acquire a 0; sleep; renew a?; sleep; acquire b 0", ""},
		{"acquire a 0; sleep; sleep; acquire b 0; renew a", "mutual exclusion"},
		{"acquire a 2; release a; acquire b 3", ""},
		{"acquire a 2; release a; acquire b 2", "same token"},
		{"acquire a 2; sleep; sleep; acquire b 1", "lower token"},
	})
}

func TestTrimStories(t *testing.T) {
	const four = "add 1; add 2; add 3; add 4; "
	tell(t, func() player {
		e := oracle.NewEffects[string](oracle.ExactlyOnce | oracle.InOrder)
		return func(words []string, result func() error) error {
			switch words[0] {
			case "add":
				_ = e.Request(words[1], result)
			case "trim":
				_ = e.Trim(orNone(words[1]), result)
			case "read":
				return e.CompareReplica("a", words[1:])
			}
			return nil
		}
	}, []story{
		{four + "read 1 2 3 4; trim 3?; read 3 4", ""},
		{four + "trim 3!; read 3 4", "durability"},
		{four + "trim 3; trim 2; trim 3; read 4", "durability"},
		{four + "trim 3; read 1 3 4", "durability"},
		{four + "trim -; add 5; add 6; read 5 6", ""},
		{four + "trim -; add 5; add 6; read 6", "durability"},
		{four + "trim -?; add 5; add 6; read 6", ""},
		{four + "add 5?; add 6; trim 3; read 3 4 5 6; read 3 4 6", "replica agreement"},
	})
}

// A step is "x+1" for an append, and "x=1,2" for a read.
func TestTransactionStories(t *testing.T) {
	at := func(level oracle.Isolation) func() player {
		return func() player {
			model := oracle.NewTransactions(level)
			return func(words []string, result func() error) error {
				steps := make([]oracle.Step, len(words))
				for i, word := range words {
					steps[i].Key = word[:1]
					if word[1] == '+' {
						steps[i].Append = word[2:]
					} else {
						steps[i].List = strings.FieldsFunc(word[2:], func(c rune) bool { return c == ',' })
					}
				}
				_ = model.Do("c", steps, result)
				return model.Check()
			}
		}
	}
	for _, level := range []oracle.Isolation{oracle.Serializable, oracle.SnapshotIsolation} {
		tell(t, at(level), []story{
			{"x+1; x=", ""},
			{"x+1?; x=1 x+2 x=1,2", ""},
			{"x+1!; x=1", "G1a"},
			{"x+1 x+2; x=1", "G1b"},
			{"x+1 y=2; y+2 x=1", "G1c"},
			{"x+1 y+1; x+2 y+2; x=1,2; y=2,1", "G0"},
			{"x+1 y+1?; x=1 y=", "G-single"},
			{"x= x+1; x= x+2", "lost update"},
			{"x= x+1; x= x+2; x=1,2", "lost update"},
			{"x+1; y+1; x=1 y=; x= y=1", `G2\), in a cycle of 4`},
			{"x+1; y+1; x=1 y=; x= y=1; u+1 v+1; u=1 v=", "in a cycle of 2"},
			{"x+1 x=", "earlier appends"},
			{"x=1 x+1", "earlier appends"},
			{"x+1; x+2; x=1; x=2", "disagree"},
			{"x+1; x=1,1", "twice"},
			{"x=1", "no transaction has appended"},
			{"x+1 x+2; x=2", "not next to each other"},
		})
	}
	const skew = "x= y+1; y= x+1"
	tell(t, at(oracle.Serializable), []story{{skew, `^serializability violated: write skew.*\n.*T1 precedes T2, whose append to x it does not see`}})
	tell(t, at(oracle.SnapshotIsolation), []story{{skew, ""}})
	tell(t, at(oracle.StrictSerializable), []story{{"x+1; y+1; y+2; x=", "stale read.*cycle of 2"}, {"x+1?; x=; x=1", ""}})
}
