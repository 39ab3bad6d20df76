package sweep

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

// A record is the file in which a test process notes the progress of its sweeps, as JSON lines.
// After a crash, the next process leaves out the tests that had ended, fails the subtest that
// crashed, and continues its sweep, so that each test reports one result.
type record struct {
	mu       sync.Mutex
	file     *os.File // nil without a supervisor
	mapped   []byte   // the start of file, for marks
	size     atomic.Int64
	count    int               // of sweeps in all processes
	sweeps   []*Sweep          // of earlier processes
	resumed  []*Sweep          // those whose tests have yet to run in this process
	events   map[string]int    // runs in each event file
	ended    map[string][]bool // whether tests of earlier processes failed, for each run under -count
	failed   atomic.Bool       // a test or a fuzz target has failed; see testFailing
	finished bool              // m.Run has returned; see testsEnded
	watched  bool              // t.Fail calls testFailing
	held     *heldSummary      // the summary that has yet to be written; see emit

	turn     int      // see turn.go
	selected []string // the tests of this turn, unless it is the first
	deferred []string // those of the next one

	simulating string // the test that has run the latest world
	bystander  string // another test that a world has failed
}

// An entry is a line of a record. It has one of the groups of fields that follow Sweep.
type entry struct {
	Sweep int

	Plan *Plan `json:",omitzero"`

	State *State `json:",omitzero"`

	Points *report.Points `json:",omitzero"`

	Code []report.Site `json:",omitzero"` // to add to that of Points

	Failed *report.Sample `json:",omitzero"`

	Finding *report.Finding `json:",omitzero"`

	Report *report.Report `json:",omitzero"`
	Index  int            `json:",omitzero"`

	Events string `json:",omitzero"` // the file to which a run was added

	Ended      string `json:",omitzero"` // a test
	TestFailed bool   `json:",omitzero"`

	Deferred string `json:",omitzero"` // a test

	NextTurn bool `json:",omitzero"`

	AnyFailed bool `json:",omitzero"`

	Finished bool `json:",omitzero"`

	Held *heldSummary `json:",omitzero"`

	Released bool `json:",omitzero"` // the latest Held is in its stream
}

// A slot is the place of a line that is overwritten, so that a record does not grow with each seed.
type slot struct {
	at   int64
	size int
	used int // by the line and its marks
}

// current is the record of this process.
var current = newRecord()

func newRecord() *record { return &record{events: map[string]int{}, ended: map[string][]bool{}} }

// open reads a record and prepares to extend it.
func (r *record) open(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	for line := range bytes.Lines(data) {
		var e entry
		switch {
		case json.Unmarshal(line, &e) != nil: // the process was killed while it wrote the line
		case e.Plan != nil:
			s := r.newSweep(*e.Plan)
			s.headed = true
			r.sweeps, r.resumed = append(r.sweeps, s), append(r.resumed, s)
		case e.Deferred != "":
			r.deferred = append(r.deferred, e.Deferred)
		case e.NextTurn:
			r.advance()
		case e.AnyFailed:
			r.failed.Store(true)
		case e.Finished:
			r.finished = true
		case e.Held != nil || e.Released:
			r.held = e.Held
		case e.Events != "":
			r.events[e.Events]++
		case e.Ended != "":
			// The test will not run, so its subtests and sweeps must not be mistaken for those of
			// its next run under -count.
			maps.DeleteFunc(r.ended, func(name string, _ []bool) bool { return strings.HasPrefix(name, e.Ended+"/") })
			r.resumed = slices.DeleteFunc(r.resumed, func(s *Sweep) bool { return strings.HasPrefix(s.Test.Name+"/", e.Ended+"/") })
			r.ended[e.Ended] = append(r.ended[e.Ended], e.TestFailed)
		case e.Sweep < len(r.sweeps):
			r.sweeps[e.Sweep].apply(e)
			r.sweeps[e.Sweep].applyMarks(line)
		}
	}
	r.size.Store(int64(len(data)))
	if r.file, err = os.OpenFile(path, os.O_RDWR, 0); err == nil {
		r.mapped = mapRecord(r.file)
	}
	return err
}

