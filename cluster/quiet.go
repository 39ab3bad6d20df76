package cluster

import (
	"fmt"
	"slices"
	"time"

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
	load    int // the calls and packets of other hosts
}

// window returns for how long traffic is measured. Fast heartbeats make idle time expensive.
func (c *Cluster[C]) window() time.Duration {
	if c.pacer.scaled {
		return c.spec.Load.Until / (usualUntil / usualWindow)
	}
	return usualWindow
}

// sentOnLinks returns the packets so far from each member to each other one.
func (c *Cluster[C]) sentOnLinks() (sent []uint64) {
	for _, from := range c.members() {
		for _, to := range c.others(from) {
			sent = append(sent, c.w.Net().Counters(from.Name(), to.Name()).Sent)
		}
	}
	return sent
}

// outsideLoad returns the calls so far, and the packets that the members have got from other hosts.
func (c *Cluster[C]) outsideLoad() (load int) {
	outsiders := slices.DeleteFunc(c.w.Net().Hosts(), func(host string) bool {
		return slices.ContainsFunc(c.everyNode(), func(m *member[C]) bool { return m.Name() == host })
	})
	for _, m := range c.members() {
		load += int(m.calls.Load())
		for _, host := range outsiders {
			load += int(c.w.Net().Counters(host, m.Name()).Sent)
		}
	}
	return load
}

// measureTraffic lets the cluster idle for a window.
func (c *Cluster[C]) measureTraffic() (t traffic) {
	load := c.outsideLoad()
	before := c.sentOnLinks()
	for range slotCount {
		sleep(c.window() / slotCount)
		after := c.sentOnLinks()
		for link := range after {
			packets := int(after[link] - before[link])
			t.packets += packets
			t.bursts += min(packets, 1)
		}
		before = after
	}
	t.load = c.outsideLoad() - load
	return t
}

// measureBaseline returns the traffic of the new cluster, or nil if the seed does not check it.
func (c *Cluster[C]) measureBaseline() *traffic {
	nodesTalk := slices.ContainsFunc(c.sentOnLinks(), func(sent uint64) bool { return sent > 0 })
	if !c.profile.lingers || c.spec.Noisy || !nodesTalk {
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
	slack := linkSlack * len(c.sentOnLinks())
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
		if now.load > 2*baseline.load+linkSlack*len(c.members()) {
			c.notice(notice.NotQuiet, counts, "other hosts keep sending to it")
			return nil
		}

		if len(rising) > 0 && now.packets <= rising[len(rising)-1] {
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
