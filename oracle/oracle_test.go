package oracle_test

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/dstkit/dst/oracle"
)

var errLost = errors.New("timed out")

// is returns what an operation does that returns v, or an error.
func is[V any](v V, err ...error) func() (V, error) {
	return func() (V, error) { return v, errors.Join(err...) }
}

func ok() error      { return nil }
func lost() error    { return errLost }
func refused() error { return oracle.NotDone(errLost) }

var times = regexp.MustCompile(`(?m)^    +[0-9.]+s – (?: *[0-9.]+s|no answer +)  `)

// want compares what is wrong, without times; "" is nothing.
func want(t *testing.T, err error, text string) {
	t.Helper()
	got := ""
	if err != nil {
		got = times.ReplaceAllString(err.Error(), "    ")
	}
	if text = strings.TrimSpace(text); text != strings.TrimSpace(got) {
		t.Errorf("got\n%s\nwant\n%s", got, text)
	}
}

// A client that is told something wrong is found out by the few operations that show it.
func TestMap(t *testing.T) {
	m := oracle.NewMap[string, string]()
	a, b := m.As("a"), m.As("bob")
	for i := range 100 {
		a.Put("y", fmt.Sprint(i), ok)
		b.Get("y", is(fmt.Sprint(i)))
	}
	a.Put("x", "1", ok)
	a.Put("x", "2", ok)
	b.Put("x", "3", lost)
	b.Put("x", "4", refused)
	a.Get("x", is("2"))
	a.Get("x", is("3"))
	a.Get("x", is("", errLost))
	want(t, m.Check(), "")
	if known, unknown := m.Count(); known != 204 || unknown != 2 {
		t.Errorf("%d succeeded, %d are unknown", known, unknown)
	}

	b.Get("x", is("1"))
	want(t, m.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a    put x = 1
    a    put x = 2
    bob  get x: 1
3 other operations play no part in it`)

	m = oracle.NewMap[string, string]()
	m.As("a").Put("x", "4", refused)
	m.As("b").Get("x", is("4"))
	want(t, m.Check(), `
nothing that clients did explains this operation
    b  get x: 4`)

	m = oracle.NewMap[string, string]()
	m.As("a").Put("x", "1", ok)
	m.As("a").Delete("x", func() error { // while that goes on:
		m.As("b").Get("x", is("1"))
		m.As("b").Get("x", is(""))
		m.As("c").Get("x", is("1"))
		return nil
	})
	m.As("a").Put("x", "", ok)
	want(t, m.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  put x = 1
    a  delete x
    b  get x: ""
    c  get x: 1
2 other operations play no part in it`)
}

