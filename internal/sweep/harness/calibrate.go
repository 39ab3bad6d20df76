package harness

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"path/filepath"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/cpu"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep/calibration"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

// calibrationBudget is the CPU time of -dst.calibrate without -dst.budget.
const calibrationBudget = 3 * time.Minute

// loadCalibration reads the test's calibration file. Its error matters only if the test generates calls.
func (se *session) loadCalibration() {
	s := &se.calls
	s.Path = filepath.Join("testdata", se.test.StoredName()+".calls")
	s.Command = se.commands.Rerun + " -dst.calibrate"
	s.Profile, s.Err = calibration.Read(s.Path)
}

// calibrate replaces the sweep by the runs that write the calibration file.
func (h *harness) calibrate() {
	h.t.Helper()
	running.Lock()
	defer running.Unlock()
	defer h.finish("because -dst.calibrate replaces the sweep")
	setup := h.calls
	if errors.Is(setup.Err, fs.ErrNotExist) {
		setup.Profile = new(calls.Profile)
	} else if setup.Err != nil {
		h.t.Errorf("dst: %s: %v; correct or remove the file", setup.Path, setup.Err)
		return
	}
	setup.Err = nil
	setup.Calibrating = true

	end := cpu.Total() + calibrationBudget
	if h.set.Budget != setting.Unset {
		end = cpu.Total() + h.set.Budget
	}
	mostRuns := uint64(math.MaxUint64)
	if h.requested && !h.set.Timed() {
		mostRuns = h.sweep.Seeds.Len()
	}
	c := calibration.Calibrator{
		Profile:  setup.Profile,
		Run:      func(seed uint64, script *calls.Script) *trial.Outcome { return h.runAlone(seed, &setup, script) },
		MostRuns: mostRuns,
		HasTime:  func() bool { return cpu.Total() < end && h.mustStop() == "" },
	}
	err := c.Calibrate()
	if errors.Is(err, calibration.ErrNoWorkload) {
		h.console.say(h.t, "-dst.calibrate: "+err.Error())
		h.markSkipped()
		return
	}
	if err == nil {
		err = calibration.Write(setup.Path, c.Profile)
	}
	if err != nil {
		h.t.Errorf("dst: -dst.calibrate: %v", err)
		return
	}
	h.console.show(fmt.Sprintf("wrote %s; %s", setup.Path, c.Summary()))
	if findings := c.Findings(); len(findings) > 0 {
		const advice = "Later runs mostly avoid these calls, and their panics no longer fail the test. Fix them, and calibrate again."
		title := "dst: calibration found " + text.Count(len(findings), "failure") + " without faults or concurrency:"
		fmt.Fprintf(h.t.Output(), "%s\n%s\n%s\n", title, text.Printable(strings.Join(findings, "\n")), advice)
		testbin.FailRecorded(h.t)
	}
}

// runAlone runs a seed up to its first failure, without faults and under the default schedule.
func (h *harness) runAlone(seed uint64, setup *calls.Setup, script *calls.Script) *trial.Outcome {
	plan := trial.WithScript(sched.Plan{Calm: shrink.DefaultSchedule()}, script)
	plan.KeepAll(sched.ChooseOperation, true)
	in := trial.Input{Mode: h.opts.Mode, Plan: &plan, Extent: trial.ToEndOfBody}
	return h.runner.control(seed, trial.Request{Input: in, Calls: setup})
}
