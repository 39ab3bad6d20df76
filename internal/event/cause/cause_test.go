package cause

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
)

func requiring(t *testing.T, text string) *Requirements {
	t.Helper()
	faults, err := point.ParseNeeds(text)
	if err != nil {
		t.Fatal(err)
	}
	return &Requirements{Faults: faults}
}

func TestFaultsSplitOnlyWhatACheckObserves(t *testing.T) {
	crash, pause := requiring(t, "crash"), requiring(t, "pause")
	unproven := &Requirements{Faults: pause.Faults, Unproven: true}
	for kind, want := range map[event.FailureKind]bool{event.FailedCheck: false, event.TimedOut: false, event.Panic: true, event.Leak: true} {
		s := Symptom{Identity: event.Identity{Kind: kind, Function: "m.f"}}
		a := Cause{Symptom: s, Requires: crash}
		if got := IsOneBug(a, Cause{Symptom: s, Requires: pause}, true); got != want {
			t.Errorf("%s with other faults: got one bug: %t", kind, got)
		}
		if !IsOneBug(a, Cause{Symptom: s, Requires: unproven}, true) {
			t.Errorf("%s: an unproven fault splits its row", kind)
		}
	}
}

func TestSubjectsOfFaults(t *testing.T) {
	for _, c := range []struct {
		a, b                string
		excludes, otherFile bool
	}{
		{"custom quota", "custom quota; pause", false, false},
		{"custom quota", "custom revoked key", true, false},
		{"disk-error at /a.idx", "disk-error at /a.idx", false, false},
		{"disk-error at /a.idx", "disk-error at /b.wal", false, true},
		{"lost-data at /data/o.log", "lost-data at /data", false, false},
		{"pause at a.go:get+*", "pause at a.go:put+*", false, false},
	} {
		a, b := requiring(t, c.a), requiring(t, c.b)
		if a.Excludes(b) != c.excludes || a.DamagesOtherFile(b) != c.otherFile {
			t.Errorf("%+v: got %t and %t", c, a.Excludes(b), a.DamagesOtherFile(b))
		}
	}
}

func TestOneLineDamagesManyFiles(t *testing.T) {
	at := func(line, file string) *Requirements {
		return &Requirements{Faults: point.Needs{{Family: point.LostData, Point: file}}, Line: line}
	}
	pear := at("a.go:7", "/pear")
	if pear.DamagesOtherFile(at("a.go:7", "/plum")) || !pear.DamagesOtherFile(at("a.go:9", "/plum")) {
		t.Error("want another file to count only at another line")
	}
}

func TestFingerprintHasNoValuesOrLines(t *testing.T) {
	of := func(line int, function, text string) string {
		f := event.Failure{Kind: event.FailedCheck, Place: event.Frame{Function: function, File: "x.go", Line: line}, Text: text}
		return Cause{Symptom: Of(&f)}.Fingerprint()
	}
	lost := of(1, "m.check.func1", "order 7 is lost")
	if got := of(9, "m.check.func2", "order 12 is lost"); got != lost {
		t.Errorf("an edit has changed %q to %q", lost, got)
	}
	if lost == of(1, "m.audit", "order 7 is lost") || lost == of(1, "m.check", "order 7 came twice") {
		t.Errorf("another failure has the fingerprint %q too", lost)
	}
}
