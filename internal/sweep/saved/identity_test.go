package saved

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
)

func savedFor(t *testing.T, f *event.Failure) string {
	t.Helper()
	var s Failure
	if err := s.Set(new(trial.Plan), nil, trial.Mode{}, f); err != nil {
		t.Fatal(err)
	}
	return s.text()
}

func TestFileKeepsAnyIdentity(t *testing.T) {
	place := event.Frame{Function: "m.(*Shop).Pay.func1", File: "/src/shop.go", Line: 7}
	for _, text := range []string{"order # 7", `a " # b`, `a \" # b \`, "a\tb\r\nend", "订单7丢失了 \xff", "`", ""} {
		for _, f := range []*event.Failure{
			{Kind: event.FailedCheck, Place: place, Name: text, Text: text, Message: text},
			{Kind: event.FailedCheck, Place: place, Text: text, Message: text},
		} {
			if s := Inline(1, savedFor(t, f)); s.Err != nil || !s.Holds(f) {
				t.Errorf("%+v: got %+v, %v", f, s.Symptom, s.Err)
			}
		}
	}
}

func TestOnlyTheSameStatementReplacesAFile(t *testing.T) {
	panics := func(function string, line int) *event.Failure {
		return &event.Failure{Kind: event.Panic, Place: event.Frame{Function: function, File: "shop.go", Line: line}, Text: "nil map"}
	}
	s := Inline(1, savedFor(t, panics("m.serve.func1", 7)))
	for _, c := range []struct {
		f                *event.Failure
		describes, holds bool
	}{
		{panics("m.serve.func2", 7), true, true},
		{panics("m.serve.func2", 20), true, false},
		{panics("m.load", 7), false, false},
	} {
		if s.Describes(c.f) != c.describes || s.Holds(c.f) != c.holds {
			t.Errorf("%+v: got describes %t, holds %t", c.f.Place, s.Describes(c.f), s.Holds(c.f))
		}
	}
}

func TestDamagedIdentityIsAnError(t *testing.T) {
	err := Inline(1, "dst saved failure 15\nfailure panic \"m.f\nend\n").Err
	if err == nil || !strings.Contains(err.Error(), "line 2: expected the identity") {
		t.Errorf("got %v", err)
	}
}
