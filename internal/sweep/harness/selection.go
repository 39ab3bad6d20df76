package harness

import (
	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A selection says how the seeds were chosen.
type selection struct {
	named      bool          // by -run
	exhaustive bool          // all seeds run even after an expected failure
	verified   string        // the conclusion of -dst.verify if all seeds pass, or ""
	shard      dialect.Shard // zero unless the seeds are divided
	allSeeds   sweep.Seeds   // likewise
}

// chooseSeeds loads the saved failures, and returns the seeds to run on this machine. A test runner repeats
// a failed subtest with the flags of its sweep, so the seeds that -run names override those.
func (h *harness) chooseSeeds() sweep.Seeds {
	h.t.Helper()
	if seeds := testbin.NamedSeeds(h.test.Name); seeds != nil {
		h.named = true
		h.requested = true
		if h.saves() {
			h.regressions.loadSaved()
		}
		return seeds
	}
	seeds, err := sweep.Requested(&h.set, h.console.noticeOnce)
	h.requested = seeds != nil
	if !h.requested && h.opts.Replay == nil {
		seeds = dialect.Count(h.opts.Seeds)
	}
	if err == nil && h.opts.Expect == nil && seeds != nil { // other seeds may have no match
		seeds, err = sweep.Move(seeds, &h.set, h.console.noticeOnce)
	}
	switch {
	case err != nil || !h.requested:
	case h.opts.Expect == nil:
		seeds, err = h.divide(seeds)
	default: // one shard's seeds may have no match
		h.exhaustive, err = sweep.Unsharded(&h.set)
		h.exhaustive = h.exhaustive && !h.set.Timed()
	}
	if err != nil {
		h.t.Fatalf("dst: %v", err)
	}
	if h.saves() {
		h.regressions.loadSaved()
		if err := saved.CheckShipped(h.test); err != nil && h.replays() {
			h.t.Errorf("dst: %v", err)
		}
	}
	if h.opts.Replay != nil {
		h.regressions.saved = append(h.regressions.saved, h.opts.Replay)
	}
	if h.set.Verify && len(h.regressions.saved) > 0 {
		seeds, h.verified = saved.Verification(h.regressions.saved)
	} else if h.set.Verify {
		h.console.noticeOnce(notice.VerifySkipped.With("tests without saved failures have nothing to verify; they ran their usual seeds"))
	}
	return seeds
}

// divide returns this machine's share of the requested seeds.
func (h *harness) divide(seeds sweep.Seeds) (sweep.Seeds, error) {
	mine, shard, err := sweep.Divide(seeds, &h.set, h.console.noticeOnce)
	if shard.Divided() {
		h.shard = shard
		h.allSeeds = seeds
	}
	return mine, err
}

// isSearch reports whether the user has asked for seeds in order to find new failures.
func (h *harness) isSearch() bool { return h.requested && h.opts.Expect == nil && h.opts.Tool == nil }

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
