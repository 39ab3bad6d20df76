package dst

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/trial"
	"github.com/dstkit/dst/sched"
)

// DefaultMaxStall is the bound on stalls under [World.Chaos], -dst.stalls and dst hunt.
const DefaultMaxStall = sched.DefaultMaxStall

// MaxStall lets all goroutines stall as on a busy machine: under three seeds in four, some
// start, wake up or continue late while timers fire and packets arrive. Together, stalls take at
// most d plus a tenth of the time between them. [DefaultMaxStall] suits most tests.
//
// Without this option, only [World.Chaos] stalls goroutines. MaxStall(0) disables that too.
// The flag -dst.stalls and the variable DST_STALLS override the option. It panics if d is negative.
func MaxStall(d time.Duration) Option {
	if d < 0 {
		panic(fmt.Sprintf("dst: MaxStall(%v): want a positive duration, or 0 to disable stalls", d))
	}
	return func(c *config) { c.harness.Stalls = trial.StallsUpTo(d) }
}

// chaosStalls turns the stalls of Chaos on or off, in kernel context.
func (h *Host) chaosStalls(on bool) { h.w.sw.Machines()[slices.Index(h.w.hosts, h)].SetStalls(on) }
