package harness

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"path"
	"testing"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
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

const (
	corpusDir       = "testdata/fuzz"
	fuzzSearchSeeds = 10_000 // an input records no rate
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
		f.Add(inputBase+seed+1, noChanges())
	}
	searches := newSearchLog()
	f.Fuzz(func(t *testing.T, number uint64, bytes []byte) {
		h := newHarness(t, sim, opts)
		h.fuzzing = true
		h.regressions.searches = searches
		in := input{Run: report.Run{Seed: number}, bytes: bytes}
		if number >= firstOfVersion2 {
			in.Seed &= math.MaxUint32
		}
		var lost string
		// The engine derives inputs from old ones, and must not save one for the failure of another.
		if number < firstOfVersion3 && testbin.Flag("fuzzworker") != "true" {
			in, lost = h.pursueOldInput(f.Name(), in)
		}
		h.begin(sweep.New, sweep.Seeds{{Lo: in.Seed, Hi: in.Seed}})
		defer h.finish("")
		h.runTest(t, in, nil)
		if lost != "" && !t.Failed() {
			h.console.notice(notice.SavedLost.With(lost, "remove the file if the bug is fixed"))
			t.SkipNow()
		}
	})
}

// noChanges returns the bytes with which a seed has its own run.
func noChanges() []byte { return make([]byte, 16) }

// pursueOldInput returns the input that stands for one of version 1 or 2: itself if it fails, or else the
// first seed that does. If there is none, lost says so. An input does not record its failure, so any
// failure counts, and the old file stays beside the new one.
func (h *harness) pursueOldInput(target string, old input) (in input, lost string) {
	running.Lock()
	defer running.Unlock()
	if h.runner.rerun(old.Seed, h.request(old)).Failed() {
		return old, ""
	}
	h.begin(sweep.New, nil)
	ofSeed := func(seed uint64) input { return input{Run: report.Run{Seed: seed}, bytes: noChanges()} }
	seed, found, extent := h.regressions.search(fuzzSearchSeeds, ofSeed, func(*event.Failure) bool { return true })
	note := fmt.Sprintf("%s is out of date: %s", path.Join(corpusDir, h.t.Name()), oldRunDoubt)
	if !found {
		return old, note + ". " + extent
	}
	name, err := saveFuzzInput(target, seed)
	if err != nil {
		h.t.Errorf("dst: cannot save the input: %v", err)
		return ofSeed(seed), ""
	}
	h.t.Logf("%s. A search found a failure under seed %d, and saved it as %s", note, seed, name)
	return ofSeed(seed), ""
}

// saveFuzzInput adds a seed to the corpus of a target, in the format and under the name that Go would give it.
func saveFuzzInput(target string, seed uint64) (name string, err error) {
	content := fmt.Sprintf("go test fuzz v1\nuint64(%d)\n[]byte(%q)\n", inputBase+seed, noChanges())
	digest := sha256.Sum256([]byte(content))
	name = path.Join(corpusDir, target, hex.EncodeToString(digest[:8]))
	return name, artifact.WriteString(name, 0o644, content)
}
