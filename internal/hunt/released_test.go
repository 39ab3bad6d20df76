package hunt

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/dstkit/dst/internal/requests"
	"github.com/dstkit/dst/internal/requests/httpfile"
	verdicts "github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A shopFinding is a finding of a hunt of requests in testdata/baseline/shop.
type shopFinding struct {
	request   string
	kind      verdicts.Kind
	statement string
}

// result returns a hunt with only this finding, before any baseline applies.
func (f shopFinding) result() *Result {
	outcome := &wire.Outcome{Replies: make([]wire.Reply, 1)}
	s := &requests.Sighting{Outcome: outcome, Culprit: wire.Step{Label: f.statement}}
	s.Trial = requests.Trial{State: 1, Action: wire.Error, Request: 1, Statement: 1}
	s.Kind = f.kind
	h := &requests.Hunt{Requests: []*requests.Request{{Request: new(httpfile.Request), Title: f.request}}}
	shop := &pkg{ImportPath: "example.com/m/shop", Module: &struct{ Dir string }{"testdata/baseline"}}
	r := &Result{record: record{requests: &requestRecord{Hunt: h, pkg: shop}}}
	r.Requests = append(r.Requests, r.requestFinding(requests.Finding{s}))
	return r
}

func TestReleasedBaselineOfRequests(t *testing.T) {
	released := contents(t, "testdata/baseline/v4.txt")
	for f, known := range map[shopFinding]bool{
		{"POST /notes", verdicts.FalseSuccess, "INSERT INTO notes"}:  true,
		{"DELETE /notes", verdicts.Exit, "DELETE FROM notes"}:        true,
		{"PUT /notes/{{id}}", verdicts.MaskedOutage, "UPDATE notes"}: true,

		// Each differs from the first in one part.
		{"POST /drafts", verdicts.FalseSuccess, "INSERT INTO notes"}: false,
		{"POST /notes", verdicts.PartialWrite, "INSERT INTO notes"}:  false,
		{"POST /notes", verdicts.FalseSuccess, "INSERT INTO tags"}:   false,
	} {
		path := baselineFile(t, released)
		b, err := readBaseline(path, false)
		if err != nil {
			t.Fatal(err)
		}
		r := f.result()
		if warnings := b.mark(r); len(warnings) > 0 {
			t.Errorf("%v: got the warnings %q, want none", f, warnings)
		}
		if got := r.Requests[0].Known; got != known {
			t.Errorf("%v: known is %t, want %t", f, got, known)
		}
		if err := b.accept(r); err != nil {
			t.Fatal(err)
		}
		if unchanged := contents(t, path) == released; unchanged != known {
			t.Errorf("%v: -accept has written\n%s", f, contents(t, path))
		}
	}
}

// Users' programs read the JSON of a hunt. A value that does not survive
// decoding and encoding belongs to a field that was removed, renamed or given another type.
func TestReleasedJSON(t *testing.T) {
	for _, name := range []string{"v1-tests.json", "v1-faults.json", "v1-requests.json"} {
		t.Run(name, func(t *testing.T) {
			released := []byte(contents(t, "testdata/json/"+name))
			var r Report
			if err := json.Unmarshal(released, &r); err != nil {
				t.Fatal(err)
			}
			if r.Status != Failed || len(r.findings()) == 0 {
				t.Errorf("got the status %q and %d findings, want a failed hunt", r.Status, len(r.findings()))
			}
			written, err := json.Marshal(r)
			if err != nil {
				t.Fatal(err)
			}
			got := jsonValues(t, written)
			for path, want := range jsonValues(t, released) {
				if got[path] != want {
					t.Errorf("%s: got %q, want %q", path, got[path], want)
				}
			}
		})
	}
}

// jsonValues returns the scalars of a document, by paths such as ".flaky[0].cause".
func jsonValues(t *testing.T, data []byte) map[string]string {
	t.Helper()
	var document any
	if err := json.Unmarshal(data, &document); err != nil {
		t.Fatal(err)
	}
	values := map[string]string{}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for name, field := range value {
				walk(path+"."+name, field)
			}
		case []any:
			for i, element := range value {
				walk(fmt.Sprintf("%s[%d]", path, i), element)
			}
		default:
			values[path] = fmt.Sprintf("%#v", value)
		}
	}
	walk("", document)
	return values
}
