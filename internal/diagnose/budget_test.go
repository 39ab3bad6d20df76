package diagnose

import (
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// A stub computes the summaries of reruns.
type stub struct {
	trial.Rerunner // nil, since no run is made in full
	width          int
	result         func(trial.Input) trial.Summary
}

func (s stub) Width() int { return s.width }

func (s stub) RunAll(list []trial.Input) (results []trial.Summary) {
	for _, in := range list {
		results = append(results, s.result(in))
	}
	return results
}

// The reruns take no real time here, so only their reported cost can end the search.
func TestBudgetCountsRerunsAndCPUTime(t *testing.T) {
	for cost, want := range map[time.Duration]int{
		10 * time.Millisecond: 1000,
		time.Second:           searchRuns,
		time.Second * 3 / 2:   searchRuns,
		10 * time.Second:      24,
	} {
		for _, width := range []int{1, 7} {
			q := &inquiry{Case: Case{Budget: Budget{Time: time.Hour, CPU: 6 * time.Minute}}, start: time.Now(), cost: cost}
			q.search = shrink.New(shrink.Options{Rerunner: stub{width: width, result: func(trial.Input) trial.Summary { return trial.Summary{CPU: cost} }}})
			var list []trial.Input
			for salt := range uint64(2000) {
				list = append(list, trial.Input{Plan: &trial.Plan{Plan: sched.Plan{Salt: salt}}})
			}
			q.allow(searchShare, searchRuns)
			for i := range list {
				q.search.Run(list[i], list[i+1:]...)
			}
			if q.search.Runs() != want {
				t.Errorf("runs of %v on %d cores: got %d reruns, want %d", cost, width, q.search.Runs(), want)
			}
		}
	}
}
