package sched

import (
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dstkit/dst/internal/tests/seeded"
)

func init() { seeded.Rapid() }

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
	if all, _ := run(&Plan{Kinds: [choices]bool{ChooseLoss: true}}); !reflect.DeepEqual(all, lost) {
		t.Errorf("lost %v, want %v", all, lost)
	}
	one := Decision{Choice: ChooseLoss, Key: Thing("a > b").Key(), Nth: uint64(lost[1])}
	if got, made := run(&Plan{Keep: []Decision{one}}); len(got) != 1 || got[0] != lost[1] || len(made) != 1 || made[0].Nth != one.Nth {
		t.Errorf("lost %v, want only %d; made %v", got, lost[1], made)
	}
}

func TestPlanText(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var p, got Plan
		p.Salt = rapid.Uint64().Draw(t, "salt")
		p.ByMark = rapid.Bool().Draw(t, "by mark")
		for c := range choices {
			p.KeepAll(c, rapid.Bool().Draw(t, "all"))
		}
		for range rapid.IntRange(0, 5).Draw(t, "kept") {
			p.Keep = append(p.Keep, Decision{Choice: Choice(rapid.IntRange(0, int(choices)-1).Draw(t, "kind")),
				Key: rapid.Uint64().Draw(t, "key"), Nth: rapid.Uint64().Draw(t, "nth"), Mark: rapid.Uint64().Draw(t, "mark"), Again: rapid.Uint64().Draw(t, "again"), About: rapid.StringMatching(`[a-z >]*`).Draw(t, "about")})
			if d := &p.Keep[len(p.Keep)-1]; d.Choice == ChooseStall {
				d.Mark, d.Again, d.Delay = 0, 0, time.Duration(rapid.Int64Range(1, int64(time.Hour)).Draw(t, "delay"))
			}
		}
		for range rapid.IntRange(0, 3).Draw(t, "calm") {
			p.Calm = append(p.Calm, [2]uint64{rapid.Uint64().Draw(t, "from"), rapid.Uint64().Draw(t, "to")})
		}
		text, err := p.MarshalText()
		if err == nil {
			err = got.UnmarshalText(text)
		}
		if err != nil {
			t.Fatal(err)
		}
		for i := range got.Keep {
			if got.Keep[i].About == "" {
				t.Errorf("nothing says what is kept: %s", text)
			}
			got.Keep[i].About, p.Keep[i].About = "", ""
		}
		if !reflect.DeepEqual(got, p) {
			t.Errorf("got %+v, want %+v, from\n%s", got, p, text)
		}
	})
	for _, text := range []string{"keep", "keep loss 1", "keep loss x 2 0 0", "keep gravity 1 2 0 0", "all", "calm 1", "calm 1 z", "steps 1 2"} {
		if err := new(Plan).UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q: no error", text)
		}
	}
}

func TestDeviationText(t *testing.T) {
	want := Plan{Deviations: []Deviation{{At: Position{1 << 63, 2, 3}, Until: Position{4, 5, 6}}, {At: Position{7, 8, 0}, Case: -2}}}
	text, err := want.MarshalText()
	if err != nil {
		t.Fatal(err)
	}
	var got Plan
	if err := got.UnmarshalText(text); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %v, %v", text, got, err)
	}
	for _, bad := range []string{"deviate", "deviate 1 -2 3 until 0 0 0 case 0", "deviate 1 2 3 until 0 0 0 case 0 1"} {
		if got.UnmarshalText([]byte(bad)) == nil {
			t.Errorf("%q was accepted", bad)
		}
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
