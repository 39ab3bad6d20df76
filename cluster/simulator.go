package cluster

import (
	"github.com/dstkit/dst/internal/base/generation"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/oracle"
)

const tcpGivesUp = limit.TCPGivesUp

// simulator returns the few things that the package needs beyond dst's exported API.
func (n *Node) simulator() hook.Node { return *hook.Of(n.Host) }

func (c *Cluster[C]) simulator() hook.Node { return *hook.Of(c.client) }

func (n *Node) sharesZone(other *Node) bool {
	zone := n.simulator().Zone()
	return zone != "" && zone == other.simulator().Zone()
}

// notice gives the test a notice, although the seed may pass. The details of a few seeds follow it.
func (c *Cluster[C]) notice(kind *notice.Kind, detail string, args ...any) {
	c.simulator().Notice(kind, detail, args...)
}

// hasRestored reports whether a node has loaded a snapshot since its last command.
func hasRestored(model *oracle.Machine, n *Node) bool { return hook.Of(model).Restored(n.Name()) }

func (c *Cluster[C]) surveysTraffic() bool { return c.simulator().Quiet() == hook.SurveyTraffic }
func (c *Cluster[C]) mayBeNoisy() bool     { return c.simulator().Quiet() == hook.AllowNoise }

func (c *Cluster[C]) noteTraffic(t, limit traffic) {
	c.simulator().NoteTraffic(hook.Traffic{
		Packets: t.packets, Bursts: t.bursts, Growing: t.growing,
		MaxPackets: limit.packets, MaxBursts: limit.bursts,
	})
}

// isFormer reports whether the run is of a generation without [generation.FurtherChecks].
func (m *member[C]) isFormer() bool { return !m.simulator().Generation().Has(generation.FurtherChecks) }
