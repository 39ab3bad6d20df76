package ci

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/report/merge"
)

// ofTest returns the run of a dst test that has written some entries, which need no line breaks.
func ofTest(t *testing.T, entries string, status error) *Run {
	t.Helper()
	path := filepath.Join(t.TempDir(), "results")
	if err := os.WriteFile(path, []byte(strings.ReplaceAll(entries, `}{"version"`, "}\n{\"version\"")), 0o600); err != nil {
		t.Fatal(err)
	}
	results, err := merge.Read([]string{path})
	if err != nil {
		t.Fatal(err)
	}
	return OfTest(results.OfCommand(), "/", status)
}

func TestSweepsIncomplete(t *testing.T) {
	const (
		prefix = `{"version":1,"package":"p","test":"TestA",`
		passed = prefix + `"ended":{"verdict":"passed"}}`
		done   = prefix + `"sweep":{}}`
	)
	failed := errors.New("exit status 1")
	for _, c := range []struct {
		name, stream string
		status       error
		want         Reason
	}{
		{"complete", passed + done, nil, ""},
		{"no sweep", "", nil, NoTests},
		{"another test failed", passed + done, failed, ToolError},
		{"killed", passed, failed, Unfinished},
		{"stopped early", passed + prefix + `"sweep":{"incomplete":"timeout"}}`, failed, Unfinished},
		{"cut off", passed + done + prefix, nil, ToolError},
	} {
		r := ofTest(t, c.stream, c.status)
		if got := append(r.Incomplete, Omission{})[0].Reason; got != c.want {
			t.Errorf("%s: got %v, want reason %q", c.name, r.Incomplete, c.want)
		}
	}
}

func TestJUnitPassesOnlyWhatPassed(t *testing.T) {
	const prefix = `{"version":1,"package":"p","test":"TestA",`
	for _, c := range []struct{ ended, sweep, want string }{
		{`"verdict":"passed"`, "", `skipped="0" errors="0"`},
		{`"verdict":"known"`, "", `skipped="1" errors="0"`},
		{`"verdict":"passed","saved":true,"replay":"applied"`, "", `skipped="0" errors="0"`},
		{`"verdict":"passed","saved":true,"replay":"lost"`, "", `skipped="1" errors="0"`},
		{`"verdict":"crashed","failures":[{"message":"killed"}]`, "", `failures="1" skipped="0"`},
		{`"verdict":"passed"`, `"notices":[{"id":"shard","message":"half","action":"show"}]`, `p TestA: half [shard]`},
		{`"verdict":"passed"`, `"notices":[{"id":"shard","message":"half","action":"fail"}]`, `message="incomplete: half [shard]"`},
		{`"verdict":"passed"`, `"otherFailure":true`, `skipped="0" errors="1"`},
	} {
		stream := prefix + `"ended":{` + c.ended + `}}` + prefix + `"sweep":{` + c.sweep + `}}`
		var got strings.Builder
		if err := ofTest(t, stream, nil).JUnit(&got); err != nil || !strings.Contains(got.String(), c.want) {
			t.Errorf("%s: got %s, %v; want %s", stream, &got, err, c.want)
		}
	}
}
