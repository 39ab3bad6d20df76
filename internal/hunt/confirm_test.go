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
	if testing.Short() {
		t.Skip("waits for five seconds")
	}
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

// The group's package has the guesses of all its tests, and that of a test only its own.
func TestGroupIsDiagnosedInItsOwnPackage(t *testing.T) {
	withBinary := func() *Test {
		test := tested("TestA", "p", 0, "")
		test.pkg.temp = t.TempDir()
		test.pkg.Dir = t.TempDir()
		binary := filepath.Join(t.TempDir(), "a.test")
		if err := os.WriteFile(binary, []byte("#!/bin/sh\n: >ran\n"), 0o777); err != nil {
			t.Fatal(err)
		}
		test.pkg.current = new(atomic.Pointer[linkage])
		test.pkg.current.Store(&linkage{binary: binary})
		return test
	}
	failure := orderFailure{seed: &seed{number: 1}, reproduced: true, varies: true}
	g := &group{pkg: withBinary().pkg, tests: []*Test{withBinary()}, failures: []orderFailure{failure}}

	g.diagnose(t.Context())
	if _, err := os.Stat(filepath.Join(g.pkg.Dir, "ran")); err != nil {
		t.Errorf("the group's binary did not run: %v", err)
	}
}
