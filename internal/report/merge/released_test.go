package merge

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
)

// Release 6924ad32 wrote these files for TestStore of cmd/dst/testdata/script/report.txt: two shards
// of dst test ./... with 20 seeds, their diagnosis, and the report of all three. Do not regenerate them.
var releasedShards = []string{"testdata/6924ad32-1.json", "testdata/6924ad32-2.json", "testdata/6924ad32-causes.json"}

const (
	releasedReport  = "testdata/6924ad32-report.json"
	releasedOutside = "testdata/6924ad32-outside.json" // a shard of TestOrdinary
)

func readText(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path) //nolint:gosec // test data
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// includes reports whether a decoded JSON value equals want, apart from added fields.
func includes(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		fields, _ := got.(map[string]any)
		for name, value := range want {
			if !includes(fields[name], value) {
				return false
			}
		}
		return true
	case []any:
		elements, _ := got.([]any)
		return slices.EqualFunc(elements, want, includes)
	}
	return got == want
}

func checkNothingLost(t *testing.T, written []byte, released string) {
	t.Helper()
	var got, want any
	if json.Unmarshal(written, &got) != nil || json.Unmarshal([]byte(released), &want) != nil || !includes(got, want) {
		t.Errorf("got\n%s\nwant every value of\n%s", written, released)
	}
}

func TestReleasedShardsAreReadWhole(t *testing.T) {
	for _, path := range append([]string{releasedOutside}, releasedShards...) {
		for line := range strings.Lines(readText(t, path)) {
			var e report.Entry
			if err := json.Unmarshal([]byte(line), &e); err != nil {
				t.Fatal(err)
			}
			written, err := json.Marshal(e)
			if err != nil {
				t.Fatal(err)
			}
			checkNothingLost(t, written, line)
		}
	}
}

func TestReleasedShardsKeepTheirVerdicts(t *testing.T) {
	o := overview(t, releasedShards...)
	if len(o.Causes()) != 3 || o.Tests[0].Count.Failed != 6 || len(o.Incomplete)+len(o.Errors) > 0 {
		t.Errorf("want only 3 causes in 6 seeds, got\n%s", o.Text())
	}
	if o := overview(t, releasedShards[0]); len(o.Incomplete) != 1 {
		t.Errorf("want a missing shard, got\n%s", o.Text())
	}
	if o := overview(t, releasedOutside); len(o.Errors) != 1 || o.Errors[0].Test != "TestOrdinary" {
		t.Errorf("want the failure of TestOrdinary, got\n%s", o.Text())
	}
}

func TestReleasedReport(t *testing.T) {
	earlier, err := ReadOverview(releasedReport, text.Normalize)
	if err != nil {
		t.Fatal(err)
	}
	var written bytes.Buffer
	if err := WriteOverview(&written, earlier); err != nil {
		t.Fatal(err)
	}
	checkNothingLost(t, written.Bytes(), readText(t, releasedReport))

	now := overview(t, releasedShards...)
	Compare(now, earlier)
	if len(now.Causes()) != 3 || slices.ContainsFunc(now.Causes(), (*report.Row).IsNew) || len(now.Absent) > 0 {
		t.Errorf("want 3 ongoing causes, got\n%s", now.Text())
	}
}

// A released report has no identities, and its wordings lack all numbers.
func TestReleasedCauseHidesNoNewOne(t *testing.T) {
	for name, c := range map[string]struct {
		texts  []string
		want   report.Trend
		recurs bool
	}{
		"its message":     {[]string{"the clock is odd"}, report.Ongoing, true},
		"a further one":   {[]string{"the clock is odd", "the clock is 500"}, report.New, true},
		"another message": {[]string{"the sum has gone wrong"}, report.New, false},
	} {
		earlier, err := ReadOverview(releasedReport, text.Normalize)
		if err != nil {
			t.Fatal(err)
		}
		row := &report.Row{TestID: earlier.Tests[0].TestID, Group: report.Group{Seeds: 2}}
		for _, text := range c.texts {
			place := event.Frame{Function: "example.com/m/store.TestStore.func1", File: "/m/store_test.go", Line: 20}
			f := event.Failure{Kind: event.FailedCheck, Place: place, Name: "the clock is %v", Text: text, Message: "store_test.go:20: " + text}
			row.Checks = append(row.Checks, cause.ExampleOf(&f))
		}
		now := &report.Overview{Tests: []*report.Outcome{{TestID: row.TestID, Rows: []*report.Row{row}}}}
		Compare(now, earlier)
		isAbsent := slices.ContainsFunc(now.Absent, func(r *report.Row) bool { return strings.HasSuffix(r.Message, "is odd") })
		if row.Trend != c.want || isAbsent == c.recurs {
			t.Errorf("%s: got a cause that is %s, and the earlier one is absent: %t", name, row.Trend, isAbsent)
		}
	}
}

func TestReleasedConsequencesAreRead(t *testing.T) {
	var x report.Sample
	err := json.Unmarshal([]byte(`{"seed":1,"consequences":["get: connection refused"]}`), &x)
	if err != nil || len(x.Consequences) != 1 || x.Consequences[0].Message != "get: connection refused" {
		t.Errorf("got %+v, %v", x.Consequences, err)
	}
}
