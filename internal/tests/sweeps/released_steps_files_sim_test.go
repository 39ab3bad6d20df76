//go:build dst

package sweeps

import "testing"

// The saved step must itself cause the failure. A search could find these bugs without it.
func TestReleasedStepsFindTheirBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("searches for saved failures")
	}
	t.Parallel()
	for _, c := range []struct{ test, seed, failure, cause string }{
		{"timeout", "1", "an order is lost", "failed with a timeout on db"},
		{"deadlock", "1", "an order is lost", "failed with a deadlock on db"},
		{"drop", "10", "the replica has another log", "was dropped"},
		{"duplicate", "10", "the replica has another log", "was duplicated"},
		{"late", "7", "the replica has another log", "was overtaken"},
	} {
		t.Run(c.test, func(t *testing.T) {
			p := releasedProject(t, "released-steps", "v7-v8")
			name := "TestChild/" + c.test + "/kept=" + c.seed
			p.run("-test.run="+name, "-dst.seeds=kept").
				Has(t, "--- FAIL: "+name, c.failure, c.cause).HasNot(t, "out of date")
			p.run("-test.run="+name, "-dst.seeds=kept", "-test.v", "FIXED=1").
				Passes(t).Says(t, "--- PASS: "+name).HasNot(t, "out of date")
		})
	}
}
