package sweep

import (
	"flag"
	"testing"
)

// Fuzz has go's fuzzing engine look for a failure: it chooses the seed, and bytes that change
// what is drawn. It begins with the first seeds as they are.
func Fuzz(f *testing.F, sim Simulation, o Options) {
	f.Helper()
	if o.Expect != nil {
		f.Fatal("dst: Fuzz does not accept ExpectFailure, since the fuzzing engine ends at the first failure; use Run")
	}
	spare, err := shrinkingTime()
	if err != nil {
		f.Fatalf("dst: %v", err)
	}
	if flag.Lookup("test.fuzz").Value.String() != "" {
		spare = 0 // the engine ends at the first failure, and keeps it: the next run says why it fails
	}
	for seed := range o.Seeds {
		f.Add(seed+1, make([]byte, 16))
	}
	f.Fuzz(func(t *testing.T, seed uint64, bytes []byte) {
		running.Lock()
		defer running.Unlock()
		r := &runner{t: t, flags: flagsOf(t), sim: sim, c: o, bytes: bytes, spare: spare, reruns: spare > 0}
		r.sweep = &sweep{command: r.command(), seeds: []span{{seed, seed}}}
		w, skipped, logged := r.once(t, seed, Request{})
		switch {
		case len(w.Failures) > 0 && !r.reruns:
			t.Errorf("seed %d: %s\n%s", seed, w.Failures[0].Text, w.Failures[0].inline())
		case len(w.Failures) > 0:
			r.failed++
			r.tell(t, w, "", nil)
		case skipped:
			t.Skip("t.Skip was called under this seed\n" + logged)
		}
	})
}
