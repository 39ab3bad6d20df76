package cluster

import (
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/oracle"
)

const tcpGivesUp = limit.TCPGivesUp

// simulator returns the few things that the package needs beyond dst's exported API.
func (n *Node) simulator() *world.Host { return (*world.Host)(n.Host) }

func (c *Cluster[C]) simulator() *world.World { return (*world.World)(c.w) }

func (n *Node) sharesZone(other *Node) bool {
	zone := n.simulator().ZoneName()
	return zone != "" && zone == other.simulator().ZoneName()
}

// notice gives the test a notice, although the seed may pass. The details of a few seeds follow it.
func (c *Cluster[C]) notice(kind *notice.Kind, detail string, args ...any) {
	c.simulator().Notice(kind, detail, args...)
}

// hasRestored reports whether a node has loaded a snapshot since its last command.
func hasRestored(model *oracle.Machine, n *Node) bool { return model.Restored(n.Name()) }

func (c *Cluster[C]) surveysTraffic() bool { return c.simulator().Quiet() == trial.SurveyTraffic }
func (c *Cluster[C]) mayBeNoisy() bool     { return c.simulator().Quiet() == trial.AllowNoise }

func (c *Cluster[C]) noteTraffic(t, limit traffic) {
	c.simulator().NoteTraffic(trial.Traffic{
		Packets: t.packets, Bursts: t.bursts, Growing: t.growing,
		MaxPackets: limit.packets, MaxBursts: limit.bursts,
	})
}
