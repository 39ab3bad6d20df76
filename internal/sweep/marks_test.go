package sweep

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"testing"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// Wherever a process ends, the next one finds its State, whether marks or whole lines recorded it.
func TestMarks(t *testing.T) {
	path := filepath.Join(t.TempDir(), "record")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	open := func() *record {
		r := newRecord()
		if err := r.open(path); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = r.file.Close() })
		return r
	}
	s, random := open().begin(Plan{Seeds: Seeds{{Lo: 5, Hi: 100}, {Lo: 1000, Hi: 1400}}}), rand.New(rand.NewPCG(1, 2))
	check := func() {
		t.Helper()
		r := open()
		if _ = r.file.Close(); !reflect.DeepEqual(r.sweeps[0].State, s.State) {
			t.Fatalf("the record has\n%+v\nwant\n%+v", r.sweeps[0].State, s.State)
		}
	}
	for s.Done < s.Seeds.Len() {
		seed, _ := s.Seeds.At(s.Done)
		r, kind := &Result{Run: report.Seed{Seed: seed, Verdict: report.Passed}}, random.IntN(12)
		if s.Done > 150 { // more plain seeds than a line has room for
			kind = -1
		}
		switch kind {
		case 0:
			s.Done++ // as if -skip had excluded it
			continue
		case 1:
			r.Run.Verdict, r.Run.Failures = report.Failed, make([]event.Failure, 1)
		case 2:
			r.Run.Verdict = report.Skipped
		case 3:
			r.Faults.Add("crash", 0, 1)
		case 4:
			r.Notices.Add(notice.ExitOnBadDisk.With(notice.Host("a")))
		case 5, 6, 7:
			r.Faults.Scripted = point.Crashes
			r.Work.Faults = 1
		}
		if random.IntN(4) > 0 { // or a worker has run it
			s.Start(report.Run{Seed: seed})
			check()
		}
		s.End(r)
		check()
	}
	if data, _ := os.ReadFile(path); runtime.GOOS == "linux" && !bytes.ContainsRune(data, rune(seedPassed)) {
		t.Error("the record has no marks")
	}
}
