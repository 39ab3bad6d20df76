//go:build dstsim

package inhost

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// year is the time within which the host's clock begins: tests that fail at certain moments,
// such as at the end of a month, do so under some seeds.
//
// Chance does not put a full second between two readings that are nanoseconds apart. So if a seed
// without stalls passes, it runs again with a start time that puts the end of this year next to one
// of the readings. Of each hundred seeds, the nth such seed takes the nth place, while there are any.
const year = 365 * 24 * time.Hour

// A wallClock is the clock of the tests' host in one run.
type wallClock struct {
	offset   time.Duration // from the world's time
	place    int           // the index of the seed's gap
	readings               // without sites if the run has stalls
	stacks   map[[readingDepth]uintptr]*readingSite
	examined int64 // readings whose stacks were taken

	crossing *trial.Crossing // if the start time was chosen for one
}

const (
	readingDepth = 12
	seedsInRound = 100
)

// set starts the clock of the tests' host, in kernel context. That is no fault, which a diagnosis
// would try to omit.
func (c *wallClock) set(m *sched.Machine, req trial.Request) {
	w := m.World()
	c.offset = cmp.Or(req.Start, time.Duration(w.Stream("begin").Int64N(int64(year)))) + req.Change.Shift
	m.StepWall(int64(c.offset))
	if req.Start != 0 {
		c.crossing = &trial.Crossing{At: year - req.Start}
	}
	if !request.Shuffle && sched.StallFree(w.Seed()) {
		for seed := w.Seed() / seedsInRound * seedsInRound; seed < w.Seed(); seed++ {
			if seed > 0 && sched.StallFree(seed) {
				c.place++
			}
		}
		c.readings, c.stacks = readings{seed: w.Seed(), sites: map[string]*readingSite{}}, map[[readingDepth]uintptr]*readingSite{}
		w.ObserveClock(c.read)
	}
}

// read is called in kernel context at each reading.
func (c *wallClock) read() {
	// A stack costs far more than a reading, so a loop that waits for a time is only sampled.
	const burst, spacing = 4096, 100 * time.Microsecond
	now, site := sched.Current().Elapsed(), (*readingSite)(nil)
	if c.examined < burst+int64(now/spacing) && sched.CurrentProcess().Machine().Name() == hostName {
		c.examined++
		site = c.callersSite()
	}
	switch c.add(now, site); {
	case site == nil || c.crossing == nil:
	case now < c.crossing.At:
		c.crossing.Before = site.stack
	case c.crossing.After == nil:
		c.crossing.After = site.stack
	}
}

// callersSite returns the site from which the calling goroutine reads the clock, or nil.
func (c *wallClock) callersSite() *readingSite {
	var pcs [readingDepth]uintptr
	n := runtime.Callers(3, pcs[:])
	site, known := c.stacks[pcs]
	if known {
		return site
	}
	// The standard library reads the clock for logs and deadlines, which tests do not compare.
	for frames, more := runtime.CallersFrames(append([]uintptr(nil), pcs[:n]...)), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if event.FrameOf(f).InProgram() {
			site = c.siteOf(event.ProgramStack(append([]uintptr(nil), pcs[:n]...)), request.Module)
			break
		} else if pkg, _, _ := strings.Cut(f.Function, "."); pkg != "runtime" && pkg != "time" {
			break
		}
	}
	c.stacks[pcs] = site
	return site
}

// gap returns the gap of the seed, if it has one.
func (c *wallClock) gap() (gap, bool) {
	if gaps := c.gaps(c.seed / seedsInRound); c.place < len(gaps) {
		return gaps[c.place], true
	}
	return gap{}, false
}

// describe returns the clock of a run that has ended.
func (c *wallClock) describe() *trial.WallClock {
	d := &trial.WallClock{Start: time.Unix(0, sched.Epoch).Add(c.offset).UTC()}
	if g, ok := c.gap(); ok && c.crossing != nil {
		if from, to := g.bounds(); from < c.crossing.At && c.crossing.At <= to {
			d.Crossing, c.crossing.Follows = c.crossing, g.after
		}
	}
	return d
}

// vary implements [trial.Hooks.Vary]. The date can affect the timing of a run, so the first
// attempt may miss its gap.
func (c *wallClock) vary(o *trial.Outcome, attempts int) (start time.Duration, again bool) {
	const mostAttempts = 3
	g, ok := c.gap()
	if !ok || o.Clock.Crossing != nil || attempts == mostAttempts || o.Skipped && request.Focus == "" {
		return 0, false
	}
	from, to := g.bounds()
	at := to - (to-from)/2
	if request.Rerun != "" {
		fmt.Fprintf(stdout, "\nthe seed runs again, with a start time that puts midnight at %s, next to the reading of the clock at %v\n", text.Seconds(at), g.site.stack[0])
	}
	return year - at, true
}
