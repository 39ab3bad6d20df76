package oracle

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"pgregory.net/rapid"
)

// A replay is a state for porcupine: the operations so far, and the contents that they leave.
type replay struct {
	order    []*op
	contents string
}

// contents describes an object by what it returns, and may use it up.
func contents(thing object, order []*op) string {
	all := map[string]bool{}
	for i, o := range order {
		probe, name := op{kind: readAll}, ""
		switch o.kind {
		case read, write, swap:
			probe, name = op{kind: read, key: o.key}, fmt.Sprint(o.key)
		case add, take:
			name = fmt.Sprint(i) // a queue gives up an element each time
		case acquire, release:
			return fmt.Sprint(order)
		}
		result, _ := thing(&probe)
		all[fmt.Sprintln(name, result)] = true
	}
	return fmt.Sprint(slices.Sorted(maps.Keys(all)))
}

// linearizable judges a history with porcupine and the real object, which share no code with Check.
func linearizable(ops []op, fresh func() object) (ok, decided bool) {
	var history []porcupine.Operation
	for i := range ops {
		history = append(history, porcupine.Operation{Input: &ops[i], Call: ops[i].call, Return: ops[i].ret})
	}
	steps := 2000
	ok = porcupine.CheckOperations(porcupine.Model{
		Init:  func() any { return replay{} },
		Equal: func(a, b any) bool { return a.(replay).contents == b.(replay).contents },
		Step: func(state, input, _ any) (bool, any) {
			if steps--; steps < 0 {
				return false, state
			}
			thing, order, o := fresh(), state.(replay).order, input.(*op)
			for _, earlier := range order {
				thing(earlier)
			}
			want := o.value
			if o.kind == swap {
				want = !o.refused
			}
			if got, ok := thing(o); !ok || o.outcome == done && got != nil && !reflect.DeepEqual(got, want) {
				return o.outcome == unknown, state
			}
			order = append(slices.Clip(order), o)
			return true, replay{order, contents(thing, order)}
		},
	}, history)
	return ok, ok || steps >= 0
}

// Check agrees with porcupine on histories that are too long to try all orders.
func TestAgainstPorcupine(t *testing.T) {
	for _, u := range usages {
		t.Run(u.name, func(t *testing.T) {
			histories := rapid.Custom(func(t *rapid.T) []op {
				ops := u.play(t, rapid.IntRange(10, 30).Draw(t, "n"))
				if o := &ops[rapid.IntRange(0, len(ops)-1).Draw(t, "wrong")]; o.outcome == done {
					u.wrong(t, o)
				}
				return told(ops)
			})
			seeds, count := 500, map[bool]int{}
			if testing.Short() {
				seeds = 30
			}
			for seed := range seeds {
				ops := histories.Example(seed)
				want, decided := linearizable(ops, u.fresh)
				if !decided {
					continue
				}
				count[want]++
				if err := (&recorder{ops: ops, clock: 1}).check(u.ask); !verdictIs(err, !want) {
					t.Fatalf("seed %d: linearizable is %t, but Check returns %v", seed, want, err)
				}
			}
			if count[true] == 0 || count[false] == 0 {
				t.Errorf("%d right and %d wrong histories test too little", count[true], count[false])
			}
		})
	}
}

// verdictIs reports whether err is a violation for a wrong history, and nil for a right one.
func verdictIs(err error, wrong bool) bool {
	return wrong && errors.As(err, new(*Violation)) || !wrong && err == nil
}
