//go:build dst

package diagnosis

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/world/bench"
	"github.com/dstkit/dst/sched"
)

// needsAllHosts has a workload that any fault starves.
func needsAllHosts(w *dst.World) {
	names := []string{"a", "b", "c"}
	for _, name := range names {
		w.Host(name, func() error {
			var requests atomic.Int64
			log := appendTo("/log")
			return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				requests.Add(1)
				_, _ = log.WriteString("x") // the disk may fail
			}))
		}).WaitTCP(80)
	}
	get := dst.Op{Name: "get", Do: func(ctx context.Context, _ dst.Call) error {
		for _, name := range names {
			response, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, http.MethodGet, "http://"+name, nil)))
			if err != nil {
				return err
			}
			_ = response.Body.Close() // it is empty
		}
		return nil
	}}
	w.Host("client").Clients(dst.Workload{Clients: 1, Interval: 500 * time.Millisecond}, get)
	w.Chaos(dst.Chaos{}).Wait()
}

// Minimization starts from the list of a run's faults, so that list has to give the same run.
func TestListedFaultsGiveSameRun(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	defer sched.Rest()
	for seed := range uint64(150) {
		req := trial.Request{Input: trial.Input{Extent: trial.ToEndOfBody}, Record: trial.Record{Decisions: true}}
		req.Reseed = func(uint64) uint64 { return seed }
		drawn := bench.Simulate(needsAllHosts, req)
		req.Plan = new(shrink.Only(*trial.WholePlan(), sched.ChooseFault, shrink.Of(sched.ChooseFault, drawn.Decisions())))
		if listed := bench.Simulate(needsAllHosts, req); listed.Fingerprint() != drawn.Fingerprint() {
			t.Errorf("seed %d has another run when its faults are listed", seed)
		}
	}
}

// A control run follows a plan without recording its decisions.
func TestRecordingDecisionsChangesNoRun(t *testing.T) {
	defer sched.Rest()
	for seed := range uint64(6) {
		req := trial.Request{Input: trial.Input{Extent: trial.ToEndOfBody}, Record: trial.Record{Decisions: true}}
		req.Reseed = func(uint64) uint64 { return seed }
		made := bench.Simulate(needsAllHosts, req).Decisions()
		req.Plan = &trial.Plan{Plan: sched.Plan{Keep: made[:len(made)/2], ByMark: seed%2 == 0}}
		req.Plan.KeepAll(sched.ChooseOperation, true)
		recorded := bench.Simulate(needsAllHosts, req)
		req.Record = trial.Record{NoDecisions: true}
		unrecorded := bench.Simulate(needsAllHosts, req)
		if unrecorded.Fingerprint() != recorded.Fingerprint() {
			t.Errorf("seed %d has another run when its decisions are not recorded", seed)
		}
		if got, all := len(unrecorded.Decisions()), len(recorded.Decisions()); got >= all {
			t.Errorf("seed %d has recorded %d of %d decisions, want only its stalls", seed, got, all)
		}
	}
}
