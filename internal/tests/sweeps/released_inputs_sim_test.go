//go:build dst

package sweeps

import "testing"

// The seed's own input fails too, so only the number shows that the file's input applies.
func TestReleasedFailureKeepsItsInput(t *testing.T) {
	t.Parallel()
	p := releasedProject(t, "large input", "v13")
	p.run("-dst.seeds=kept", "-dst.shrink=0").Has(t, "--- FAIL: TestChild/kept=1", "500 bytes are truncated").HasNot(t, "out of date")
	p.run("FIXED=1", "-dst.seeds=kept").Passes(t).HasNot(t, "out of date")
}
