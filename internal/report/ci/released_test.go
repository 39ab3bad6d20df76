package ci

import (
	"bytes"
	"errors"
	"flag"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/merge"
)

var update = flag.Bool("update", false, "rewrite the golden files; released fields must stay")

// Release 6924ad32 wrote these results for a module in /m. Its tests pass, are skipped, have a known
// failure, a message of two lines, one message for two faults, and fail outside a sweep.
const releasedResults = "testdata/6924ad32-results.json"

func checkGolden(t *testing.T, path string, write func(io.Writer) error) {
	t.Helper()
	var got bytes.Buffer
	if err := write(&got); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(path, got.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path) //nolint:gosec // test data
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

func TestFaultsTellFingerprintsApart(t *testing.T) {
	results, err := merge.Read([]string{releasedResults})
	if err != nil {
		t.Fatal(err)
	}
	distinct := map[string]bool{}
	for _, f := range OfTest(results.OfCommand(), "/m", nil).Kinds[0].Findings {
		distinct[strings.TrimRight(f.Fingerprint, "#12")] = true
	}
	if len(distinct) != 3 {
		t.Errorf("got the fingerprints %v, want three that differ in more than a number", distinct)
	}
}

func TestReleasedFormats(t *testing.T) {
	results, err := merge.Read([]string{releasedResults})
	if err != nil {
		t.Fatal(err)
	}
	for name, run := range map[string]*Run{
		"test":   OfTest(results.OfCommand(), "/m", errors.New("exit status 1")),
		"report": Merged(results.Overview(), "/m", func(*report.Row) bool { return true }),
	} {
		checkGolden(t, "testdata/"+name+".xml", run.JUnit)
		checkGolden(t, "testdata/"+name+".sarif", run.SARIF)
	}
}
