//go:build dst && !dstsim

package world

import (
	"fmt"
	"os"
	"testing"

	"github.com/dstkit/dst/internal/handover"
	"github.com/dstkit/dst/internal/rerun"
)

// The tag asks for simulation, but the simulator is not in this binary. A test binary hands over to
// one that has it; see package handover. Nothing in any other binary can work as it is meant to.
func init() {
	if testing.Testing() {
		handover.Start()
	}
	fmt.Fprintln(os.Stderr, noSimulator(rerun.Default+" ./..."))
	os.Exit(2)
}
