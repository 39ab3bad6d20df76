//go:build dst

// Package finding runs the tests of docs/findings: each shows a bug in a release of a public
// module, or that a test which would see one does not. A scenario returns what it found wrong.
package finding

import (
	"os"
	"testing"

	"github.com/dstkit/dst"
)

// Fixed reports whether the bug has to be gone (FIXED=1). The command .ci/long findings
// says so after it has applied the fix to a copy of the module, if the finding has one.
// A scenario without a fix leaves out the fault that the bug needs.
func Fixed() bool { return os.Getenv("FIXED") == "1" }

// Shows passes if the scenario returns an error under some seed or, with FIXED=1, under none.
// Any other failure, such as one while the scenario is set up, fails the test.
func Shows(t *testing.T, seeds int, scenario func(w *dst.World) error, opts ...dst.Option) {
	t.Helper()
	if os.Getenv(Machine) != "" {
		onMachine(t, scenario)
		return
	}
	if !Fixed() {
		opts = append(opts, dst.ExpectFailure("finding: "))
	}
	dst.Run(t, func(w *dst.World) {
		if err := scenario(w); err != nil {
			w.Fatalf("finding: %v", err)
		}
	}, append(opts, dst.Seeds(seeds))...)
}

// Holds passes if the scenario finds nothing wrong with the module under any seed, and does
// under some once the test makes a mistake on purpose, which the scenario does if flawed is true.
func Holds(t *testing.T, seeds int, scenario func(w *dst.World, flawed bool) error, opts ...dst.Option) {
	t.Run("released", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if err := scenario(w, false); err != nil {
				w.Fatalf("%v", err)
			}
		}, append(opts, dst.Seeds(seeds))...)
	})
	if !Fixed() {
		t.Run("flawed", func(t *testing.T) {
			Shows(t, seeds, func(w *dst.World) error { return scenario(w, true) }, opts...)
		})
	}
}
