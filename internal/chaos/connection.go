package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

func reset(f *fault, d *sched.Stream) {
	if d.N(4) == 0 {
		f.breakConnection(d, "expired in a firewall", (*simnet.Connection).Expire)
	} else {
		f.breakConnection(d, "was reset", (*simnet.Connection).Reset)
	}
}

func blackHole(f *fault, d *sched.Stream) {
	f.breakConnection(d, "was black-holed", (*simnet.Connection).BlackHole)
}

// breakConnection makes f break one of a target's connections: the one whose message triggers the
// fault, or else a random one, which is probably idle.
func (f *fault) breakConnection(d *sched.Stream, predicate string, apply func(*simnet.Connection)) {
	f.prefer(f.e.usesTCP)
	spared := func(c *simnet.Connection) bool {
		return c == nil || !c.Open() || f.e.spares(c.Client) || f.e.spares(c.Server)
	}
	position := d.Float64()
	f.aim(d, func(t simnet.Transfer) bool { return !spared(t.Connection) }, func(c *simnet.Connection) {
		if spared(c) {
			open := slices.DeleteFunc(f.e.net.Connections(f.order[0].String(), ""), spared)
			if len(open) == 0 {
				return
			}
			c = open[int(position*float64(len(open)))]
		}
		f.Hosts, f.Text = []string{c.Client, c.Server}, fmt.Sprintf("a %v %s", c, predicate)
		f.duration, f.begin = time.Nanosecond, func() { apply(c) }
	})
}
