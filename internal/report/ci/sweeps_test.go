package ci

import (
	"errors"
	"strings"
	"testing"
)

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
		r := Sweeps(strings.NewReader(c.stream), "/", c.status)
		if got := append(r.Incomplete, Omission{})[0].Reason; got != c.want {
			t.Errorf("%s: got %v, want reason %q", c.name, r.Incomplete, c.want)
		}
	}
}
