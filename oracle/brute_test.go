package oracle

import (
	"cmp"
	"errors"
	"iter"
	"maps"
	"math"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/dstkit/dst/internal/tests/seeded"
)

func init() { seeded.Rapid() }

// An object is the real thing: it carries out one operation after another, and says what
// comes back, and whether the operation was possible.
type object func(o *op) (answer any, ok bool)

// possible looks for an order that explains a history by trying all of them.
func possible(ops []op, fresh func() object) bool {
	var order []*op
	used := make([]bool, len(ops))
	var try func() bool
	try = func() bool {
		thing := fresh()
		for _, o := range order {
			told := o.value
			if o.kind == swap {
				told = !o.refused
			}
			if answer, ok := thing(o); !ok || o.outcome == done && answer != nil && !reflect.DeepEqual(answer, told) {
				return false
			}
		}
		first, left := int64(math.MaxInt64), false // to return, of those that did not take place yet
		for i, o := range ops {
			if !used[i] {
				first = min(first, o.ret)
				left = left || o.outcome == done
			}
		}
		if !left { // and those of unknown outcome need not take place
			return true
		}
		for i := range ops {
			if !used[i] && ops[i].call < first {
				used[i], order = true, append(order, &ops[i])
				found := try()
				used[i], order = false, order[:len(order)-1]
				if found {
					return true
				}
			}
		}
		return false
	}
	return try()
}

// A usage is how a model is used in random histories.
type usage struct {
	name  string
	fresh func() object
	draw  func(t *rapid.T, n int) op // the n-th operation that a client asks for
	wrong func(t *rapid.T, o *op)    // makes the answer another one
	ask   func(ops []op) iter.Seq[question]
}

var small = rapid.IntRange(0, 2)

var usages = []usage{
	{
		"register, distinct values", registerObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{read, write}).Draw(t, "kind"), key: 0, value: n + 1}
		},
		func(t *rapid.T, o *op) { o.value = rapid.IntRange(0, 7).Draw(t, "value") },
		NewMap[int, int]().ask,
	},
	{
		"map", registerObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{read, write}).Draw(t, "kind"), key: small.Draw(t, "key") / 2, value: small.Draw(t, "value")}
		},
		func(t *rapid.T, o *op) { o.value = rapid.IntRange(0, 3).Draw(t, "value") },
		NewMap[int, int]().ask,
	},
	{
		"map with conditions", registerObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{read, write, swap, swap}).Draw(t, "kind"), key: 0, value: small.Draw(t, "value"), expects: small.Draw(t, "expects")}
		},
		func(t *rapid.T, o *op) {
			if o.kind == swap {
				o.refused = !o.refused
			} else {
				o.value = rapid.IntRange(0, 3).Draw(t, "value")
			}
		},
		NewMap[int, int]().ask,
	},
	{
		"set", setObject,
		func(t *rapid.T, n int) op {
			k := rapid.SampledFrom([]kind{read, readAll, write, write}).Draw(t, "kind")
			if k == readAll {
				return op{kind: k}
			}
			return op{kind: k, key: small.Draw(t, "key"), value: rapid.Bool().Draw(t, "value")}
		},
		func(t *rapid.T, o *op) {
			if has, ok := o.value.(bool); ok {
				o.value = !has
			} else {
				o.value = append([]int{}, slices.Compact(slices.Sorted(slices.Values(rapid.SliceOfN(small, 0, 3).Draw(t, "value"))))...)
			}
		},
		NewSet[int]().ask,
	},
	{
		"queue, distinct values", queueObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{add, take}).Draw(t, "kind"), value: n + 1}
		},
		wrongTake,
		NewQueue[int]().ask,
	},
	{
		"queue", queueObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{add, take}).Draw(t, "kind"), value: small.Draw(t, "value")}
		},
		wrongTake,
		NewQueue[int]().ask,
	},
	{
		"log, distinct values", logObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{add, readAll}).Draw(t, "kind"), value: n + 1}
		},
		wrongLog,
		NewLog[int]().ask,
	},
	{
		"log", logObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{add, readAll}).Draw(t, "kind"), value: small.Draw(t, "value")}
		},
		wrongLog,
		NewLog[int]().ask,
	},
	{
		"lock", lockObject,
		func(t *rapid.T, n int) op {
			return op{kind: rapid.SampledFrom([]kind{acquire, release}).Draw(t, "kind")}
		},
		func(t *rapid.T, o *op) { o.kind = acquire },
		NewLock().ask,
	},
	{
		"bank", bankObject,
		func(t *rapid.T, n int) op {
			if rapid.Bool().Draw(t, "read") {
				return op{kind: readAll}
			}
			return op{kind: transfer, value: order{small.Draw(t, "from"), small.Draw(t, "to"), rapid.IntRange(1, 4).Draw(t, "amount")}}
		},
		func(t *rapid.T, o *op) {
			if all, ok := o.value.(map[string]int); ok {
				all[rapid.SampledFrom(accounts).Draw(t, "account")]++
				all[rapid.SampledFrom(accounts).Draw(t, "account")]--
			}
		},
		NewBank(bankHolds()).ask,
	},
}

