package harness

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/merge"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// shardResults holds those of -dst.diagnose, which all tests share. It is protected by the lock running.
var shardResults *merge.Results

// readShards returns the results that a value of -dst.diagnose names.
func readShards(patterns string) (*merge.Results, error) {
	running.Lock()
	defer running.Unlock()
	if shardResults != nil {
		return shardResults, nil
	}
	var paths []string
	for pattern := range strings.SplitSeq(patterns, ":") {
		if !filepath.IsAbs(pattern) {
			pattern = filepath.Join(testbin.Dir, pattern)
		}
		matches, _ := filepath.Glob(pattern)
		if len(matches) == 0 { // it may be the name of a file
			matches = []string{pattern}
		}
		paths = append(paths, matches...)
	}
	var err error
	shardResults, err = merge.Read(paths)
	return shardResults, err
}

// diagnoseResults serves -dst.diagnose. It goes on where the shards have left the test's sweep.
func (h *harness) diagnoseResults() {
	h.t.Helper()
	results, err := readShards(h.set.Diagnose)
	if err != nil {
		h.t.Fatalf("dst: -dst.diagnose: %v", err)
	}
	id := report.TestID{Package: testbin.Package(), Test: h.test.Name, Call: h.test.Call, Settings: h.commands.Settings}
	outcome, samples, err := results.Failures(id)
	if err != nil {
		h.t.Fatalf("dst: -dst.diagnose: %v", err)
	}
	if outcome == nil {
		h.console.notice(notice.SeedsSkipped.With("-dst.diagnose: " + h.set.Diagnose + " has no results of this test"))
		h.markSkipped()
		return
	}
	if h.saves() {
		h.regressions.loadSaved()
	}
	h.begin(sweep.Begin, outcome.Seeds)
	defer h.pool.Close()
	s := h.sweep
	h.t.Cleanup(func() { s.Enter(sweep.Over) })
	h.resume()
	h.replaySaved()
	if s.Done == 0 { // or a diagnosis has ended an earlier process
		s.AddSamples(samples)
		s.Done = outcome.Seeds.Len()
		own := s.Count.Notices
		s.Count = outcome.Count
		s.Count.Notices = own
	}
	if h.failed() {
		h.t.Fail()
	}
	h.diagnoser.spent.SeedTime = outcome.SeedCPU()
	h.diagnoser.expense.waits = []time.Duration{outcome.Count.Wait}
	h.diagnoser.diagnoseSamples()
	h.diagnoser.ensureReports()
	h.finish("")
}
