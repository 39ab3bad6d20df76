package harness

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/merge"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// divide returns this machine's share of the requested seeds.
func (h *harness) divide(seeds sweep.Seeds) (sweep.Seeds, error) {
	mine, shard, err := sweep.Divide(seeds, &h.set, h.noticeOnce)
	if shard.Divided() {
		h.shard = shard
		h.allSeeds = seeds
	}
	return mine, err
}

// head returns the first entry of the results of a sweep.
func (h *harness) head(seeds sweep.Seeds) report.Plan {
	return report.Plan{
		Call: h.test.Call, Code: testbin.Code(), Seeds: seeds, All: h.allSeeds, Shards: h.shard.Of,
		Command: h.commands.Rerun, PackageCommand: testbin.PackageCommand(&h.set), Settings: h.commands.Settings,
		Selection: setting.Given("seed", "seeds", "from", "time", "budget", "race", "verify"),
		Options:   setting.Given("shrink", "points", "notices"),
		Open:      h.set.Timed() || h.opts.Expect != nil || len(seeds) == 0,
		Brief:     h.set.JSON == report.LogPath,
		Diagnosis: h.set.Diagnose != "",
	}
}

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
		h.notice(notice.NoResults.With(h.set.Diagnose))
		h.markSkipped()
		return
	}
	if code := testbin.Code(); code.Identity() != outcome.Code.Identity() {
		h.noticeOnce(notice.OtherCode.With(outcome.Code, code))
	}
	if h.saves() {
		h.loadSaved()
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
	h.account.seeds = outcome.SeedCPU()
	h.expense.waits = []time.Duration{outcome.Count.Wait}
	h.diagnoseSamples()
	h.ensureReports()
	h.noteUndiagnosed()
	h.finish("")
}