func wrongTake(t *rapid.T, o *op) {
	if o.kind != take {
		return
	}
	if o.value = any(empty{}); rapid.Bool().Draw(t, "taken") {
		o.value = rapid.IntRange(0, 7).Draw(t, "value")
	}
}

func wrongLog(t *rapid.T, o *op) {
	if all, ok := o.value.([]int); ok && len(all) > 0 {
		i := rapid.IntRange(0, len(all)-1).Draw(t, "at")
		all = append(all[i:len(all):len(all)], all[:i]...)
		o.value = all[:rapid.IntRange(0, len(all)).Draw(t, "length")]
	}
}

func registerObject() object {
	holds := map[any]any{}
	return func(o *op) (any, bool) {
		if o.kind == read {
			return cmp.Or(holds[o.key], any(0)), true
		}
		if o.kind == swap && holds[o.key] != o.expects && (holds[o.key] != nil || o.expects != 0) {
			return false, true
		}
		holds[o.key] = o.value
		if o.kind == swap {
			return true, true
		}
		return nil, true
	}
}

func setObject() object {
	holds := map[int]bool{}
	return func(o *op) (any, bool) {
		switch o.kind {
		case readAll:
			return append([]int{}, slices.Sorted(maps.Keys(holds))...), true
		case read:
			return holds[o.key.(int)], true
		}
		if delete(holds, o.key.(int)); o.value.(bool) {
			holds[o.key.(int)] = true
		}
		return nil, true
	}
}

func queueObject() object {
	var holds []any
	return func(o *op) (any, bool) {
		if o.kind == add {
			holds = append(holds, o.value)
			return nil, true
		}
		if len(holds) == 0 {
			return empty{}, true
		}
		first := holds[0]
		holds = holds[1:]
		return first, true
	}
}

func logObject() object {
	holds := []int{}
	return func(o *op) (any, bool) {
		if o.kind == readAll {
			return slices.Clone(holds), true
		}
		holds = append(holds, o.value.(int))
		return nil, true
	}
}

func lockObject() object {
	holder := ""
	return func(o *op) (any, bool) {
		if o.kind == acquire {
			was := holder
			holder = o.client
			return nil, was == ""
		}
		if holder == o.client {
			holder = ""
		}
		return nil, true
	}
}

var accounts = []string{"a", "b", "c"}

func bankHolds() map[string]int { return map[string]int{"a": 5, "b": 3, "c": 0} }

func bankObject() object {
	holds := bankHolds()
	return func(o *op) (any, bool) {
		if o.kind == readAll {
			return maps.Clone(holds), true
		}
		t := o.value.(order)
		holds[accounts[t.from]] -= t.amount
		left := holds[accounts[t.from]]
		holds[accounts[t.to]] += t.amount
		return nil, left >= 0
	}
}

// play lets clients use a real object at the same time, for n operations, of which some time
// out.
func (u *usage) play(t *rapid.T, n int) []op {
	type client struct {
		o        *op
		ran, not bool
	}
	var ops []*op
	clients := make([]client, 3)
	thing, clock := u.fresh(), int64(0)
	for busy := 0; len(ops) < n || busy > 0; {
		i := rapid.IntRange(0, len(clients)-1).Draw(t, "client")
		c := &clients[i]
		switch {
		case c.o == nil && len(ops) < n:
			o := u.draw(t, len(ops))
			clock++
			o.id, o.client, o.call, o.ret = len(ops), string(rune('a'+i)), clock, never
			ops = append(ops, &o)
			*c = client{o: &o}
			busy++
		case c.o == nil:
		case !c.ran:
			answer, ok := thing(c.o)
			if !ok { // have it refused, as if it had not been
				c.not = true
				thing = u.fresh()
				for _, o := range ran(ops) {
					thing(o)
				}
			} else if c.o.items = []int{int(clock)}; c.o.kind == swap { // when it ran
				c.o.refused = !answer.(bool)
			} else if answer != nil {
				c.o.value = answer
			}
			clock++
			c.ran = true
		default:
			clock++
			switch {
			case c.not:
				c.o.outcome = failed
			case rapid.IntRange(0, 6).Draw(t, "times out") > 0:
				c.o.outcome, c.o.ret = done, clock
			case c.o.kind == take:
				c.o.value = nil
			default:
				c.o.refused = false // who knows
			}
			c.o = nil
			busy--
		}
	}
	var list []op
	for _, o := range ops {
		o.items = nil
		list = append(list, *o)
	}
	return list
}

