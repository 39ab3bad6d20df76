// Package sweep schedules seeds: it selects them, distributes them among shards and worker
// processes, and records their results so that a sweep continues after its process crashes.
// Package harness runs the seeds.
package sweep

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A Sweep is one call of dst.Run. One that did not come from [Begin] is not recorded.
type Sweep struct {
	Plan
	State
	*triage.Sorter
	Err error // from writing the results stream

	record   *record
	id       int  // its index in the record
	slot     slot // of its State
	progress progress
	headed   bool // the stream has the Head

	recordedDone uint64 // State.Done in the record, with its marks

	points     *report.Points // nil unless they are collected
	pointsSlot slot
	unsaved    time.Duration // that the seeds took whose points are not in the record
}

// A Plan is the part of a sweep that never changes.
type Plan struct {
	Test    artifact.Test
	Seeds   Seeds
	Command string      // runs the test again, given a flag that selects seeds
	Stream  string      // the path of the results stream, or ""
	Shard   uint64      // see [report.Entry]
	Head    report.Plan // the first entry of the stream, unless it is zero

	Until  time.Time     `json:",omitzero"` // when it stops starting seeds, under -dst.time
	Budget time.Duration `json:",omitzero"` // of CPU time, under -dst.budget
}

// timed reports whether the sweep may end before its last seed.
func (p *Plan) timed() bool { return !p.Until.IsZero() || p.Budget > 0 }

// A State says how far a sweep has come.
type State struct {
	Phase    Phase
	Current  report.Run
	Replayed int           // saved failures that are done
	Done     uint64        // seeds, including those that -run or -skip excluded
	CPU      time.Duration // that the sweep has used, as of its latest check of -dst.budget
	RaceCPU  time.Duration // the part of it that -dst.race has used
	Crashes  int           // of the test process
	Vouched  uint64        // the seeds that count for the line of a package that passes
	Count    report.Sweep
	Probes   trial.Tallies
	Latest   effort // of the latest run: see seedPassed
}

// A Phase says what a sweep is doing with its current run.
type Phase int

// The phases.
const (
	Idle Phase = iota
	Running
	Diagnosing // the run is counted already
	Crashed    // the run ended the process, and its subtest has no result yet
	Finished   // the sweep has reported its results
	Over       // its test has ended
)

// Left returns the seeds that have not finished.
func (s *Sweep) Left() Seeds { return s.Seeds.Slice(s.Done, s.Seeds.Len()) }

// TimeIsUp reports whether the time of -dst.time has passed. At least one seed runs.
func (s *Sweep) TimeIsUp() bool {
	return !s.Until.IsZero() && s.Done > 0 && time.Now().After(s.Until) //dst:ignore wallclock outside of worlds
}

// Enter records a new phase.
func (s *Sweep) Enter(p Phase) {
	s.Phase, s.recordedDone = p, s.Done
	s.record.write(entry{Sweep: s.id, State: &s.State}, &s.slot)
}

// Start records that a run starts in this process.
func (s *Sweep) Start(r report.Run) {
	s.savePoints() // the run may end the process
	s.Current = r
	if next, ok := s.Seeds.At(s.Done); ok && r == (report.Run{Seed: next}) {
		s.enterByMark(Running, seedStarted, s.Done)
	} else {
		s.Enter(Running)
	}
	s.emit(report.Entry{Started: &r.Seed})
}

// End records the result of a run in this process or in a worker.
func (s *Sweep) End(r *Result) {
	if s.Phase != Running {
		s.emit(report.Entry{Started: &r.Run.Seed})
	}
	var samples []*report.Sample
	if !r.Run.Saved {
		samples = r.Run.Samples(r.Faults, r.Took)
	}
	for _, x := range samples {
		s.emit(report.Entry{Sample: x})
	}
	s.emit(report.Entry{Ended: &r.Run})
	previous := s.Latest
	s.Latest = effort{r.Work, r.Faults.All()}
	if r.isPlain() && s.Latest == previous {
		defer s.enterByMark(Idle, seedPassed, s.Done)
	} else {
		defer s.Enter(Idle)
	}
	if r.Run.Saved {
		s.Replayed++
		return
	}
	s.Done++
	s.Count.Add(r.Run.Verdict)
	if r.Run.CutShort {
		s.Count.CutShort++
	}
	s.Probes.Add(r.Run.Seed, r.Probes)
	s.Count.Notices.AddSeed(r.Run.Seed, r.Notices)
	s.addPoints(r)
	s.AddSamples(samples)
	if r.Run.Verdict == report.Passed {
		s.Count.Work.Add(r.Work)
		s.Count.Passing.Add(r.Faults)
		s.Count.AddPassed(r.Faults.All(), 1)
		s.Count.Notices.Clear(r.Notices)
	}
}

