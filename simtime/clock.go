package simtime

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/sched"
)

// A Clock is the clock of one host, for the test to read and to disturb. Its
// methods are called from any goroutine of the world, while it runs.
type Clock struct {
	m    *sched.Machine
	sync *daemon // that corrects it, or nil
}

// Of returns the clock of a machine.
func Of(m *sched.Machine) *Clock { return &Clock{m: m} }

// Now returns what time.Now would return on the host, in UTC and without a
// monotonic reading. It takes no virtual time.
func (c *Clock) Now() time.Time {
	sched.Enter()
	defer sched.Leave()
	return time.Unix(0, c.m.Wall()).UTC()
}

// Offset returns how far the host's wall clock is ahead of the world's time, due to
// steps and drift.
func (c *Clock) Offset() time.Duration {
	sched.Enter()
	defer sched.Leave()
	return c.offset()
}

func (c *Clock) offset() time.Duration { return time.Duration(c.m.Wall() - c.m.World().Now()) }

// Step sets the host's wall clock forward by d, or back if d is negative, as
// an administrator or a bad time server would. It does not change the monotonic clock or
// running timers.
func (c *Clock) Step(d time.Duration) {
	sched.Enter()
	defer sched.Leave()
	if c.m.World().Injects(sched.ClassClock, func() string { return fmt.Sprintf("%s's clock was stepped by %v", c.m.Name(), d) }, c.m.Name()) {
		c.m.StepWall(int64(d))
	}
}

// Drift makes the host's clock run faster from now on by ppm parts per
// million, or slower if ppm is negative: wall clock, monotonic clock and timers
// alike. A timer that is set already fires at the time that was computed then. Ordinary machines
// drift by up to 100. Drift(0) ends the drift, and leaves the offset as it is.
func (c *Clock) Drift(ppm float64) {
	if !(ppm > -1e6+500 && ppm < 1e6) {
		panic(fmt.Sprintf("simtime: Drift: %v parts per million, must be between -999500 and 1000000", ppm))
	}
	sched.Enter()
	defer sched.Leave()
	if ppm == 0 || c.m.World().Injects(sched.ClassClock, func() string { return fmt.Sprintf("%s's clock drifted by %v ppm", c.m.Name(), ppm) }, c.m.Name()) {
		c.m.SetDrift(int64(ppm * 1000))
	}
}

// MaxSlew is the largest correction that [Clock.Slew] takes: that of adjtime(3).
const MaxSlew = 2145 * time.Second

// Slew moves the host's clock by d gradually, as adjtime(3) and time
// daemons do: it runs faster or slower by 500 parts per million until that is
// done, so a correction by one second takes some 33 minutes. This applies to the wall clock, the
// monotonic clock and timers that are set meanwhile. Another Slew replaces one that
// is under way; Slew(0) ends it. Slew panics beyond [MaxSlew].
func (c *Clock) Slew(d time.Duration) {
	if d > MaxSlew || d < -MaxSlew {
		panic(fmt.Sprintf("simtime: Slew(%v): must be between -%v and %v", d, MaxSlew, MaxSlew))
	}
	sched.Enter()
	defer sched.Leave()
	if d == 0 || c.m.World().Injects(sched.ClassClock, func() string { return fmt.Sprintf("%s's clock was slewed by %v", c.m.Name(), d) }, c.m.Name()) {
		c.m.Slew(int64(d))
	}
}

// Slewing returns how much is left of a correction by Slew.
func (c *Clock) Slewing() time.Duration {
	sched.Enter()
	defer sched.Leave()
	return time.Duration(c.m.Slewing())
}

// Reset sets the clock right: the wall clock is stepped to the world's time, drift
// and corrections end, and so does the time daemon of a [Spread].
func (c *Clock) Reset() {
	sched.Enter()
	defer sched.Leave()
	c.reset()
}

func (c *Clock) reset() {
	c.stopSync()
	if c.m.Slewing() != 0 {
		c.m.Slew(0)
	}
	if c.m.Drift() != 0 {
		c.m.SetDrift(0)
	}
	if d := c.offset(); d != 0 {
		c.m.StepWall(int64(-d))
	}
}
