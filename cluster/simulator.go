package cluster

import (
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/world"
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

// reasonIn returns the part of a process's output that is most likely to explain its end.
func reasonIn(output []dst.Line) string {
	var lines []string
	for _, l := range output {
		lines = append(lines, l.Text)
	}
	return errlog.Reason(lines)
}

func (c *Cluster[C]) surveysTraffic() bool { return c.simulator().Quiet() == trial.SurveyTraffic }
func (c *Cluster[C]) mayBeNoisy() bool     { return c.simulator().Quiet() == trial.AllowNoise }

func (c *Cluster[C]) noteTraffic(t, limit traffic) {
	c.simulator().NoteTraffic(trial.Traffic{
		Packets: t.packets, Bursts: t.bursts, Growing: t.growing,
		MaxPackets: limit.packets, MaxBursts: limit.bursts,
	})
}