// ran returns the operations that took place, in that order.
func ran(ops []*op) []*op {
	list := slices.DeleteFunc(slices.Clone(ops), func(o *op) bool { return o.items == nil })
	slices.SortFunc(list, func(a, b *op) int { return a.items[0] - b.items[0] })
	return list
}

// Each model accepts what a real object did, and tells histories that were changed as one
// does who tries all orders. What is left of a wrong one is wrong by itself.
func TestModels(t *testing.T) {
	for _, u := range usages {
		t.Run(u.name, func(t *testing.T) {
			rights, wrongs := 0, 0
			rapid.Check(t, func(t *rapid.T) {
				ops := u.play(t, rapid.IntRange(3, 7).Draw(t, "n"))
				if err := (&recorder{ops: ops, clock: 1}).check(u.ask); err != nil {
					t.Fatalf("a real object did this: %v", err)
				}
				for range 1 + rapid.IntRange(0, 1).Draw(t, "more") {
					if o := &ops[rapid.IntRange(0, len(ops)-1).Draw(t, "wrong")]; o.outcome == done {
						u.wrong(t, o)
					}
				}
				told := told(slices.Clone(ops))
				err := (&recorder{ops: ops, clock: 1}).check(u.ask)
				if want := possible(told, u.fresh); want != (err == nil) {
					t.Fatalf("possible: %t, but the check says %v, of\n%+v", want, err, ops)
				} else if want {
					rights++
					return
				}
				wrongs++
				var v *Violation
				if !errors.As(err, &v) {
					t.Fatal(err)
				}
				if len(v.core) == 0 || len(v.core) > len(told) {
					t.Fatalf("%d operations are left of %d", len(v.core), len(told))
				}
			})
			if !testing.Short() && (rights == 0 || wrongs == 0) { // then rapid makes five times as many
				t.Errorf("%d right and %d wrong histories test too little", rights, wrongs)
			}
		})
	}
}

// To leave out operations never makes wrong what was right, however often that is done.
func TestWithout(t *testing.T) {
	for _, u := range usages {
		t.Run(u.name, func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				ops := u.play(t, rapid.IntRange(3, 20).Draw(t, "n"))
				for q := range u.ask(told(slices.Clone(ops))) {
					for rest := q.ops; len(rest) > 0; {
						chance, some := rapid.IntRange(1, 9).Draw(t, "chance"), map[int]bool{}
						for _, o := range rest {
							some[o.id] = rapid.IntRange(0, 9).Draw(t, "gone") < chance
						}
						left := q.without(rest, func(o *op) bool { return some[o.id] })
						if len(left) == 0 {
							break
						}
						effort := budget{steps: searchEffort}
						if v, _ := q.judge(left, &effort); v == wrong {
							t.Fatalf("this is right:\n%+v\nand this, which is left of it, is not:\n%+v", rest, left)
						}
						if len(left) == len(rest) {
							break
						}
						rest = left
					}
				}
			})
		})
	}
}

// Of what a violation names, nothing can be left out.
func TestViolationIsSmall(t *testing.T) {
	for _, u := range usages {
		t.Run(u.name, func(t *testing.T) {
			wrongs := 0
			rapid.Check(t, func(t *rapid.T) {
				ops := u.play(t, rapid.IntRange(5, 20).Draw(t, "n"))
				for range 2 {
					if o := &ops[rapid.IntRange(0, len(ops)-1).Draw(t, "wrong")]; o.outcome == done {
						u.wrong(t, o)
					}
				}
				for q := range u.ask(told(ops)) {
					q.say = nil
					v, ok := q.answer().(*Violation)
					if !ok {
						continue
					}
					wrongs++
					for _, one := range v.core {
						rest := q.without(v.core, func(o *op) bool { return o.id == one.id })
						effort := budget{steps: searchEffort}
						if len(rest) == 0 || len(rest) == len(v.core) {
							continue
						}
						if verdict, _ := q.judge(rest, &effort); verdict == wrong {
							t.Fatalf("without operation %d this is still wrong:\n%v", one.id, v)
						}
					}
				}
			})
			if wrongs == 0 {
				t.Error("nothing was wrong: the test tests nothing")
			}
		})
	}
}
