package harness

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep/calibration"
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
	if s.Err != nil {
		return
	}
	// Seeds avoid the calls of a finding, so they get only those that the user has accepted.
	se.findings = s.Profile.Findings()
	for _, m := range s.Profile.Methods {
		m.Findings = slices.DeleteFunc(m.Findings, func(f calls.Finding) bool { return !se.opts.knownMessage(f.Message) })
	}
}

// recheckFindings fails the test for the failures of its calibration file that still occur. The seeds
// might miss them.
func (h *harness) recheckFindings() {
	h.t.Helper()
	if len(h.findings) == 0 || !h.saves() || !h.replays() || testbin.FiltersSubtests(h.test.Name) {
		return
	}
	running.Lock()
	defer running.Unlock()
	remaining, err := h.newCalibrator(func() bool { return true }).Recheck(h.findings)
	if err != nil {
		h.t.Errorf("dst: %s: %v; correct the file, or run: %s", h.calls.Path, err, h.calls.Command)
	} else if len(remaining) > 0 {
		const format = "dst: the calls in %s still cause %s\nIf a call now blocks or stops its node by design, run: %s"
		h.t.Errorf(format, h.calls.Path, describeFindings(remaining), h.calls.Command)
	}
}

func describeFindings(findings []string) string {
	const advice = "Fix them, accept them with dst.KnownFailure, or list their methods in API.Skip."
	title := text.Count(len(findings), "failure") + " without faults or concurrency:"
	return title + "\n" + text.Printable(strings.Join(findings, "\n")) + "\n" + advice
}

func (h *harness) newCalibrator(hasTime func() bool) *calibration.Calibrator {
	c := &calibration.Calibrator{Setup: h.calls, Run: h.runAlone, IsKnown: h.opts.knownMessage, HasTime: hasTime}
	c.Calibrating = true
	return c
}

// calibrate replaces the sweep by the runs that write the calibration file.
func (h *harness) calibrate() {
	h.t.Helper()
	running.Lock()
	defer running.Unlock()
	defer h.finish("because -dst.calibrate replaces the sweep")
	h.sweep.Budget = cmp.Or(h.sweep.Budget, calibrationBudget)
	c := h.newCalibrator(func() bool {
		h.sweep.ShowStatus(fmt.Sprintf("calibrating, with %v of CPU time left", (h.sweep.Budget - h.used()).Round(time.Second)))
		return !h.isLate(1) && h.mustStop() == ""
	})
	if errors.Is(c.Err, fs.ErrNotExist) {
		c.Profile = new(calls.Profile)
		c.Err = nil
	} else if c.Err != nil {
		h.t.Errorf("dst: %s: %v; correct or remove the file", c.Path, c.Err)
		return
	}
	c.MostRuns = math.MaxUint64
	if h.requested && !h.set.Timed() {
		c.MostRuns = h.sweep.Seeds.Len()
	}
	err := c.Calibrate()
	if errors.Is(err, calibration.ErrNoWorkload) {
		h.console.say(h.t, "-dst.calibrate: "+err.Error())
		h.markSkipped()
		return
	}
	if err == nil {
		err = calibration.Write(c.Path, c.Profile)
	}
	if err != nil {
		h.t.Errorf("dst: -dst.calibrate: %v", err)
		return
	}
	h.console.show(fmt.Sprintf("wrote %s; %s", c.Path, c.Summary()))
	if findings := c.Findings(); len(findings) > 0 {
		fmt.Fprintf(h.t.Output(), "dst: calibration found %s\n", describeFindings(findings))
		testbin.FailRecorded(h.t)
	}
}

// runAlone runs a seed up to its first failure, without faults and under the default schedule.
func (h *harness) runAlone(seed uint64, setup calls.Setup, script *calls.Script) *trial.Outcome {
	plan := trial.WithScript(trial.Plan{Plan: sched.Plan{Calm: shrink.DefaultSchedule()}}, script)
	plan.KeepAll(sched.ChooseOperation, true)
	in := trial.Input{Mode: h.opts.Mode, Plan: &plan, Extent: trial.ToEndOfBody}
	return h.runner.control(seed, trial.Request{Input: in, Calls: &setup})
}
