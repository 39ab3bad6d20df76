package workload

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/leaks"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A store may hold every segment of its log open until a snapshot, which can be further away than any
// number of repetitions. A restart tells such files from a leak: it erases a leak, while a store opens
// the files that it needs again.

func classesOf(list []growth) (classes []leaks.Class) {
	for _, g := range list {
		classes = append(classes, g.Class)
	}
	return classes
}

// canRestart reports whether a restart can judge a class.
func (l *leakCheck) canRestart(c leaks.Class) bool {
	sched.Enter()
	defer sched.Leave()
	return c.Kind == leaks.File && l.w.Host(c.Host).HasMain()
}

// judgeByRestart reports the growing classes of files that their hosts do not open again.
func (l *leakCheck) judgeByRestart(list []growth) {
	if len(list) == 0 {
		return
	}
	before := l.fullCensus()
	var restarted []string
	for _, g := range list {
		c := g.Class
		files := before[c]
		if len(files) == 0 { // its process has ended since
			files = g.members
		}
		if 2*len(files) < len(g.members) { // the snapshot has come after all
			continue
		}
		if !slices.Contains(restarted, c.Host) {
			restarted = append(restarted, c.Host)
			l.restart(c.Host)
		}
		if !l.isBroken() && l.isNeedless(g, files) {
			g.Count = len(files)
			l.reportGrowth(g)
		}
	}
}

// isNeedless reports whether a restarted host does without some files of a class, unless another origin
// explains that.
func (l *leakCheck) isNeedless(g growth, files []*leaks.Resource) bool {
	sched.Enter()
	defer sched.Leave()
	origin := g.Origin()
	var own, others []*leaks.Resource
	for _, r := range files {
		if r.Origin().Is(origin) {
			own = append(own, r)
		} else {
			others = append(others, r)
		}
	}
	now := l.fullCensus()
	isExplained := now.Reopens(g.Process, own) && len(others) > 0 && !now.Reopens(g.Process, others)
	return !isExplained && !now.Reopens(g.Process, files)
}

// restart crashes a host, since a graceful stop might take the snapshot, and waits until it is back.
func (l *leakCheck) restart(host string) {
	w := l.w
	sched.Enter()
	w.Note("NoLeaks has crashed and restarted host " + host + ", to see whether it needs the files that it keeps open")
	w.Logf("NoLeaks: restart of %s, to see which files it needs", host)
	h := w.Host(host)
	w.Interrupt(h, point.Crash)
	w.Restore(h, point.Crash)
	sched.Leave()
	w.AwaitRecovery()
	time.Sleep(settleTime) //dst:ignore wallclock virtual: it runs in a world
}
