package hunt

import (
	"errors"
	"strings"
	"testing"
)

func TestIncomplete(t *testing.T) {
	p := flaky("", "").pkg
	clean := Test{passed: 100, over: true}
	failed := []*seed{{number: 1, failure: "</error> \x1b[2J"}}
	for _, c := range []struct {
		name   string
		budget bool
		tests  []Test
		want   Reason
	}{
		{"some skipped", false, []Test{clean, {skipped: 100, over: true}}, ""},
		{"all skipped", false, []Test{{skipped: 100, over: true}}, noTests},
		{"no match", false, nil, noTests},
		{"zero seeds", true, []Test{clean, {}}, unfinished},
		{"the user's time is up", true, []Test{{passed: 40}}, ""},
		{"the default time is up", false, []Test{{passed: 40}}, unfinished},
		{"killed", true, []Test{{passed: 40, over: true, lost: "signal: killed"}}, unfinished},
		{"always fails", false, []Test{clean, {failed: failed, over: true}}, alwaysFails},
		{"not reproduced", false, []Test{{passed: 99, failed: failed, over: true}}, notReproduced},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := &Result{settings: Settings{Budget: c.budget}}
			for i, test := range c.tests {
				test.pkg, test.name = p, "Test"+string(rune('A'+i))
				r.tests = append(r.tests, &test)
			}
			r.judge()
			r.conclude()
			incomplete := c.want != ""
			if incomplete && (r.Status != Incomplete || r.Incomplete[0].Reason != c.want) || !incomplete && r.Status != Clean {
				t.Fatalf("got %s %v, want reason %q", r.Status, r.Incomplete, c.want)
			}
			var b strings.Builder
			if err := errors.Join(r.JUnit(&b), r.SARIF(&b), r.Print(&b)); err != nil {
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