func TestRegister(t *testing.T) {
	r := oracle.NewRegister(7)
	r.As("a").Read(is(7))
	r.As("a").Write(8, ok)
	want(t, r.Check(), "")
	r.As("b").Read(is(7))
	want(t, r.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  write 8
    b  read: 7
1 other operation plays no part in it`)
}

func TestPutIf(t *testing.T) {
	m := oracle.NewMap[string, int]()
	a, b := m.As("a"), m.As("b")
	for i := range 50 {
		a.PutIf("x", i, i+1, is(true))
	}
	b.PutIf("x", 7, 8, is(false))
	b.PutIf("x", 50, 60, is(false, errLost))
	want(t, m.Check(), "")
	b.PutIf("x", 50, 70, is(true))
	b.PutIf("x", 50, 80, is(true))
	want(t, m.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  put x = 50 if it is 49
    b  put x = 70 if it is 50
    b  put x = 80 if it is 50
51 other operations play no part in it`)

	m = oracle.NewMap[string, int]()
	for i := range 50 {
		m.As("a").Put("x", i%5, ok)
	}
	m.As("b").PutIf("x", 4, 5, is(false))
	want(t, m.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  put x = 4
    b  put x = 5 if it is 4: it was not
49 other operations play no part in it`)
}

func TestSet(t *testing.T) {
	s := oracle.NewSet[string]()
	a, b := s.As("a"), s.As("b")
	a.Add("x", ok)
	a.Add("y", ok)
	a.Remove("z", ok)
	b.Has("x", is(true))
	b.All(is([]string{"y", "x"}))
	want(t, s.Check(), "")
	a.Add("p", func() error {
		a.Add("q", func() error {
			a.All(is([]string{"x", "y", "p"}))
			b.All(is([]string{"x", "y", "q"}))
			return nil
		})
		return nil
	})
	want(t, s.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  add p
    a  all: p is there
    b  all: p is not there
1 other operation plays no part in it`)
	b.Remove("x", ok)
	b.Has("x", is(true))
	want(t, s.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  add x
    b  remove x
    b  has x: true
4 other operations play no part in it`)
}

func TestQueue(t *testing.T) {
	q := oracle.NewQueue[int]()
	took := func(n int) func() (int, bool, error) { return func() (int, bool, error) { return n, n > 0, nil } }
	for i := range 50 {
		q.As("a").Put(i+1, ok)
	}
	for i := range 20 {
		q.As("b").Take(took(i + 1))
	}
	want(t, q.Check(), "")
	q.As("b").Take(took(0))
	want(t, q.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  put 50
    b  take: empty
69 other operations play no part in it`)

	q = oracle.NewQueue[int]()
	q.As("a").Put(1, ok)
	q.As("a").Put(2, ok)
	q.As("a").Put(3, lost)
	q.As("b").Take(took(2))
	want(t, q.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  put 1
    a  put 2
    b  take: 2
1 other operation plays no part in it`)
}

// A search that would take too long is given up, and that is no success.
func TestUndecided(t *testing.T) {
	q := oracle.NewQueue[int]()
	var puts func(n int) error
	puts = func(n int) error { // all at the same time
		if n == 0 {
			return nil
		}
		return q.Put(n, func() error { return puts(n - 1) })
	}
	puts(30)
	q.Put(30, lost)     //nolint:errcheck // it times out, so that there may be a second 30
	for n := range 15 { // in the order that is tried last
		q.Take(func() (int, bool, error) { return 30 - n, true, nil }) //nolint:errcheck // it succeeds
	}
	var u *oracle.Undecided
	if err := q.Check(); !errors.As(err, &u) || u.Of != 46 {
		t.Errorf("got %v", err)
	}
}

func TestLog(t *testing.T) {
	l := oracle.NewLog[string]()
	for _, e := range []string{"p", "q", "r"} {
		l.As("a").Append(e, ok)
	}
	l.As("b").Read(is([]string{"p", "q", "r"}))
	want(t, l.Check(), "")
	l.As("c").Read(is([]string{"p", "r"}))
	want(t, l.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  append q
    c  read: [p r]
3 other operations play no part in it`)
}

func TestLock(t *testing.T) {
	l := oracle.NewLock()
	a, b := l.As("a"), l.As("b")
	a.Acquire(ok)
	a.Release(ok)
	b.Acquire(ok)
	b.Lost()
	a.Acquire(ok)
	b.Acquire(refused)
	want(t, l.Check(), "")
	b.Acquire(ok)
	want(t, l.Check(), `
these operations contradict each other: no order of them explains what clients were told
    a  acquire
    b  acquire
4 other operations play no part in it`)
}

func TestBank(t *testing.T) {
	k := oracle.NewBank(map[string]int{"x": 10, "y": 0})
	k.As("a").Transfer("x", "y", 4, ok)
	k.As("a").Transfer("x", "y", 1, func() error {
		k.As("b").Read(is(map[string]int{"x": 5, "y": 5}))
		return nil
	})
	want(t, k.Check(), "")
	k.As("b").Read(is(map[string]int{"x": 6, "y": 4}))
	want(t, k.Check(), `
nothing that clients did explains this operation (before, x held 5)
    b  read: x: 6, y: 4`)

	k = oracle.NewBank(map[string]int{"x": 10, "y": 0})
	k.As("b").Read(is(map[string]int{"x": 6, "y": 5}))
	want(t, k.Check(), `
nothing that clients did explains this operation (the accounts held 10 together at first, and hold 11 now)
    b  read: x: 6, y: 5`)
}

func TestAgree(t *testing.T) {
	type state map[string]int
	err := oracle.Agree(map[string]state{"a": {"x": 1}, "b": {"x": 1, "y": 2}, "c": {"x": 1}})
	want(t, err, "2 states differ (a = c, b); - is only in a, + only in b:\n  oracle_test.state{\n  \t\"x\": 1,\n+ \t\"y\": 2,\n  }")
	want(t, oracle.Agree(map[string]state{"a": {"x": 1}, "b": {"x": 1}}), "")
	one, other := state{}, state{}
	for i := range 100 {
		one[fmt.Sprint(i)] = i
		other[fmt.Sprint(i)] = i + 1
	}
	if text := oracle.Diff(one, other); !strings.HasSuffix(text, "\n… 162 lines more, of which 161 differ") {
		t.Errorf("the end of a long diff is %q", text[max(0, len(text)-100):])
	}
}
