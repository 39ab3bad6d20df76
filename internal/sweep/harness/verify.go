package harness

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// verifyingSearches is how many runs -dst.verify makes at the points of a scenario.
const verifyingSearches = 100

// announceCost says what -dst.verify will cost, when the first saved failure has run. That run is minimized, and
// has paid for the start of the process, so it times the whole run of its seed.
func (rg *regressions) announceCost(r *run) {
	if !rg.set.Verify || rg.searches.runs > 0 || !rg.hasTime() {
		return
	}
	each := rg.try(input{Run: report.Run{Seed: r.Seed}, file: r.file, searched: true}).CPU
	least := rg.sweep.Seeds.Len()
	var more uint64 // if their saved runs no longer apply
	for _, f := range rg.saved {
		if f.Scenario != nil {
			least += verifyingSearches + uint64(variations(r.out)) //nolint:gosec // it is positive
		}
		more += f.SearchSeeds()
	}
	cost := func(runs uint64) time.Duration {
		return max(time.Duration(float64(runs)*float64(each)).Round(time.Second), time.Second)
	}
	const format = "the verification takes about %v of CPU time (%d runs), and up to %v if a saved run no longer applies"
	message := fmt.Sprintf(format, cost(least), least, cost(least+more))
	if testbin.OutputShown() || testbin.Relay() == nil {
		rg.console.show(message)
	} else { // which would wait for the end of the package
		fmt.Fprintf(testbin.Relay(), "dst: %s %s: %s\n", testbin.Package(), rg.test.Name, message)
	}
}

// concludeVerification says what -dst.verify has shown, if no run has failed.
func (h *harness) concludeVerification() {
	n, all := h.sweep.Count, h.sweep.Seeds.Len()
	var doubt string
	switch searches := h.regressions.searches; {
	case n.Skipped > 0:
		doubt = fmt.Sprintf("%d of %s were skipped", n.Skipped, text.Count(n.Ran, "seed"))
	case h.opts.Profile != "":
		doubt = "all fresh seeds had the profile " + h.opts.Profile
	case searches.cutShort || n.Ran < all:
		const format = "it has stopped after %s in search of the saved failures, and %d of %d fresh seeds"
		doubt = fmt.Sprintf(format, text.Count(searches.runs, "run"), n.Ran, all)
	default:
		h.console.show(h.verified)
		return
	}
	h.console.notice(notice.VerifySkipped.With(doubt))
}
