package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
)

const (
	usualWindow = 10 * time.Second
	slotCount   = 200 // into which a window is divided
	linkSlack   = 5   // packets in a window, for timers whose period exceeds it
	growthSteps = 3   // windows in a row with more traffic than the one before
)

// traffic is what an idle cluster has sent in a window.
type traffic struct {
	packets int // between nodes
	bursts  int // the slots in which a link had any of those; larger messages do not add to it
	load    int // the bursts from other hosts
}

// window returns for how long traffic is measured. Fast heartbeats make idle time expensive.
func (c *Cluster[C]) window() time.Duration {
	if c.pacer.scaled {
		return c.spec.Load.Until / (usualUntil / usualWindow)
	}
	return usualWindow
}

// A link is one direction between two hosts, with its last counters.
type link struct {
	from, to       string
	fromOutside    bool
	packets, bytes uint64
}

// links returns those from each member to any other node, and those from other hosts to the members.
func (c *Cluster[C]) links() (links []*link) {
	for _, m := range c.members() {
		for _, host := range c.w.Net().Hosts() {
			isNode := slices.ContainsFunc(c.everyNode(), func(n *member[C]) bool { return n.Name() == host })
			if !isNode {
				links = append(links, &link{from: host, to: m.Name(), fromOutside: true})
			} else if host != m.Name() {
				links = append(links, &link{from: m.Name(), to: host})
			}
		}
	}
	return links
}

// sample adds the packets since the last sample. It leaves out a link without any payload, since TCP
// probes each idle connection of a pool.
func (t *traffic) sample(w *dst.World, links []*link) {
	for _, l := range links {
		now := w.Net().Counters(l.from, l.to)
		switch {
		case now.Bytes == l.bytes:
		case l.fromOutside:
			t.load++
		default:
			t.bursts++
			t.packets += int(now.Sent - l.packets)
		}
		l.packets = now.Sent
		l.bytes = now.Bytes
	}
}

// measureTraffic lets the cluster idle for a window.
func (c *Cluster[C]) measureTraffic() (t traffic) {
	links := c.links()
	new(traffic).sample(c.w, links)
	for range slotCount {
		sleep(c.window() / slotCount)
		t.sample(c.w, links)
	}
	return t
}

// measureBaseline returns the traffic of the new cluster, or nil if the seed does not check it.
func (c *Cluster[C]) measureBaseline() *traffic {
	if !c.profile.lingers || c.spec.Noisy || len(c.members()) == 1 {
		return nil
	}
	c.w.Logf("cluster: measuring the traffic of the idle cluster")
	sleep(c.window() / 2) // for the news of the first writes to die down
	return new(c.measureTraffic())
}

// linger makes, in some seeds, the calls that follow the faults. The cluster then has to become quiet, and
// to keep its data meanwhile.
func (c *Cluster[C]) linger(baseline *traffic) {
	if !c.profile.lingers {
		return
	}
	callEach(c.plans, func(p Plan) func() { return p.linger })
	if baseline != nil {
		c.awaitQuiet(*baseline)
	}
	c.settle("after the faults, ", c.members())
}

// awaitQuiet waits for a window with about the traffic of the new cluster.
func (c *Cluster[C]) awaitQuiet(baseline traffic) {
	const advice = "if the service never becomes idle by design, set Spec.Noisy"
	size := len(c.members())
	slack := linkSlack * size * (size - 1)
	start := c.w.Elapsed()
	exceeds := func(now, then int) bool { return now > 2*then+slack }
	var rising []int // the packets of the latest windows, each with more than the one before

	c.await("after the faults, the cluster becomes quiet", c.members(), func() error {
		now := c.measureTraffic()
		isLoud := exceeds(now.packets, baseline.packets)
		mayBeData := isLoud && !exceeds(now.bursts, baseline.bursts)
		excused := c.simulator().NoteTraffic(now.packets, mayBeData)
		if !isLoud {
			return nil
		}
		counts := fmt.Sprintf("the idle nodes exchange %d packets in %v, against %d in the new cluster", now.packets, c.window().Round(time.Second/10), baseline.packets)
		hasLoad := now.load > 2*baseline.load+linkSlack
		if hasLoad && c.w.Elapsed()-start > c.spec.Load.Patience/2 { // until then, TCP may deliver old calls
			c.notice(notice.NotQuiet, counts, "other hosts keep sending to it")
			return nil
		}

		if hasLoad || len(rising) > 0 && now.packets <= rising[len(rising)-1] {
			rising = nil
		}
		rising = append(rising, now.packets)
		if len(rising) > growthSteps && 2*now.packets >= 3*rising[0] {
			c.simulator().NoteTraffic(now.packets, false) // data does not grow without clients
			c.w.Fatalf("growing traffic: %s\nsuccessive counts: %v; %s", counts, rising, advice)
		}
		if excused {
			c.notice(notice.NotQuiet, counts, "it does so without faults too, as when its messages grow with its data")
			return nil
		}
		return fmt.Errorf("%s\n%s", counts, advice)
	})
}
