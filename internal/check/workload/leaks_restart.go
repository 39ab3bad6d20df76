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

// A growth is a class that has kept growing.
type growth struct {
	class    leaks.Class
	members  []leaks.Resource // at that time
	evidence string
}

func classesOf(list []growth) (classes []leaks.Class) {
	for _, g := range list {
		classes = append(classes, g.class)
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
	before := l.census()
	var restarted []string
	for _, g := range list {
		c := g.class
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
		if !l.hasFailed() && !l.census().Reopens(c.Process, files) {
			l.reportGrowth(c, files, g.evidence)
		}
	}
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
