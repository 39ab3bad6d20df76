package harness

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// An input determines a run: a seed, possibly with a saved plan or the bytes of a fuzzing engine.
type input struct {
	report.Run
	file      *saved.Failure
	variation int          // of the file's scenario, from 1; 0 for the saved run
	searched  bool         // the seed is from a search for the file's failure
	thorough  bool         // see trial.Mode.Thorough
	again     bool         // it has run before, and has written its files
	aimed     *trial.Input // has the plan and the scenario of that search, if it was at the file's points
	focus     trial.Focus
	bytes     []byte
	start     time.Duration // see trial.Hooks.Vary
}

// inputOf returns the input for the saved run of a file.
func inputOf(f *saved.Failure) input {
	return input{Run: report.Run{Seed: f.Seed, Saved: filepath.Base(f.Path)}, file: f}
}

// inputOfSample returns the input for a run whose first failure is that of a sample.
func inputOfSample(x report.Sample) input {
	in := input{Run: report.Run{Seed: x.Seed}}
	if x.Later() {
		in.focus = trial.Focus{Symptom: x.Symptom, Alone: true}
	}
	return in
}

// request returns what reproduces the run of an input.
func (se *session) request(in input) trial.Input {
	if in.file == nil {
		mode := se.opts.Mode
		mode.Start = in.start
		mode.Focus = in.focus
		return trial.Input{Mode: mode, Bytes: in.bytes}
	}
	req := trial.Input{Mode: in.file.Mode, Plan: in.file.Plan, Scenario: in.file.Scenario}
	if in.file.Version == 1 { // has no schedule
		req.Mode = se.opts.Mode
		req.Profile = in.file.Profile
	}
	req.Thorough = in.thorough
	req.Focus = in.focus
	if in.aimed != nil {
		req.Plan = in.aimed.Plan
		req.Scenario = in.aimed.Scenario
	} else if in.searched {
		req.Plan, req.Scenario = nil, nil
	} else if in.variation > 0 {
		req.Plan, req.Scenario = shrink.Variation(*req.Plan, req.Scenario, in.variation)
	}
	return req
}

// replacesFile reports whether a run may take the place of the saved failure in whose search it was found,
// perhaps under another name. A file that still applies stays, since the run may have another bug with
// its symptom. Under -dst.verify, the user has tried to fix the file's bug. An old run never applies.
func (se *session) replacesFile(in input) bool {
	if !in.searched {
		return false
	}
	stillApplies := in.aimed != nil && !in.file.OldRun
	return !stillApplies || se.set.Verify
}

// commandsOf returns the commands that run an input.
func (se *session) commandsOf(in input) testbin.Commands {
	commands := se.commands
	if se.fuzzing { // the name of the test selects the input
		return commands
	}
	if in.Saved != "" && !se.replacesFile(in) {
		commands = testbin.CommandsFor(se.t.Name()+"/"+in.Subtest(), &se.set, se.opts.Expect != nil)
	}
	flag := " " + in.Flag()
	if in.aimed != nil && se.set.Verify {
		flag = " -dst.verify"
	}
	commands.Rerun += flag
	commands.Race += flag
	commands.Debug += flag
	return commands
}

// suggestContinuing gives an incomplete diagnosis the command that continues from a rerun.
func (se *session) suggestContinuing(rep *report.Report, rerun string) {
	if !rep.Diagnosis.Complete && rep.Diagnose == nil {
		rep.Continue = fmt.Sprintf("%s -dst.shrink=%dm", rerun, 5*max(se.set.Shrink, time.Minute)/time.Minute)
	}
}
