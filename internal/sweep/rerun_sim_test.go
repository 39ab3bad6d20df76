//go:build dst

package sweep

import (
	"errors"
	"math"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/sched"
)

// TestRerunner is its own worker. Request.Future selects what a rerun does there.
func TestRerunner(t *testing.T) {
	const differs, exits = 1, 2
	failed := &trial.Outcome{World: sched.New(7), Failures: []event.Failure{{Message: "bug"}}}
	if _, ok := Assignment(); ok {
		Serve(func(j Job) (*Result, string) {
			r := &Result{Run: report.Seed{Fingerprint: failed.Fingerprint()}, Summary: failed.Summary()}
			switch {
			case j.Rerun.Future == differs:
				r.Run.Fingerprint++
			case j.Rerun.Future == exits:
				os.Exit(3)
			case j.Rerun.Plan != nil:
				r.Summary.Decisions = j.Rerun.Plan.Drop
				r.Summary.At = j.Rerun.LoadEnd(0)
			}
			return r, ""
		})
		return
	}
	p := &Pool{sweep: New(Plan{Test: artifact.Test{Name: t.Name()}}), size: 3}
	local := func(trial.Request) *trial.Outcome { return failed }
	wantWidth := func(r *Rerunner, want int) {
		t.Helper()
		p.exiting.Wait() // for the first response of each worker
		if got := r.Width(); got != want {
			t.Fatalf("the width is %d, want %d", got, want)
		}
	}
	r := p.Rerunner(failed, trial.Input{Future: differs}, local)
	wantWidth(r, 1)
	r.Close()

	r = p.Rerunner(failed, trial.Input{}, local)
	wantWidth(r, 3)
	drop := []sched.Decision{{Key: math.MaxUint64, About: "a > b", At: 5}}
	got := r.RunAll([]trial.Input{{}, {Future: exits}, {Plan: new(trial.WithLoadEnd(trial.Plan{Plan: sched.Plan{Drop: drop}}, time.Second))}})
	if !reflect.DeepEqual(got[:2], []trial.Summary{failed.Summary(), {}}) || !slices.Equal(got[2].Decisions, drop) {
		t.Errorf("got the summaries %+v", got)
	}
	if end := got[2].At; end != 1001*time.Millisecond {
		t.Errorf("the worker ends the load at %v, want 1.001s", end)
	}
	wantWidth(r, 3)
	r.Close()
	p.Close()
	for _, w := range r.all {
		if err := w.process.Kill(); !errors.Is(err, os.ErrProcessDone) {
			t.Errorf("a worker outlived the pool: %v", err)
		}
	}
}
