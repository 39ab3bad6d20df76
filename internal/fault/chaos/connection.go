package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

func resetKind(d *sched.Stream) point.Kind { return pick(d.N(4) == 0, point.Expire, point.Reset) }

func reset(f *fault, d *sched.Stream)     { f.breakConnection(d, resetKind(d)) }
func blackHole(f *fault, d *sched.Stream) { f.breakConnection(d, point.BlackHole) }

// breakConnection makes f break one of a target's connections: the one whose message triggers the
// fault, or else a random one, which is probably idle.
func (f *fault) breakConnection(d *sched.Stream, how point.Kind) {
	f.prefer(f.e.usesTCP)
	spared := func(c *simnet.Connection) bool {
		return c == nil || !c.Open() || f.e.spares(c.Client) || f.e.spares(c.Server)
	}
	position := d.Float64()
	f.awaitMessage(d, func(c *simnet.Connection) bool { return !spared(c) }, func(c *simnet.Connection) {
		if spared(c) {
			open := slices.DeleteFunc(f.e.net.Connections(f.order[0].String(), ""), spared)
			if len(open) == 0 {
				return
			}
			c = open[int(position*float64(len(open)))]
		}
		f.disrupt(c, false, point.Action{Kind: how})
	})
}

// disrupt makes f apply an action to a connection, if that is open. An action on one direction
// applies to what the client sends if fromClient is set.
func (f *fault) disrupt(c *simnet.Connection, fromClient bool, a point.Action) {
	if !c.Open() {
		return
	}
	predicate := map[point.Kind]string{
		point.Reset: "was reset", point.Expire: "expired in a firewall", point.BlackHole: "was black-holed",
		point.Cutoff:     pick(a.Keep == 0, "was closed before a message", "was closed after "+text.Count(a.Keep, "byte")+" of a message"),
		point.Delay:      fmt.Sprintf("delayed what %s sent by %s", pick(fromClient, c.Client, c.Server), text.Span(a.For)),
		point.EndSession: "was ended by the server",
	}[a.Kind]
	f.Hosts, f.Text = []string{c.Client, c.Server}, fmt.Sprintf("a %v %s", c, predicate)
	f.duration, f.connection = max(a.For, time.Nanosecond), c
	f.begin = func() {
		f.acted(a)
		Disrupt(f.e.net, f.e.host(c.Server), c, fromClient, a)
	}
}

// Disrupt applies an action to a connection with a server, as [fault.disrupt] describes.
func Disrupt(n *simnet.Network, server Host, c *simnet.Connection, fromClient bool, a point.Action) {
	switch a.Kind {
	case point.Reset:
		c.Reset()
	case point.Expire:
		c.Expire()
	case point.BlackHole:
		c.BlackHole()
	case point.Cutoff:
		c.Truncate(fromClient, a.Keep)
	case point.Delay:
		c.Delay(fromClient, a.For)
	case point.EndSession:
		server.EndSession(c)
	}
}
