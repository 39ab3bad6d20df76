// Package merge combines the results of shards, finds what they lack, and compares their causes with
// those of an earlier report.
package merge

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/rerun"
)

// Results holds the contents of some files that -dst.json has written.
type Results struct {
	Files    []*File
	order    []report.TestID // in which the tests first occur
	attempts map[report.TestID][]*attempt
	codes    map[string]report.Code // for each package, that of most attempts, or in a tie the later one
	votes    map[vote]int
	remarks  report.Overview   // about the files
	texts    map[string]string // of the samples, which mostly repeat them
	exited   map[string]bool   // whether any dst test of these packages has run to its end

	failedCommands map[source]bool // the shards whose latest dst test has failed
}

// A File holds what is known about one file, apart from its sweeps.
type File struct {
	Path    string
	Entries int
	Damaged []uint64       // the numbers of the lines that were left out
	Running []string       // the tests whose sweeps have begun, but not ended
	Points  []report.Entry // those that have points
	Hunts   [][]byte       // the outputs of dst hunt -json
}

type vote struct {
	pkg  string
	code report.Code
}

// Read reads files of results, or logs that contain results. They must be in UTF-8.
func Read(paths []string) (*Results, error) {
	return ReadDecoded(paths, func(r io.Reader) io.Reader { return r })
}

// ReadDecoded is like [Read], but decode converts each file to UTF-8.
func ReadDecoded(paths []string, decode func(io.Reader) io.Reader) (*Results, error) {
	all := &Results{
		attempts: map[report.TestID][]*attempt{}, exited: map[string]bool{},
		codes: map[string]report.Code{}, votes: map[vote]int{}, texts: map[string]string{},
		failedCommands: map[source]bool{},
	}
	for _, path := range paths {
		if err := all.readFile(path, decode); err != nil {
			return nil, err
		}
	}
	for _, list := range all.attempts {
		for _, a := range list {
			a.close()
		}
	}
	return all, nil
}

// begin adds the attempt whose first entry is e.
func (all *Results) begin(e *report.Entry, path string) *attempt {
	a := &attempt{path: path, isFormer: e.Plan == nil}
	if e.Plan != nil {
		a.Plan = *e.Plan
		a.shard = e.Shard
	}
	if !a.Diagnosis {
		own := vote{e.Package, a.Code.Identity()}
		all.votes[own]++
		if all.votes[own] >= all.votes[vote{e.Package, all.codes[e.Package]}] {
			all.codes[e.Package] = own.code
		}
	}
	id := report.TestID{Package: e.Package, Test: e.Test, Call: a.Call, Settings: a.Settings}
	if all.attempts[id] == nil {
		all.order = append(all.order, id)
	}
	all.attempts[id] = append(all.attempts[id], a)
	return a
}

// tests returns the tests that have results, sorted by name.
func (all *Results) tests() []report.TestID {
	return slices.SortedFunc(slices.Values(all.order), func(a, b report.TestID) int { return cmp.Compare(a.Label(), b.Label()) })
}

// A sweep holds all attempts at one test.
type sweep struct {
	report.Outcome
	attempts  []*attempt // that count, the largest first
	strangers []*attempt // that ran other code
	diagnoses []*attempt // of -dst.diagnose
	verdicts  map[uint64]report.Verdict
	samples   []*report.Sample // in the order of their seeds
}

// sweepOf merges the seeds of a test.
func (all *Results) sweepOf(id report.TestID) *sweep {
	s := &sweep{Outcome: report.Outcome{TestID: id, Code: all.codes[id.Package]}}
	for i, a := range all.attempts[id] {
		repeats := func(later *attempt) bool {
			return later.path == a.path && later.job() == a.job() && later.Code.Identity() == s.Code
		}
		switch {
		case a.Diagnosis:
			s.diagnoses = append(s.diagnoses, a)
		case a.Code.Identity() != s.Code:
			if !slices.ContainsFunc(all.attempts[id][i:], repeats) {
				s.strangers = append(s.strangers, a)
			}
		default:
			s.attempts = append(s.attempts, a)
		}
	}
	slices.SortStableFunc(s.attempts, func(a, b *attempt) int { return cmp.Compare(b.done.Len(), a.done.Len()) })
	s.mergeSeeds()
	s.mergeSummaries()
	return s
}

