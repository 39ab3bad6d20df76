package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
)

// One window is a cheap sample, which misses rare rounds of anti-entropy and the effect of more data. So a
// failure stands only after a control run has surveyed both: see usualTraffic in internal/check/appeal.
const (
	surveyTime  = 2 * time.Minute
	usualWindow = 10 * time.Second
	slotCount   = 200 // into which a window is divided
	linkSlack   = 5   // packets in a window, for timers whose period exceeds it
	growthSteps = 3   // windows in a row with more traffic than the one before
)

// traffic is what an idle cluster has sent in a window.
type traffic struct {
	packets int // between nodes
	bursts  int // how often a link began to send those; longer exchanges do not add to it
	load    int // the slots with packets from other hosts
	growing bool
}

func (t traffic) max(u traffic) traffic {
	return traffic{packets: max(t.packets, u.packets), bursts: max(t.bursts, u.bursts), load: max(t.load, u.load)}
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
	busy           bool // in the last slot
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
		wasBusy := l.busy
		l.busy = now.Bytes > l.bytes
		switch {
		case !l.busy:
		case l.fromOutside:
			t.load++
		default:
			if !wasBusy {
				t.bursts++
			}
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

// measureLimit returns the most traffic that counts as quiet, or nil if the seed does not check that.
func (c *Cluster[C]) measureLimit() *traffic {
	size := len(c.members())
	if !c.profile.lingers || c.spec.Noisy || size == 1 {
		return nil
	}
	c.w.Logf("cluster: measuring the traffic of the idle cluster")
	sleep(c.window() / 2) // for the news of the first writes to die down
	peak := c.measureTraffic()
	for end := c.w.Elapsed() + surveyTime; c.surveysTraffic() && c.w.Elapsed() < end; {
		peak = peak.max(c.measureTraffic())
	}
	slack := linkSlack * size * (size - 1)
	limit := traffic{packets: 2*peak.packets + slack, bursts: 2*peak.bursts + slack, load: 2*peak.load + linkSlack}
	c.noteTraffic(traffic{}, limit)
	return &limit
}

// linger makes, in some seeds, the calls that follow the faults. The cluster then has to become quiet, and
// to keep its data meanwhile.
func (c *Cluster[C]) linger(limit *traffic) {
	if !c.profile.lingers {
		return
	}
	callEach(c.plans, func(p Plan) func() { return p.linger })
	switch {
	case limit == nil || c.mayBeNoisy():
	case c.surveysTraffic():
		c.surveyTraffic(*limit)
	default:
		c.awaitQuiet(*limit)
	}
	c.settle("after the faults, ", c.members())
}

// A trend holds the packets of the latest windows, each with a tenth more than the one before.
type trend []int

// grows adds a window, and reports whether the traffic keeps growing.
func (t *trend) grows(packets int) bool {
	if n := len(*t); n > 0 && 10*packets <= 11*(*t)[n-1] {
		*t = nil
	}
	*t = append(*t, packets)
	return len(*t) > growthSteps
}

// surveyTraffic notes the traffic that the data explains. Traffic that grows without clients has another cause.
func (c *Cluster[C]) surveyTraffic(limit traffic) {
	var peak traffic
	var recent trend
	for range surveyTime / c.window() {
		now := c.measureTraffic()
		if recent.grows(now.packets) && recent[0] > limit.packets {
			return
		}
		peak = peak.max(now)
	}
	c.noteTraffic(peak, limit)
}

// awaitQuiet waits for a window within the limit.
func (c *Cluster[C]) awaitQuiet(limit traffic) {
	const advice = "if the service never becomes idle by design, set Spec.Noisy"
	start := c.w.Elapsed()
	var recent trend
	c.await("after the faults, the cluster becomes quiet", c.members(), func() error {
		now := c.measureTraffic()
		c.noteTraffic(now, limit)
		counts := fmt.Sprintf("the idle nodes send %d packets in %v, and the new cluster sent under %d",
			now.packets, c.window().Round(time.Second/10), limit.packets/2)
		hasLoad := now.load > limit.load
		switch {
		case now.packets <= limit.packets:
			return nil
		case hasLoad && c.w.Elapsed()-start > c.spec.Load.Patience/2: // until then, TCP may deliver old calls
			c.notice(notice.WorkloadUndecided, "other hosts keep sending to the cluster, so it need not become quiet")
			return nil
		case !hasLoad && recent.grows(now.packets):
			now.growing = true
			c.noteTraffic(now, limit)
			c.w.Fatalf("growing traffic: %s\nsuccessive counts: %v; %s", counts, recent, advice)
		}
		return fmt.Errorf("%s\n%s", counts, advice)
	})
	c.noteTraffic(traffic{}, limit)
}
