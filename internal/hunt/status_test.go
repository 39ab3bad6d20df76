package hunt

import (
	"errors"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/report/ci"
)

func TestIncomplete(t *testing.T) {
	with := func(verdicts string) Test { return *tested("TestA", verdicts, 0, "</error> \x1b[2J") }
	clean := with("pp")
	for _, c := range []struct {
		name   string
		budget bool
		tests  []Test
		want   ci.Reason
	}{
		{"some skipped", false, []Test{clean, with("ss")}, ""},
		{"all skipped", false, []Test{with("ss")}, ci.NoTests},
		{"no match", false, nil, ci.NoTests},
		{"zero seeds", true, []Test{clean, {}}, ci.Unfinished},
		{"the user's time is up", true, []Test{{ran: 40, passed: 40}}, ""},
		{"time is up before the requested seeds", false, []Test{{ran: 40, passed: 40}}, ci.Unfinished},
		{"killed", true, []Test{{ran: 40, passed: 40, over: true, lost: "signal: killed"}}, ci.Unfinished},
		{"always fails", false, []Test{with("ff"), clean}, ci.AlwaysFails},
		{"not reproduced", false, []Test{with("pf")}, ci.NotReproduced},
	} {
		t.Run(c.name, func(t *testing.T) {
			rec := record{settings: Settings{Budget: c.budget}}
			for i, test := range c.tests {
				test.pkg, test.name = clean.pkg, "Test"+string(rune('A'+i))
				rec.tests = append(rec.tests, &test)
			}
			r := judge(rec, nil)
			incomplete := c.want != ""
			if incomplete && (r.Status != Incomplete || r.Incomplete[0].Reason != c.want) || !incomplete && r.Status != Clean {
				t.Fatalf("got %s %v, want reason %q", r.Status, r.Incomplete, c.want)
			}
			var b strings.Builder
			if err := errors.Join(r.CI().JUnit(&b), r.CI().SARIF(&b), r.Print(&b)); err != nil {
				t.Fatal(err)
			}
			for _, mark := range []string{`errors="1"`, `<error message="incomplete: `, `"executionSuccessful": false`, "(incomplete)"} {
				if strings.Contains(b.String(), mark) != incomplete {
					t.Errorf("%s in the reports: want %t\n%s", mark, incomplete, &b)
				}
			}
			if strings.Contains(b.String(), "\x1b") {
				t.Errorf("raw escape character in %q", &b)
			}
		})
	}
}

func TestNoticesReachCI(t *testing.T) {
	r := judged(tested("TestA", "pp", 0, ""))
	r.Notices = []string{"notice: not checked"}

	var junit, sarif strings.Builder
	if err := errors.Join(r.CI().JUnit(&junit), r.CI().SARIF(&sarif)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"<system-out>notice: not checked</system-out>", `errors="0"`} {
		if !strings.Contains(junit.String(), want) {
			t.Errorf("JUnit lacks %s:\n%s", want, &junit)
		}
	}
	for _, want := range []string{`"text": "notice: not checked"`, `"executionSuccessful": true`} {
		if !strings.Contains(sarif.String(), want) {
			t.Errorf("SARIF lacks %s:\n%s", want, &sarif)
		}
	}
}
