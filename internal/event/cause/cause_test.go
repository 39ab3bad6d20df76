package cause

import (
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
)

func TestCompareInSweep(t *testing.T) {
	crash := point.Needs{{Family: point.Crashes}}
	pause := point.Needs{{Family: point.Pauses}}
	panics := func(wording string, r *Requirements) Cause {
		return Cause{Symptom: Symptom{Key: event.Key{Kind: event.Panic}, Wording: wording}, Requires: r}
	}
	located := panics("ann is absent", &Requirements{Faults: crash, Line: "log.go:7", Error: "the session has no leader"})
	for name, c := range map[string]struct {
		other Cause
		want  Match
	}{
		"no diagnosis":      {panics("ann is absent", nil), Same},
		"another word":      {panics("bob is absent", nil), Unknown},
		"another message":   {panics("the index went back", nil), Different},
		"no error":          {panics("ann is absent", &Requirements{Faults: crash}), Same},
		"another error":     {panics("ann is absent", &Requirements{Faults: crash, Error: "cannot open an empty index"}), Different},
		"another fault":     {panics("ann is absent", &Requirements{Faults: pause}), Different},
		"an unproven fault": {panics("ann is absent", &Requirements{Faults: pause, Unproven: true}), Unknown},
	} {
		if got := Compare(located, c.other, Sweep); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestCompareSubjectsOfFaults(t *testing.T) {
	requiring := func(text string) Cause {
		faults, err := point.ParseNeeds(text)
		if err != nil {
			t.Fatal(err)
		}
		return Cause{Requires: &Requirements{Faults: faults}}
	}
	for _, c := range []struct {
		a, b         string
		sweep, night Match
	}{
		{"custom quota", "custom quota; pause", Same, Same},
		{"custom quota", "custom revoked key", Different, Different},
		{"disk-error at /a.idx", "disk-error at /a.idx", Same, Same},
		{"disk-error at /a.idx", "disk-error at /b.wal", Same, Unknown},
		{"lost-data at /data/o.log", "lost-data at /data", Same, Same},
		{"pause at a.go:get+*", "pause at a.go:put+*", Same, Same},
	} {
		a, b := requiring(c.a), requiring(c.b)
		if Compare(a, b, Sweep) != c.sweep || Compare(a, b, Night) != c.night {
			t.Errorf("%+v: got %d and %d", c, Compare(a, b, Sweep), Compare(a, b, Night))
		}
	}
}

func TestOneLineDamagesManyFiles(t *testing.T) {
	at := func(line, file string) Cause {
		faults := point.Needs{{Family: point.LostData, Point: file}}
		return Cause{Requires: &Requirements{Faults: faults, Line: line}}
	}
	if got := Compare(at("a.go:7", "/pear"), at("a.go:7", "/plum"), Night); got != Same {
		t.Errorf("one line: got %d", got)
	}
	if got := Compare(at("a.go:7", "/pear"), at("a.go:9", "/plum"), Night); got != Unknown {
		t.Errorf("two lines: got %d", got)
	}
}

func TestAnotherExitStatusIsNew(t *testing.T) {
	outage := func(status int) Cause {
		f := event.Failure{Kind: event.FailedCheck, Message: "get: connection refused", ExitStatus: status}
		return Cause{Symptom: Of(&f)}
	}
	if got := Compare(outage(3), outage(3), Night); got != Same {
		t.Errorf("the same status: got %d", got)
	}
	if got := Compare(outage(4), outage(3), Night); got == Same {
		t.Error("another status has the same cause")
	}
}

func TestCompareNights(t *testing.T) {
	absent := []string{"ann is absent", "bob is absent", "eve is absent"}
	logs := []string{"it fails\nthe leader changed", "it fails\ncompaction is done", "it fails\nno peer responds at all"}
	for name, c := range map[string]struct {
		earlier []string
		seeds   uint64
		now     string
		want    Match
	}{
		"a word of all seeds":           {absent[:1], 10, "joe is absent", Unknown},
		"a word of the only seed":       {absent[:1], 1, "joe is absent", Unknown},
		"a word that has varied":        {absent, 4, "joe is absent", Same},
		"few words in many seeds":       {absent, 100, "joe is absent", Unknown},
		"another word than that":        {absent, 4, "joe is garbled", Unknown},
		"a new pair of known words":     {[]string{"ann paid bob", "bob paid bob", "bob paid ann"}, 100, "ann paid ann", Same},
		"another node":                  {[]string{"node a is behind"}, 100, "node b is behind", Same},
		"one more value":                {[]string{"_ is absent"}, 100, "_ is absent _", Same},
		"another message":               {absent, 4, "the index went back", Different},
		"a further error":               {absent[:1], 10, "ann is absent\nthe index went back", Unknown},
		"a further error in one word":   {absent[:1], 10, "ann is absent\njoe is absent", Unknown},
		"a plural":                      {[]string{"_ error occurred"}, 10, "_ errors occurred", Same},
		"one error less":                {[]string{"ann is absent\nthe index went back"}, 10, "ann is absent", Same},
		"further lines that vary":       {logs, 3, "it fails\nshutting down", Same},
		"three further lines that stay": {[]string{"it fails\nthe leader changed\ncompaction is done\nno peer responds at all"}, 1, "it fails\nshutting down", Unknown},
	} {
		seen := Seen{Seeds: c.seeds}
		for _, wording := range c.earlier {
			seen.Symptoms = append(seen.Symptoms, Symptom{Wording: wording})
		}
		now := Cause{Symptom: Symptom{Wording: c.now}}
		if got := Compare(now, Cause{Symptom: seen.Symptoms[0], Seen: seen}, Night); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
