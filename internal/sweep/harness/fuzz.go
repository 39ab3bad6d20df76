package harness

import (
	"math"
	"testing"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A fuzz input is a number and some bytes. In version 1 the number is the seed. In version 2 it is near
// inputBase, since the engine changes numbers in small steps, and the seed is its lower 32 bits.
const inputBase = 1 << 63

// Fuzz lets Go's fuzzing engine choose seeds, and bytes that change their random decisions.
func Fuzz(f *testing.F, sim trial.Simulation, opts Options) {
	f.Helper()
	if opts.Expect != nil {
		f.Fatal("dst: Fuzz does not accept ExpectFailure, since the fuzzing engine ends at the first failure; use Run")
	}
	for seed := range opts.Seeds {
		f.Add(inputBase+seed+1, make([]byte, 16))
	}
	f.Fuzz(func(t *testing.T, number uint64, bytes []byte) {
		h := newHarness(t, sim, opts)
		h.fuzzing = true
		in := h.fuzzInput(number, bytes)
		h.begin(sweep.New, sweep.Seeds{{Lo: in.Seed, Hi: in.Seed}})
		defer h.finish("")
		h.runTest(t, in, nil)
	})
}

// fuzzInput returns the run for an input of the engine. An input of version 1 may have failed with the
// former random numbers, or with the current ones if the engine derived it from an input in its cache.
// The engine itself searches only with the current ones.
func (h *harness) fuzzInput(number uint64, bytes []byte) input {
	if number >= inputBase/2 {
		return input{Run: sweep.Run{Seed: number & math.MaxUint32}, bytes: bytes}
	}
	in := input{Run: sweep.Run{Seed: number}, bytes: bytes}
	if testbin.Flag("fuzzworker") == "true" {
		return in
	}
	running.Lock()
	defer running.Unlock()
	former := in
	former.former = true
	if h.rerun(former.Seed, h.request(former)).Failed() {
		return former
	}
	return in
}
