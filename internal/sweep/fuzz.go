package sweep

import (
	"testing"

	"github.com/dstkit/dst/internal/text"
)

// Fuzz has go's fuzzing engine look for a failure: it chooses the seed, and bytes that change
// what is drawn. It begins with the first seeds as they are.
func Fuzz(f *testing.F, sim Simulation, o Options) {
	f.Helper()
	if o.Expect != nil {
		f.Fatal("dst: Fuzz does not accept ExpectFailure, since the fuzzing engine ends at the first failure; use Run")
	}
	for seed := range o.Seeds {
		f.Add(seed+1, make([]byte, 16))
	}
	f.Fuzz(func(t *testing.T, seed uint64, bytes []byte) {
		running.Lock()
		defer running.Unlock()
		r := newRunner(t, sim, o)
		r.bytes = bytes
		if testFlag("fuzz") != "" {
			r.reruns = false // the engine ends at the first failure, and keeps it: the next run says why it fails
		}
		r.sweep = &sweep{command: r.command(), seeds: []span{{seed, seed}}}
		w, skipped, logged := r.judge(t, seed, nil)
		switch {
		case len(w.Failures) > 0 && !r.reruns:
			t.Errorf("seed %d: %s", seed, text.Printable(w.Failures[0].Message+"\n"+inline(w.Failures[0])))
		case len(w.Failures) > 0:
			r.failed++
			r.tell(t, w, "", nil)
		case skipped:
			t.Skip("t.Skip was called under this seed\n" + logged)
		}
	})
}