// mergeSeeds counts each seed once. If two runs of it differ, as with a data race, the failure counts.
func (s *sweep) mergeSeeds() {
	s.verdicts = map[uint64]report.Verdict{}
	owners := map[uint64]*attempt{}
	var done dialect.Seeds
	for _, a := range s.attempts {
		s.Shards = max(s.Shards, a.Shards)
		done = append(done, a.done...)
		for _, v := range a.verdicts {
			if old, seen := s.verdicts[v.seed]; !seen || isFailure(v.Verdict) && !isFailure(old) {
				s.verdicts[v.seed] = v.Verdict
				owners[v.seed] = a
			}
		}
	}
	for _, a := range s.attempts {
		for _, x := range a.samples {
			if owners[x.Seed] == a && x.Verdict != report.Expected { // what follows an expected failure is a notice
				s.samples = append(s.samples, x)
			}
		}
	}
	slices.SortStableFunc(s.samples, func(a, b *report.Sample) int { return cmp.Compare(a.Seed, b.Seed) })
	for _, v := range s.verdicts {
		s.Count.Add(v)
	}
	s.Seeds = dialect.Seeds{}.With(done)
	s.Count.Ran = s.Seeds.Len()
	s.Count.Seeds = s.Count.Ran
}

// sortFailures groups the failures as a single sweep does, with the diagnoses of all attempts.
func (s *sweep) sortFailures() {
	sorter := triage.New(&s.Count)
	for _, x := range s.samples {
		sorter.AddSample(x)
	}
	// A diagnosis may be that of other results.
	isStale := func(r report.Run) bool { return r.Saved == "" && len(s.attempts) > 0 && !isFailure(s.verdicts[r.Seed]) }
	var findings []*report.Finding
	var reports []*report.Report
	for _, a := range slices.Concat(s.diagnoses, s.attempts) {
		findings = append(findings, a.findings...)
		reports = append(reports, a.reports...)
		reports = append(reports, a.unreported()...)
		s.Fixed = append(s.Fixed, a.fixed...)
		s.Replayed = s.Replayed || a.replayed
	}
	slices.Sort(s.Fixed)
	s.Fixed = slices.DeleteFunc(slices.Compact(s.Fixed), func(seed uint64) bool {
		return slices.ContainsFunc(reports, func(r *report.Report) bool { return r.Saved != "" && r.Seed == seed })
	})
	findings = slices.DeleteFunc(findings, func(f *report.Finding) bool { return isStale(f.Run) })
	reports = slices.DeleteFunc(reports, func(r *report.Report) bool { return isStale(report.Run{Seed: r.Seed, Saved: r.Saved}) })
	sorter.Adopt(findings, reports)
	adopted := slices.Clone(sorter.Reports)
	sorter.Summarize()
	if s.isFormer() { // only their reports tell the causes of one message apart
		sorter.Reports = adopted
	}
	s.Rows = sorter.Rows(s.TestID)
	s.FailedByProfile = sorter.FailedByProfile
	for _, r := range s.Rows {
		s.completeRow(r)
	}
}

func (s *sweep) isFormer() bool { return len(s.attempts) > 0 && s.attempts[0].isFormer }

// unreported returns a report for each saved failure that has failed without one, as in a killed shard.
func (a *attempt) unreported() (list []*report.Report) {
	for _, run := range a.saved {
		isAbout := func(r *report.Report) bool { return r.Saved != "" && r.Seed == run.Seed }
		if !slices.ContainsFunc(a.reports, isAbout) {
			name := strconv.FormatUint(run.Seed, 10)
			list = append(list, &report.Report{Seed: run.Seed, Saved: name, Failures: run.Failures, Rerun: a.Command + " " + report.KeptFlag})
		}
	}
	return list
}

// completeRow gives a row a report, if its shards have written none.
func (s *sweep) completeRow(r *report.Row) {
	if s.isFormer() {
		r.Uncounted = true
		r.Needs = r.Requirement(s.Count.Passing)
		r.Families = point.AllFamilies
	}
	if len(r.Reports) == 0 && !r.Known {
		failure := event.Failure{Kind: r.Failure.Kind, Place: r.Failure.Place, Name: r.Failure.Subject, Message: r.Message}
		rerun := fmt.Sprintf("%s -dst.seed=%d", cmp.Or(s.attempts[0].Command, "dst test"), r.Mildest)
		r.Reports = []*report.Report{{Seed: r.Mildest, Ran: r.Ran, Failures: []event.Failure{failure}, Rerun: rerun, Untimed: true, Sampled: &r.Failure}}
	}
	for _, rep := range r.Reports {
		rep.Package = s.Package
		rep.Test = s.Test
	}
}

// Failures returns the seeds of a test and their samples. The outcome has no rows, and is nil if the test
// has no results.
func (all *Results) Failures(id report.TestID) (*report.Outcome, []*report.Sample, error) {
	s := all.sweepOf(id)
	if s.isFormer() {
		return nil, nil, errors.New("expected results that record the faults of their seeds, found those of an earlier release; rerun a seed to diagnose it")
	}
	if len(s.attempts) > 0 {
		return &s.Outcome, s.samples, nil
	}
	for _, other := range all.tests() {
		if other.Package == id.Package && other.Test == id.Test && other.Settings != id.Settings {
			return nil, nil, fmt.Errorf("expected the results of %s, found those of %s; use the flags of the shards", id.Label(), other.Label())
		}
	}
	return nil, nil, nil
}

