//go:build dst

package diagnosis

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/world/bench"
	"github.com/dstkit/dst/sched"
)

const checkpointAt = 5 * time.Second

// checkpointing survives a failed write of a record, but not of the checkpoint among them.
func checkpointing(w *dst.World) {
	w.Host("store", func() error {
		log := appendTo("/log")
		for i := 1; ; i++ {
			time.Sleep(checkpointAt / 50)
			_, _ = log.WriteString("record") // the next one replaces it
			if i == 50 {
				if _, err := log.WriteString("checkpoint"); err != nil {
					w.Failf("the checkpoint is missing")
				}
			}
		}
	})
	w.Chaos(dst.Chaos{Kinds: dst.FailingDisks, Until: 10 * time.Second}).Wait()
}

// runCheckpointing runs checkpointing with only the faults of a scenario.
func runCheckpointing(scenario *point.Scenario, horizon time.Duration) *trial.Outcome {
	plan := shrink.Only(*trial.WholePlan(), sched.ChooseFault, nil).Taking(scenario)
	in := trial.Input{Plan: plan, Scenario: scenario, Horizon: horizon}
	return bench.Simulate(checkpointing, trial.Request{Input: in, Record: trial.Record{History: true}})
}

func failedWrite(file string) point.Cue {
	place := point.Place{Host: "store", Op: point.Write, Pattern: file}
	return point.Cue{Step: point.Step{Place: place, Action: point.Action{Kind: point.Fail, Err: syscall.EIO, Origin: "failing disks"}}}
}

// failedCheckpoint returns a cue for any write that has the caller of the checkpoint.
func failedCheckpoint() point.Cue {
	cue := failedWrite("/log")
	writes := slices.DeleteFunc(runCheckpointing(nil, 0).History.Visits, func(v track.Visit) bool { return !cue.Matches(&v.Visit) })
	cue.Caller = writes[50].Caller
	return cue
}

func TestCues(t *testing.T) {
	defer sched.Rest()
	unreached := failedWrite("/index")
	expiring := unreached
	expiring.Wait = time.Second
	// This counts the writes from the previous fault, and not from the expiry.
	delayed := failedCheckpoint()
	delayed.Delay = time.Second
	for name, tt := range map[string]struct {
		cues  []point.Cue
		fails bool
	}{
		"any caller":          {[]point.Cue{failedWrite("/log")}, false},
		"one caller":          {[]point.Cue{failedCheckpoint()}, true},
		"after an endless":    {[]point.Cue{unreached, failedCheckpoint()}, false},
		"after an expiring":   {[]point.Cue{expiring, delayed}, true},
		"after another fault": {[]point.Cue{failedWrite("/log"), expiring, delayed}, true},
	} {
		cued := runCheckpointing(&point.Scenario{Cues: tt.cues}, 0)
		if cued.Failed() != tt.fails {
			t.Errorf("%s: got the failures %v", name, cued.Failures)
		}
		if tt.fails && runCheckpointing(cued.Taken, 0).Fingerprint() != cued.Fingerprint() {
			t.Errorf("%s: the steps %v give another run", name, cued.Taken)
		}
	}
}

func TestHorizon(t *testing.T) {
	defer sched.Rest()
	scenario := &point.Scenario{Cues: []point.Cue{failedCheckpoint()}}
	early := runCheckpointing(scenario, checkpointAt/2)
	if got := early.Summary(); !got.Abandoned || got.Passed || early.Elapsed() >= checkpointAt {
		t.Errorf("a run that fails after its horizon has ended at %v, with %+v", early.Elapsed(), got)
	}
	late := runCheckpointing(scenario, checkpointAt+time.Second)
	if late.Abandoned || late.Fingerprint() != runCheckpointing(scenario, 0).Fingerprint() {
		t.Error("a horizon has changed a run that fails before it")
	}
}

func TestWaitOutlastsHorizon(t *testing.T) {
	defer sched.Rest()
	body := func(w *dst.World) {
		time.Sleep(5 * time.Second)
		w.Eventually("a leader", time.Minute, func() error { return syscall.EAGAIN })
	}
	for _, tt := range []struct {
		in    trial.Input
		began time.Duration // or 0 if the run is abandoned
	}{
		{trial.Input{Horizon: 6 * time.Second, FinishWaits: true}, 5 * time.Second},
		{trial.Input{Horizon: 4 * time.Second, FinishWaits: true}, 0},
		{trial.Input{Horizon: 6 * time.Second}, 0},
	} {
		got := bench.Simulate(body, trial.Request{Input: tt.in}).Summary()
		if got.WaitBegan.Round(time.Second) != tt.began || got.Abandoned != (tt.began == 0) {
			t.Errorf("with a horizon of %v, and FinishWaits %t: got %+v", tt.in.Horizon, tt.in.FinishWaits, got)
		}
	}
}
