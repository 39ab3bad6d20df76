package hunt

import (
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// A seed is the result of a test under one seed.
type seed struct {
	number      uint64
	verdict     report.Verdict
	fingerprint uint64
	stall       time.Duration  // for which goroutines were stalled
	failure     *event.Failure // the first, or nil
	failedCases int
	gaps        []string
	wire.Facts
	diagnosis *report.Diagnosis
	page      string        // of the diagnosis, in the builder's directory
	crash     []event.Frame // the stack of the fatal error that has ended the test binary
	faults    wire.Faults   // that were requested
}

// end records the outcome of the run.
func (s *seed) end(result *report.Seed) {
	s.verdict, s.gaps, s.fingerprint, s.stall = result.Verdict, result.Gaps, result.Fingerprint, result.Stalled
	if len(result.Failures) > 0 {
		s.failure = &result.Failures[0]
	}
	abridge(s.failure)
	for _, c := range slices.Concat(s.Cases, s.Races) {
		abridge(c.Failure)
		abridge(c.Former)
	}
}

// long reports whether the run had longer stalls than the default bound allows.
func (s *seed) long() bool { return s.LongStalls && s.stall > sched.DefaultMaxStall }

// abridge reduces a failure, if any, to one printable line.
func abridge(f *event.Failure) {
	if f != nil {
		f.Message, f.Text = printable(text.FirstLine(f.Message)), printable(text.FirstLine(f.Text))
		f.Brief, f.Detail = printable(f.Brief), ""
	}
}

// results returns the cases of a top-level test. A failure that belongs to none of them, such as a
// crash of the test binary, is that of the test.
func (s *seed) results(test string) []wire.Case {
	if s.failure == nil || len(s.failedTests()) > 0 {
		return s.Cases
	}
	return []wire.Case{{Name: test, Failure: s.failure, Fatal: true}}
}

// failedTests returns the sorted names of the top-level tests that failed.
func (s *seed) failedTests() (names []string) {
	for _, c := range slices.Concat(s.Cases, s.Races) {
		if top, _, _ := strings.Cut(c.Name, "/"); c.Failure != nil {
			names = append(names, top)
		}
	}
	return merge(names, nil)
}

// former returns the [wire.Case.Former] of the first failure.
func (s *seed) former() *event.Failure {
	for _, c := range s.Cases {
		if c.Failure != nil && siteOf(c.Failure) == siteOf(s.failure) {
			return c.Former
		}
	}
	return nil
}