// OfCommand is like Overview, for the results of one dst test. That may be a shard or a diagnosis, so
// it does not look for the rest of the sweep.
func (all *Results) OfCommand() *report.Overview {
	o := all.remarks
	o.Errors = slices.Concat(o.Errors, o.Notices) // a damaged line may have had a failure
	o.Notices = nil
	for _, id := range all.order {
		s := all.sweepOf(id)
		s.Count.Notices = nil
		for _, a := range all.attempts[id] {
			if !a.isComplete() {
				o.Incomplete = appendNew(o.Incomplete, report.Remark{TestID: id, Message: a.ending()})
			}
			if a.summary != nil {
				s.Count.Notices = append(s.Count.Notices, a.summary.Notices...)
				s.Count.OtherFailure = s.Count.OtherFailure || a.summary.OtherFailure
			}
		}
		s.sortFailures()
		s.addErrors(&o)
		o.Tests = append(o.Tests, &s.Outcome)
	}
	return &o
}

// Overview returns the merged results, without a status.
func (all *Results) Overview() *report.Overview {
	o := all.remarks
	shards := map[string][]*attempt{} // by package
	for _, id := range all.tests() {
		s := all.sweepOf(id)
		s.sortFailures()
		o.Tests = append(o.Tests, &s.Outcome)
		s.addGaps(&o)
		s.addErrors(&o)
		s.suggestDiagnosis(&o, all.Files)
		for _, a := range s.attempts {
			if a.shard > 0 {
				shards[id.Package] = append(shards[id.Package], a)
			}
		}
	}
	all.addPackageGaps(&o, shards)
	all.addCommandErrors(&o)
	return &o
}

// addCommandErrors adds a failure of dst test that nothing else explains, as of a package that does not build.
// Only release 6924ad32 writes such entries, which name no package.
func (all *Results) addCommandErrors(o *report.Overview) {
	hasFailed := func(a *attempt) bool {
		if !a.isComplete() || len(a.reports) > 0 {
			return true
		}
		return a.summary.Failed > 0 || a.summary.OtherFailure
	}
	explained := len(o.Errors) > 0
	for _, list := range all.attempts {
		explained = explained || slices.ContainsFunc(list, hasFailed)
	}
	if len(all.failedCommands) > 0 && !explained {
		const message = "dst test has failed, though no package has results that show why; see its output"
		o.Errors = append(o.Errors, report.Remark{Message: message})
	}
}

// addErrors adds the failures of the test that are not those of seeds.
func (s *sweep) addErrors(o *report.Overview) {
	var messages []string
	for _, n := range s.Count.Notices {
		if n.Action == notice.Fail {
			messages = append(messages, n.Text())
		}
	}
	if messages == nil && s.Count.OtherFailure {
		messages = []string{report.FailedOutside}
	}
	if p := s.Count.Probes; p != nil && p.Seeds >= report.EnoughForProbes && len(p.Missed) > 0 {
		messages = append(messages, report.MissedProbes(p.Seeds, "\n    "+strings.Join(p.Missed, "\n    ")))
	}
	for _, message := range messages {
		o.Errors = appendNew(o.Errors, report.Remark{TestID: s.TestID, Message: message})
	}
}

// suggestDiagnosis adds the command that diagnoses the causes, if the shards have left that out.
func (s *sweep) suggestDiagnosis(o *report.Overview, files []*File) {
	lacksOne := func(r *report.Row) bool {
		diagnosable := !r.Known && r.Seeds > 0 && r.Checks[0].Kind.Repeats()
		return diagnosable && r.Reports[0].Diagnosis == nil
	}
	if s.isFormer() || slices.ContainsFunc(s.diagnoses, (*attempt).isComplete) || !slices.ContainsFunc(s.Rows, lacksOne) {
		return
	}
	a := s.attempts[0]
	command := fmt.Sprintf("%s %s%s", a.Command, rerun.Word("-dst.diagnose="+patternFor(files)), a.appendFlag())
	const message = "some causes have no diagnosis; this command minimizes and saves them"
	o.Notices = append(o.Notices, report.Remark{TestID: s.TestID, Message: message, Commands: []string{command}})
}

// patternFor returns a value of -dst.diagnose that names some files.
func patternFor(files []*File) string {
	var list []string
	for _, f := range files {
		list = append(list, absolute(f.Path))
	}
	pattern := filepath.Join(filepath.Dir(list[0]), "*"+filepath.Ext(list[0]))
	slices.Sort(list)
	if matches, _ := filepath.Glob(pattern); len(list) > 1 && slices.Equal(matches, list) {
		return pattern
	}
	return strings.Join(list, ":")
}
