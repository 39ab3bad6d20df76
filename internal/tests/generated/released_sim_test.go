//go:build dst

package generated_test

import (
	"os"
	"testing"
)

// releasedProject returns a project with files that a release has written.
func releasedProject(t *testing.T, fixture, service string, b bug) *project {
	t.Helper()
	p := &project{t: t, service: service, dir: t.TempDir(), env: []string{bugVariable + "=" + string(b)}}
	if err := os.CopyFS(p.dir, os.DirFS("testdata/74d43e0e/"+fixture)); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestReleasedFailureKeepsItsCalls(t *testing.T) {
	if testing.Short() {
		t.Skip("searches for a saved failure")
	}
	t.Parallel()
	releasedProject(t, "v14", "store", nilMapAfterRestart).run("-dst.seeds=kept", "-dst.shrink=0").
		Has(t, "--- FAIL: TestChild/kept=", "nil map").HasNot(t, "out of date", "search")
	releasedProject(t, "v14", "store", none).run("-dst.seeds=kept").Passes(t).HasNot(t, "out of date")
}

func TestReleasedCalibrationWithPanic(t *testing.T) {
	t.Parallel()
	p := releasedProject(t, "panics", "store", nilFilter)
	p.run("-dst.seeds=kept").Has(t, "still cause 1 failure", "nil pointer")
	p.edit("after client.List(", "after client.List((")
	p.run("-dst.seeds=kept").Has(t, "expected a call in Go's syntax", "correct the file")
	releasedProject(t, "panics", "store", none).run("-dst.seeds=2").Passes(t)
}

func TestReleasedCalibrationWithBlockingMethod(t *testing.T) {
	t.Parallel()
	releasedProject(t, "blocks", "broker", nextOutlastsClose).run("-dst.seeds=2", "-dst.shrink=0").Has(t, "has not returned")
	releasedProject(t, "blocks", "broker", none).run("-dst.seeds=2").Passes(t)
}
