package harness

import (
	"math"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/base/generation"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A fuzz input is a number and some bytes. In version 1 the number is the seed. In later versions the
// seed is its lower 32 bits, and its range gives the version. Numbers start in the middle of their
// range, since the engine changes them in small steps.
const (
	firstOfVersion2 = 2 << 61
	firstOfVersion3 = 5 << 61
	inputBase       = 6 << 61
)

// Fuzz lets Go's fuzzing engine choose seeds, and bytes that change their random decisions.
func Fuzz(f *testing.F, sim trial.Simulation, opts Options) {
	f.Helper()
	if opts.Expect != nil {
		f.Fatal("dst: Fuzz does not accept ExpectFailure, since the fuzzing engine ends at the first failure; use Run")
	}
	if opts.Replay != nil {
		f.Fatal("dst: Fuzz does not accept Replay; use Run")
	}
	for seed := range opts.Seeds {
		f.Add(inputBase+seed+1, make([]byte, 16))
	}
	f.Fuzz(func(t *testing.T, number uint64, bytes []byte) {
		h := newHarness(t, sim, opts)
		h.fuzzing = true
		in := h.runner.fuzzInput(number, bytes)
		h.begin(sweep.New, sweep.Seeds{{Lo: in.Seed, Hi: in.Seed}})
		defer h.finish("")
		h.runTest(t, in, nil)
	})
}

// fuzzInput returns the run for an input of the engine. An input of an older version may have failed
// in the mode of its release, or in a later one if the engine derived it from an input in its cache.
// The engine itself searches only in the current mode.
func (rn *runner) fuzzInput(number uint64, bytes []byte) input {
	in := input{Run: report.Run{Seed: number}, bytes: bytes}
	if number >= firstOfVersion2 {
		in.Seed &= math.MaxUint32
	}
	if number >= firstOfVersion3 || testbin.Flag("fuzzworker") == "true" {
		return in
	}
	running.Lock()
	defer running.Unlock()
	generations := []generation.Generation{generation.Before(generation.Quirks)}
	if number < firstOfVersion2 {
		generations = slices.Insert(generations, 0, generation.Before(generation.Numbers))
	}
	for _, g := range generations {
		old := in
		old.generation = g
		if rn.rerun(old.Seed, rn.request(old)).Failed() {
			return old
		}
	}
	return in
}