// AddSamples records the failures of seeds.
func (s *Sweep) AddSamples(samples []*report.Sample) {
	for _, x := range samples {
		s.add(entry{Failed: x})
	}
}

// Outcome returns the results so far.
func (s *Sweep) Outcome() *report.Outcome {
	id := report.TestID{Package: testbin.Package(), Test: s.Test.Name, Call: s.Test.Call}
	return &report.Outcome{
		TestID: id, Seeds: s.Seeds.Slice(0, s.Done), Count: s.Count, Rows: s.Rows(id),
		FailedByProfile: s.FailedByProfile, Points: s.points,
	}
}

// AddReport records a report, in place of one that it replaces.
func (s *Sweep) AddReport(r *report.Report) {
	i := slices.IndexFunc(s.Reports, func(old *report.Report) bool { return r.Replaces(old) })
	if i < 0 {
		i = len(s.Reports)
	}
	s.add(entry{Report: r, Index: i})
}

// AddFinding records a finding, in place of an earlier one for the same run and failure.
func (s *Sweep) AddFinding(f report.Finding) { s.add(entry{Finding: &f}) }

// Finish ends the sweep's results stream. Incomplete says why it stopped early, or is "".
func (s *Sweep) Finish(incomplete string) {
	s.ClearProgress()
	for _, f := range s.Findings() {
		s.emit(report.Entry{Finding: f})
	}
	for _, r := range s.Reports {
		s.emit(report.Entry{Report: r})
	}
	if s.points != nil {
		s.emit(report.Entry{Points: s.points})
	}
	s.Count.Seeds, s.Count.Incomplete = s.Seeds.Len(), incomplete
	s.Count.Failures, s.Count.LaterFailures = s.Groups()
	s.Count.CPU = s.CPU
	s.Count.Effects = report.EffectsOf(s.Probes)
	if s.timed() {
		s.Count.Seeds = s.Count.Ran
	}
	s.emit(report.Entry{Sweep: &s.Count})
	s.Enter(Finished)
}

func (s *Sweep) emit(e report.Entry) {
	if s.Stream == "" {
		return
	}
	if !s.headed && s.Head.Command != "" {
		s.headed = true
		s.Head.Watched = current.watched
		s.emit(report.Entry{Plan: &s.Head})
	}
	routine := e.Started != nil || e.Ended != nil && e.Ended.Verdict == report.Passed && !e.Ended.Saved
	if s.Err != nil || routine && s.Head.Brief {
		return
	}
	e.Package = testbin.Package()
	e.Test = s.Test.Name
	e.Shard = s.Shard
	e.Private = s.Head.Command == ""
	if s.Head.Command == "" || s.Head.Diagnosis { // no verdict depends on the end of this process
		s.Err = report.Append(s.Stream, e)
	} else {
		s.Err = current.emit(s.Stream, e)
	}
}

// String says how far the sweep has come, and how to continue it.
func (s *Sweep) String() string {
	status := fmt.Sprintf("%s: %d of seeds %v ran", s.Test.Name, s.Count.Ran, s.Seeds)
	if len(s.Failed) > 0 {
		status += fmt.Sprintf(", %d failed: %s", len(s.Failed), report.ListSeeds(s.Failed, 100))
	}
	if s.Phase == Running {
		status += fmt.Sprintf("; seed %d was running", s.Current.Seed)
	}
	if left := s.Left(); len(left) > 0 {
		status += fmt.Sprintf("\n    remaining seeds: %s -dst.seeds=%v", s.Command, left)
	}
	return status
}
