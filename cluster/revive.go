package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
)

// revivalDelay is how long a node gets to recover from a disk error by itself.
const revivalDelay = 20 * time.Second

// A revival is a restart of a node after the faults.
type revival struct {
	at      time.Duration
	symptom error
}

// revive restarts a node that has had a disk error, as its operator would. Some services stop working
// then, but do not exit. Such nodes take turns, because one with damaged files always qualifies.
func (c *Cluster[C]) revive(symptom error) {
	suspects := c.suspects()
	if len(suspects) == 0 || c.profile.unaided && !c.faultsHaveEnded() {
		return
	}
	m := slices.MinFunc(suspects, func(a, b *member[C]) int { return cmp.Compare(a.revivals.Load(), b.revivals.Load()) })
	m.revivals.Add(1)
	c.w.Logf("cluster: restarting node %s, which may have given up after a disk error", m.Name())
	m.Restart()
	if c.faultsHaveEnded() { // until then, any of them may explain the symptom
		c.revived.Store(&revival{c.w.Elapsed(), symptom})
	}
}

// noticeRevival is called when the cluster works. It gives a notice if that has taken a restart.
func (c *Cluster[C]) noticeRevival() {
	r := c.revived.Swap(nil)
	if r != nil && c.w.Elapsed()-r.at < c.spec.Load.Patience {
		c.notice(notice.NodeRevived, r.symptom.Error())
	}
}

// suspects returns the running nodes that may have given up after a disk error.
func (c *Cluster[C]) suspects() []*member[C] {
	faults := c.faults.Load()
	return slices.DeleteFunc(slices.Clone(c.members()), func(m *member[C]) bool {
		inService := faults != nil && m.Running() && !m.absent.Load()
		return !inService || !faults.Excuses(m.Host)
	})
}

// reviving returns op with a call of revive whenever all operations have failed for a while. That
// happens during the faults, so only a durable service can afford it.
func (c *Cluster[C]) reviving(op dst.Op) dst.Op {
	if !c.spec.Durable {
		return op
	}
	do := op.Do
	op.Do = func(ctx context.Context, call dst.Call) error {
		err := do(ctx, call)
		now := c.w.Elapsed()
		switch since := time.Duration(c.failingSince.Load()); {
		case err == nil:
			c.failingSince.Store(0)
			c.noticeRevival()
		case since == 0:
			c.failingSince.Store(int64(now))
		case now-since >= revivalDelay:
			c.failingSince.Store(0)
			c.revive(err)
		}
		return err
	}
	return op
}
