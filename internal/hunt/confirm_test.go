//go:build unix

package hunt

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
)

func TestInterruptEndsSlowConfirmation(t *testing.T) {
	test := tested("TestSlow", "Fp", 0, "unlucky")
	test.failures[0].reproduced, test.pkg.temp = false, t.TempDir()
	binary := filepath.Join(t.TempDir(), "slow.test")
	if err := os.WriteFile(binary, []byte("#!/bin/sh\nexec sleep 3600\n"), 0o777); err != nil {
		t.Fatal(err)
	}
	test.pkg.current = new(atomic.Pointer[linkage])
	test.pkg.current.Store(&linkage{binary: binary})
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	r := &scheduler{tests: []*Test{test}}
	r.confirm(ctx)
	if c := test.failures[0]; !c.reproduced || test.lost != "" || !slices.Contains(c.Notes, "There was no time to confirm the failure by a rerun.") {
		t.Errorf("reproduced %v, lost %q, notes %q; want a finding that says it was not confirmed", c.reproduced, test.lost, c.Notes)
	}
}
