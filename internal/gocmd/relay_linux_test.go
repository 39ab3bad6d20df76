package gocmd

import (
	"os"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/rerun"
)

// A test binary that outlives the command gets SIGTERM, and its summary is still printed.
func TestRunTestsWaitsForSummary(t *testing.T) {
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	const script = `exec 3>"$` + rerun.Notices + rerun.OutputSuffix + `" 4<"$` + rerun.Notices + rerun.SignalSuffix + `"
		echo progress >&3
		echo summary after signal $(od -An -N1 -tu1 <&4) >&3 &`
	var stderr strings.Builder
	if err := runTests([]string{"sh", "-c", script}, nil, &stderr, nil); err != nil {
		t.Fatal(err)
	}
	if got, want := stderr.String(), "progress\nsummary after signal 15\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if left, err := os.ReadDir(tmp); err != nil || len(left) > 0 {
		t.Errorf("temporary files: got %v, %v; want none", left, err)
	}
}
