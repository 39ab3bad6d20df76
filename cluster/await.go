package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst"
)

const (
	firstPause = 50 * time.Millisecond
	maxOutage  = 30 * time.Second // of a node, when there are no faults
)

// await is [dst.World.Eventually] for a goal that needs the nodes to run.
func (c *Cluster[C]) await(goal string, nodes []*member[C], attempt func() error) {
	patience := c.patience()
	c.w.Eventually(goal, patience, func() error { return c.poll(nodes, patience, attempt) })
}

// poll makes attempts until one succeeds, or returns the last error. Its pauses grow, since each attempt
// adds calls.
func (c *Cluster[C]) poll(nodes []*member[C], patience time.Duration, attempt func() error) error {
	start := c.w.Elapsed()
	lastProgress := start
	nextRevival := start + revivalDelay
	downSince := map[*member[C]]time.Duration{}
	for attempts := 1; ; attempts++ {
		err := c.checkRunning(nodes, downSince)
		if errors.Is(err, errAbandoned) {
			return nil // see settle
		}
		if err == nil {
			err = attempt()
		}
		if err == nil {
			c.noticeRevival()
			return nil
		}
		now := c.w.Elapsed()
		if _, ok := errors.AsType[progressError](err); ok { // lost calls must not add up to a timeout
			start += min(now-lastProgress, c.longTimeout())
			lastProgress = now
			nextRevival = now + revivalDelay
		}
		waited := now - start
		if waited >= patience {
			return err
		}
		c.simulator().Retry(err)
		if attempts == 1 {
			c.w.Logf("cluster: retrying: %v", err)
		}
		if now >= nextRevival {
			c.revive(err)
			nextRevival = c.w.Elapsed() + revivalDelay
		}
		sleep(min(firstPause+(now-lastProgress)/4, revivalDelay, patience-waited))
	}
}

// patience returns how long a wait that begins now may last.
func (c *Cluster[C]) patience() time.Duration {
	revivals := time.Duration(len(c.suspects())) * 2 * revivalDelay // each may also wait for a pause
	patience := c.spec.Load.Patience + revivals + c.backoff
	switch faults := c.faults.Load(); {
	case faults == nil:
	case !c.healed.Load():
		return patience + c.spec.Chaos.Until + tcpGivesUp
	case faults.Count(dst.BlackHoles) > 0:
		return patience + tcpGivesUp
	}
	return patience
}

// checkRunning returns an error if a node is down although there are no faults, and ends the seed if
// it stays down.
func (c *Cluster[C]) checkRunning(nodes []*member[C], downSince map[*member[C]]time.Duration) error {
	now := c.w.Elapsed()
	if !c.beforeFaults() && !c.faultsHaveEnded() {
		return nil
	}
	var down error
	for _, m := range nodes {
		if m.Running() {
			delete(downSince, m)
			continue
		}
		down = m.wrap(errors.New("it is down"))
		since, known := downSince[m]
		switch {
		case !known:
			downSince[m] = now
		case now-since >= maxOutage && !m.supervised.Load(): // a peer may hear of it only when TCP gives up
			words := c.lastWords(m)
			if c.abandon(m) {
				return errAbandoned
			}
			c.w.Fatalf("stopped node: %s does not stay up: %s", m.Name(), words)
		}
	}
	return down
}

var errAbandoned = errors.New("a node is no longer a member")

// abandon goes on without a node that stays down, and reports whether it may. The node is right to
// refuse damaged files, and only a minority of the nodes get any.
func (c *Cluster[C]) abandon(m *member[C]) bool {
	faults := c.faults.Load()
	if !c.healed.Load() || !faults.Excuses(m.Host) {
		return false
	}
	m.Restart() // only lasting damage also excuses the next process
	if !faults.Excuses(m.Host) {
		return false
	}
	c.w.Logf("cluster: going on without node %s, which does not start with its damaged files", m.Name())
	m.Crash()
	others := c.others(m)
	c.current.Store(&others)
	return true
}

func outputOf(h *dst.Host) []dst.Line {
	return slices.DeleteFunc(h.Output(), func(l dst.Line) bool { return strings.TrimSpace(l.Text) == "" })
}

// lastWords says how a node's process has ended.
func (c *Cluster[C]) lastWords(m *member[C]) string {
	words := "it exited with status 0, or the test has stopped it"
	if err := m.Err(); err != nil {
		words = err.Error()
	}
	output := outputOf(m.Host)
	if len(output) == 0 {
		return words
	}
	if c.beforeFaults() { // an error about the arguments comes first, and is followed by the usage
		words += fmt.Sprintf("; first output: %q", output[0].Text)
	}
	return words + fmt.Sprintf("; last output: %q", reasonIn(output))
}

func sleep(d time.Duration) {
	time.Sleep(d) //dst:ignore wallclock virtual: it runs in a world
}
