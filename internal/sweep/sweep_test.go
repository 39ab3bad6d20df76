package sweep

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/artifact"
)

// What one process records of its sweeps, the next one goes on with.
func TestRecord(t *testing.T) {
	path := filepath.Join(t.TempDir(), "record")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	first, second := newRecord(), newRecord()
	if err := first.open(path); err != nil {
		t.Fatal(err)
	}
	begin := func(test, command string, seeds Seeds) *Sweep {
		return first.begin(Plan{Test: artifact.Test{Name: test}, Command: command, Seeds: seeds})
	}
	a := begin("TestA", "go test -run 'A b'", Seeds{{Lo: 1, Hi: 10}, {Lo: 20, Hi: 29}})
	begin("TestB/x", "go test", Seeds{{Lo: 5, Hi: 5}}).Start(report.Run{Seed: 5})
	begin("TestA", "go test", Seeds{{Lo: 1, Hi: 3}})
	a.End(&Result{Run: report.Seed{Seed: 9, Verdict: report.Failed, Failures: make([]event.Failure, 1)}})
	size := first.size.Load()
	for range 11 {
		a.End(new(Result))
	}
	a.Start(report.Run{Seed: 22})
	if first.size.Load() != size {
		t.Error("the record grows with passing seeds")
	}

	if err := second.open(path); err != nil {
		t.Fatal(err)
	}
	for _, want := range []struct {
		test, text string
	}{
		{"TestA", "TestA: 12 of seeds 1-10,20-29 ran, 1 failed: 9; seed 22 was running\n    remaining seeds: go test -run 'A b' -dst.seeds=22-29"},
		{"TestB/x", "TestB/x: 0 of seeds 5-5 ran; seed 5 was running\n    remaining seeds: go test -dst.seeds=5-5"},
		{"TestA", "TestA: 0 of seeds 1-3 ran\n    remaining seeds: go test -dst.seeds=1-3"},
	} {
		s := second.begin(Plan{Test: artifact.Test{Name: want.test}})
		if got := s.String(); got != want.text {
			t.Errorf("got\n%s\nwant\n%s", got, want.text)
		}
	}
	for range 8 {
		second.sweeps[0].End(new(Result))
	}
	if left := second.sweeps[0].Left(); len(left) > 0 {
		t.Errorf("%v are left after the last seed", left)
	}
}
