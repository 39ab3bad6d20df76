package sched

import (
	"reflect"
	"testing"
)

// What one decision draws depends on no other one.
func TestDecisionsAreApart(t *testing.T) {
	draw := func(others int) uint64 {
		s := New(1).Stream("net")
		for i := range others {
			s.On(ChooseLoss, Thing("a > b"), uint64(i)).Uint64()
		}
		return s.On(ChooseLoss, Thing("b > a"), 7).Uint64()
	}
	if a, b := draw(0), draw(5); a != b {
		t.Errorf("%x, and %x after five others", a, b)
	}
	seen := map[uint64]bool{}
	for _, c := range []Choice{ChooseLoss, ChooseLatency} {
		for _, about := range []Thing{"a", "b"} {
			for nth := range uint64(3) {
				seen[New(1).Stream("net").On(c, about, nth).Uint64()] = true
			}
		}
	}
	if len(seen) != 12 {
		t.Errorf("12 decisions drew %d numbers", len(seen))
	}
}

// A plan keeps what it names, and everything else is calm.
func TestPlan(t *testing.T) {
	run := func(p *Plan) (lost []int, made []Decision) {
		w := New(1)
		w.RecordDecisions()
		if p != nil {
			w.Follow(p)
		}
		s := w.Stream("net")
		for i := range 100 {
			if s.On(ChooseLoss, Thing("a > b"), uint64(i)).Chance(0.1) {
				lost = append(lost, i)
			}
			s.On(ChooseLatency, Thing("a > b"), uint64(i)).N(10)
		}
		return lost, w.Decisions()
	}
	lost, made := run(nil)
	if len(lost) < 3 || len(made) != len(lost)+100 {
		t.Fatalf("%d packets were lost, %d decisions made", len(lost), len(made))
	}
	if calm, made := run(&Plan{}); len(calm) != 0 || len(made) != 0 {
		t.Errorf("a calm run lost %v and made %v", calm, made)
	}
	if all, _ := run(&Plan{Kinds: [NumChoices]bool{ChooseLoss: true}}); !reflect.DeepEqual(all, lost) {
		t.Errorf("lost %v, want %v", all, lost)
	}
	one := Decision{Choice: ChooseLoss, Key: Thing("a > b").Key(), Nth: uint64(lost[1])}
	if got, made := run(&Plan{Keep: []Decision{one}}); len(got) != 1 || got[0] != lost[1] || len(made) != 1 || made[0].Nth != one.Nth {
		t.Errorf("lost %v, want only %d; made %v", got, lost[1], made)
	}
}

func TestDecisionsCanBeReadTwice(t *testing.T) {
	w := New(1)
	w.RecordDecisions()
	w.Stream("net").On(ChooseLatency, Thing("a > b"), 0).Uint64()
	w.Stream("net").On(ChooseLoss, Thing("a > b"), 0).Chance(0)
	if first, second := len(w.Decisions()), len(w.Decisions()); first != 1 || second != 1 {
		t.Errorf("got %d decisions, then %d; want 1 both times", first, second)
	}
}
