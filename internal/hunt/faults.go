package hunt

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt/onefault"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
)

// Virtual times of runs with a fault. The short patience keeps most runs cheap, and the long one
// lets timeouts and idle connections expire before a leak is reported.
const (
	hangTime      = 5 * time.Minute // beyond the time of the run without a fault
	shortPatience = 10 * time.Second
	longPatience  = 5 * time.Minute
	longBackoff   = time.Hour // for which a call may pause after its test has timed out
)

// spareDatagrams is how many datagrams any test may send after a fault, beyond its usual traffic.
const spareDatagrams = 50_000

// spareSteps is the same for steps.
const spareSteps = 500_000

// A subject is a test that has passed without a fault.
type subject struct {
	*Test
	rules onefault.Test
}

// A sighting is a finding with the run that shows it.
type sighting struct {
	onefault.Finding
	subject *subject
	point   wire.Point
	fault   wire.Fault
	run     *seed
}

// subjects returns the tests that can get faults.
func subjects(tests []*Test) (list []*subject, err error) {
	modules, code := map[string][]onefault.Package{}, map[*pkg]*onefault.Code{}
	for _, t := range tests {
		if t.passed == 0 || t.clean == nil {
			continue
		}
		dir := t.pkg.Module.Dir
		if modules[dir] == nil {
			if modules[dir], err = t.pkg.builder.imports(dir); err != nil {
				return nil, fmt.Errorf("cannot tell test code from production code: %w", err)
			}
		}
		if code[t.pkg] == nil {
			code[t.pkg] = onefault.NewCode(dir, t.pkg.ImportPath, modules[dir])
		}
		list = append(list, &subject{t, onefault.Test{Code: code[t.pkg], Clean: t.clean, Cost: t.perSeed}})
	}
	return list, nil
}

// imports lists the packages of the module in a directory, and their dependencies.
func (b *builder) imports(module string) ([]onefault.Package, error) {
	return gocmd.Decode[onefault.Package](b.simulated("list", "-e", "-deps", "-json=ImportPath,Name,Dir,Deps,DepOnly", module+"/..."))
}

func (s *subject) variant(f wire.Faults) wire.Variant {
	f.Deadline, f.MostDatagrams = s.clean.At+hangTime+f.Hold, 10*s.clean.Datagrams+spareDatagrams
	f.SpareSteps = 20*s.clean.Steps + spareSteps
	f.AtOnce = slices.ContainsFunc(s.clean.Points, func(p wire.Point) bool { return p.Call == f.Fault.Call && p.Datagram != nil && p.Datagram.Final })
	return wire.Variant{Test: s.name, Pattern: s.pattern, Skip: s.skip, Faults: f}
}

// declaration returns the position of the test's function.
func (s *subject) declaration() event.Frame {
	file, line := s.pkg.find(s.name)
	return event.Frame{Function: s.pkg.ImportPath + "." + s.name, File: file, Line: line}
}

// runLimit returns the real time after which a run with a fault is stopped, given that of one without.
// It lets the watchdog find a spin first, which takes ten seconds of CPU time, also on a busy machine.
func runLimit(clean time.Duration) time.Duration { return 2*time.Minute + 10*clean }

// unended returns the result of a run that an error or its time limit has stopped.
func unended(err error) *seed {
	f := &event.Failure{Kind: event.ToolError, Message: err.Error()}
	if timedOut(err) {
		f.Message = "the run took far longer than without the fault and was stopped; look for a loop that never blocks"
	}
	return &seed{verdict: report.Crashed, failure: f}
}

// runAll makes runs of the package's tests, in few processes. A result has no aftermath if its run
// crashes the binary, or takes far longer than the slowest test should. If ctx ends, the list is short.
func (s *subject) runAll(ctx context.Context, variants []wire.Variant, slowest time.Duration, env ...string) (list []*seed) {
	req := s.request()
	req.Variants = variants
	for len(list) < len(variants) {
		b := s.pkg.runBatch(ctx, req, uint64(len(list))+1, uint64(len(variants)), allow(runLimit(slowest)), env...)
		list = append(list, b.seeds...)
		if ctx.Err() != nil {
			break
		}
		if len(b.seeds) == 0 {
			list = append(list, unended(b.err))
		}
	}
	for i, run := range list {
		run.faults = variants[i].Faults
	}
	return list
}

// run is runAll for one fault of this test.
func (s *subject) run(ctx context.Context, f wire.Faults, env ...string) *seed {
	runs := s.runAll(ctx, []wire.Variant{s.variant(f)}, s.perSeed, env...)
	if len(runs) == 0 {
		return unended(ctx.Err())
	}
	return runs[0]
}

func runOf(s *seed) onefault.Run {
	r := onefault.Run{Aftermath: s.Aftermath, Passed: s.verdict == report.Passed, Crash: s.crash}
	switch { // the test's own failure is expected, and must not hide the others
	case len(s.Races) > 0:
		r.Failure = *s.Races[0].Failure
	case len(s.Unsupported) > 0:
		r.Failure = event.Failure{Kind: event.ToolError, Message: s.Unsupported[0]}
	case s.failure != nil:
		r.Failure = *s.failure
	}
	return r
}