// write writes an entry to its slot, or to the end of the file if it does not fit, and reports
// whether it succeeded.
func (r *record) write(e entry, s *slot) bool {
	if r == nil || r.file == nil {
		return false
	}
	line, _ := json.Marshal(&e) // entries hold plain data
	if e.Failed != nil || e.Finding != nil || e.Report != nil || e.Held != nil {
		line = []byte(secret.Known().JSON(string(line)))
	}
	line = append(append(make([]byte, 0, s.size), '\n'), line...)
	need := len(line)
	if e.State != nil {
		need += minMarks
	}
	if need > s.size {
		s.size = need + need/8
		s.at = r.size.Add(int64(s.size)) - int64(s.size)
	}
	s.used = len(line)
	if _, err := r.file.WriteAt(append(line, bytes.Repeat([]byte{' '}, s.size-len(line))...), s.at); err != nil {
		s.used = s.size // no marks
		return false
	}
	return true
}

// add applies an entry and records it.
func (s *Sweep) add(e entry) {
	e.Sweep = s.id
	s.apply(e)
	s.record.write(e, new(slot))
}

func (s *Sweep) apply(e entry) {
	switch {
	case e.State != nil:
		s.State = *e.State
	case e.Points != nil:
		if s.points != nil {
			e.Points.Code = s.points.Code
		}
		s.points = e.Points
	case e.Code != nil:
		if s.points != nil { // or its line could not be written
			s.points.AddCode(e.Code)
		}
	case e.Failed != nil:
		s.AddSample(e.Failed)
	case e.Finding != nil:
		s.PutFinding(e.Finding)
	case e.Index < len(s.Reports):
		s.Reports[e.Index] = e.Report
	default:
		s.Reports = append(s.Reports, e.Report)
	}
}

// New returns a sweep that is not recorded.
func New(p Plan) *Sweep {
	s := &Sweep{Plan: p}
	s.Sorter = triage.New(&s.Count)
	return s
}

func (r *record) newSweep(p Plan) *Sweep {
	s := New(p)
	s.record, s.id = r, r.count
	r.count++
	return s
}

// Begin returns the sweep for a call of dst.Run, as an earlier process left it if there was one.
func Begin(p Plan) *Sweep { return current.begin(p) }

func (r *record) begin(p Plan) *Sweep {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, s := range r.resumed {
		if s.Test == p.Test {
			r.resumed = slices.Delete(r.resumed, i, i+1)
			return s
		}
	}
	r.write(entry{Plan: &p}, new(slot))
	return r.newSweep(p)
}

// CountEvents records that a run is added to an event file, and returns how many it had, also from
// before a crash. It must not be called concurrently.
func CountEvents(path string) int {
	current.write(entry{Events: path}, new(slot))
	current.events[path]++
	return current.events[path] - 1
}

// recall reports whether this run of a test ended in an earlier process, and how.
func (r *record) recall(test string) (ended, failed bool) {
	if sched.Current() != nil {
		return false, false
	}
	if r.belongsToOtherTurn(test) {
		return true, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	results := r.ended[test]
	if len(results) == 0 {
		return false, false
	}
	r.ended[test] = results[1:]
	return true, results[0]
}

// testEnded records the result of a test. Seeds are left out: the state of their sweep covers them.
func (r *record) testEnded(test string, failed bool) {
	if sched.Current() != nil || strings.HasPrefix(path.Base(test), "seed=") {
		return
	}
	r.emitBystander()
	r.write(entry{Ended: test, TestFailed: failed}, new(slot))
}

// showWorth says what the pass of the package is worth.
func (r *record) showWorth() {
	var seeds uint64
	var work trial.Work
	tests := map[string]bool{}
	subject := ""
	for _, s := range r.sweeps {
		if s.Vouched > 0 {
			seeds += s.Vouched
			work.Add(s.Count.Work)
			subject = s.Test.Name
			tests[subject] = true
		}
	}
	if len(tests) > 1 {
		subject = fmt.Sprintf("(%d tests)", len(tests))
	}
	if seeds > 0 {
		testbin.Remark(fmt.Sprintf("%s %s: %s", testbin.Package(), subject, report.Worth(seeds, work)))
	}
}

// unfinished reports whether a sweep of an earlier process has yet to report its results.
func (r *record) unfinished() bool {
	return slices.ContainsFunc(r.sweeps, func(s *Sweep) bool { return s.Phase < Finished })
}
