package hunt

import (
	"context"
	"os"
	"time"
)

// An allowance limits the real time of test processes. Loading a cached directory does not count:
// the first process builds it while others wait, and would never finish if it were stopped.
type allowance struct{ end time.Time }

const (
	longestLoad = 10 * time.Minute
	loadPoll    = 100 * time.Millisecond
)

//dst:ignore wallclock a command, outside of worlds
func allow(d time.Duration) *allowance { return &allowance{time.Now().Add(d)} }

// await returns once the process that writes a results stream has used up the allowance, or ctx ends.
//
//dst:ignore wallclock a command, outside of worlds
func (a allowance) await(ctx context.Context, stream string) {
	for wait := time.Until(a.end); wait > 0 && time.Since(a.end) < longestLoad; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		var sofar process
		if f, err := os.Open(stream); err == nil {
			sofar.read(f)
			_ = f.Close() // it was only read
		}
		if wait = time.Until(a.end) + sofar.loaded; sofar.loading {
			wait = loadPoll
		}
	}
}
