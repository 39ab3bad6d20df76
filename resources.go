package dst

import (
	"os"

	"github.com/dstkit/dst/internal/limit"
)

// Resources holds the limits that stop a runaway program. A seed that exceeds one fails, and the
// test runs no further seeds. A zero field keeps the default; a negative one removes the limit.
type Resources struct {
	// Limits on the whole world. The failure names the host that uses the most.

	Memory     int64 // bytes of reachable memory, including files and packets; default 1.5 GiB
	Goroutines int64 // alive at once; default 150,000
	Steps      int64 // see [World.Steps]; default 100 million

	// Limits on each host, over all of its boots.

	Disk      int64 // bytes stored at once, plus 1 KiB per file; default 640 MiB
	Writes    int64 // system calls that send or write; default 10 million
	Traffic   int64 // bytes sent or written to sockets, files and pipes; default 32 GiB
	Output    int64 // bytes printed to standard output and error; default 256 MiB
	Processes int64 // child processes started; default 20,000
}

// LimitResources changes the resource limits of each run:
//
//	dst.Run(t, body, dst.LimitResources(dst.Resources{Memory: 8 << 30, Disk: 2 << 30}))
//
// The environment variable DST_LIMITS takes precedence, as in DST_LIMITS=memory=8GiB,steps=off.
//
// Limits never change a run that stays within them. Memory is sampled in real time, so a seed
// close to that limit may pass or fail; the other verdicts follow from the seed.
func LimitResources(r Resources) Option {
	return func(c *config) {
		c.resources = c.resources.With(limit.Set{
			limit.Memory: r.Memory, limit.Goroutines: r.Goroutines, limit.Steps: r.Steps, limit.Disk: r.Disk,
			limit.Writes: r.Writes, limit.Traffic: r.Traffic, limit.Output: r.Output, limit.Processes: r.Processes,
		})
	}
}

// resolveLimits combines the defaults, the options and the environment.
func (c *config) resolveLimits() error {
	asked, err := limit.Parse(os.Getenv(limit.Variable))
	c.resources = limit.Defaults().With(c.resources).With(asked)
	return err
}
