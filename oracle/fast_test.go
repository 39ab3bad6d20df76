package oracle

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// The ways that need distinct values come to the same verdict as the search, in histories that
// are too long to try all orders.
func TestZones(t *testing.T) { fast(t, "register, distinct values", judgeRegister, searchRegister) }
func TestStays(t *testing.T) { fast(t, "queue, distinct values", judgeQueue, searchQueue) }
func TestRanks(t *testing.T) { fast(t, "log, distinct values", judgeLog, searchLog) }

func fast(t *testing.T, name string, quick judge, slow func([]op, *budget) verdict) {
	u := usages[slices.IndexFunc(usages, func(u usage) bool { return u.name == name })]
	count := map[verdict]int{}
	rapid.Check(t, func(t *rapid.T) {
		ops := u.play(t, rapid.IntRange(5, 40).Draw(t, "n"))
		for range rapid.IntRange(0, 2).Draw(t, "wrong ones") {
			if o := &ops[rapid.IntRange(0, len(ops)-1).Draw(t, "wrong")]; o.outcome == done && o.kind != write {
				u.wrong(t, o)
			}
		}
		ops = slices.DeleteFunc(ops, func(o op) bool {
			return o.outcome == failed || o.outcome == unknown && (o.kind.reads() || o.kind == take)
		})
		for i := range ops {
			switch value := ops[i].value.(type) {
			case int:
				ops[i].n = value
			case []int:
				ops[i].items = value
			}
		}
		effort := budget{steps: searchEffort}
		want := slow(ops, &effort)
		effort.steps = 0 // the quick way needs none
		if got, _ := quick(ops, &effort); got != want && want != undecided {
			t.Fatalf("the quick way says %d, the search %d, of\n%+v", got, want, ops)
		}
		count[want]++
	})
	if count[right] == 0 || count[wrong] == 0 {
		t.Errorf("%d right and %d wrong histories test too little", count[right], count[wrong])
	}
}

// How long it takes to judge what ten clients did, by the number of operations.
func BenchmarkCheck(b *testing.B) {
	for _, n := range []int{100, 1000, 10000, 100000} {
		for _, distinct := range []bool{true, false} {
			name := fmt.Sprintf("n=%d/distinct=%t", n, distinct)
			b.Run(name, func(b *testing.B) {
				ops := make([]op, 0, n)
				holds := 0
				for i := range n { // each operation takes place when it is called, and ends ten calls later
					o := op{id: i, kind: kind(i % 2 * int(write)), value: holds, outcome: done, call: int64(20*i + 1), ret: int64(20*i + 200)}
					if o.kind == write {
						holds = i
						if !distinct {
							holds = i % 7
						}
						o.value = holds
					}
					ops = append(ops, o)
				}
				for b.Loop() {
					if err := (&recorder{ops: ops, clock: 1}).check(NewMap[int, int]().ask); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
