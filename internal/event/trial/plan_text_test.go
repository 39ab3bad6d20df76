package trial

import (
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dstkit/dst/internal/tests/seeded"
	"github.com/dstkit/dst/sched"
)

func init() { seeded.Rapid() }

func TestPlanKeepsItsCommentsWhenWrittenAgain(t *testing.T) {
	const line = "keep operation 0x5 3 0x0 0 # client 4's put 3"
	var p Plan
	if err := p.UnmarshalText([]byte(line + ", at 2s\n")); err != nil {
		t.Fatal(err)
	}
	if got, err := p.MarshalText(); err != nil || string(got) != line+"\n" {
		t.Errorf("got %q, %v", got, err)
	}
}

// Release 6924ad32 wrote the line, and kept the time as the number of a decision.
func TestPlanHoldsTheEndOfItsLoad(t *testing.T) {
	const line = "keep other 0xb279863209d6cdcd 2501 0x0 0 # the millisecond at which the faults and the load end"
	var p Plan
	if err := p.UnmarshalText([]byte(line + ": 2501, at 2.5s\n")); err != nil {
		t.Fatal(err)
	}
	if end := p.LoadEnd; end != 2501*time.Millisecond || len(p.Keep) > 0 {
		t.Errorf("got the end %v and the decisions %v, want only the end 2.501s", end, p.Keep)
	}
	if got, err := p.MarshalText(); err != nil || string(got) != line+"\n" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestPlanText(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var p, got Plan
		p.Salt = rapid.Uint64().Draw(t, "salt")
		p.ByMark = rapid.Bool().Draw(t, "by mark")
		for c := range sched.NumChoices {
			p.KeepAll(c, rapid.Bool().Draw(t, "all"))
		}
		for range rapid.IntRange(0, 5).Draw(t, "kept") {
			p.Keep = append(p.Keep, sched.Decision{Choice: sched.Choice(rapid.IntRange(0, int(sched.NumChoices)-1).Draw(t, "kind")),
				Key: rapid.Uint64().Draw(t, "key"), Nth: rapid.Uint64().Draw(t, "nth"), Mark: rapid.Uint64().Draw(t, "mark"), Again: rapid.Uint64().Draw(t, "again"), About: rapid.StringMatching(`[a-z][a-z >]*`).Draw(t, "about")})
			if d := &p.Keep[len(p.Keep)-1]; d.Choice == sched.ChooseStall {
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
	var want Plan
	want.Deviations = []sched.Deviation{{At: sched.Position{Goroutine: 1 << 63, Op: 2, Wake: 3}, Until: sched.Position{Goroutine: 4, Op: 5, Wake: 6}}, {At: sched.Position{Goroutine: 7, Op: 8, Wake: 0}, Case: -2}}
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
