package workload

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/leaks"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// checkGrowth repeats the load and the faults until each class of the suspects' processes has leveled
// off or is a leak. It follows all their classes, since the first leaked resource may have had no place.
func (l *leakCheck) checkGrowth(suspects []leaks.Class, first leaks.Levels, budget uint64) {
	r := l.beginRepetitions()
	if r == nil {
		return
	}
	var trends map[leaks.Class]leaks.Trend // that are undecided; nil before the first repetition
	trendOf := func(c leaks.Class) leaks.Trend {
		if trends == nil && slices.ContainsFunc(suspects, func(s leaks.Class) bool { return s.Process == c.Process }) {
			return leaks.Trend{first[c]}
		}
		return trends[c]
	}
	abovePeak := func(levels leaks.Levels) []leaks.Class {
		return levels.Select(func(c leaks.Class) bool { return trendOf(c) != nil && levels[c] > trendOf(c).Peak() })
	}
	var stored []growth // files that a restart is to judge; it would erase the other suspects, so it comes last
	for len(suspects) > 0 {
		if r.count >= hurriedRepetitions || r.count > 0 && l.w.isSmall() {
			budget = noBudget
		}
		works := r.repeat(slices.Concat(suspects, classesOf(stored)))
		if l.hasFailed() { // the trends say nothing about a service that has panicked
			return
		}
		if !works {
			l.concludeOutage(suspects, trends)
			break
		}
		levels := l.settle(abovePeak, budget)
		if trends == nil {
			l.noteUnrepeated(suspects, first, levels)
		}
		next, courses := map[leaks.Class]leaks.Trend{}, map[leaks.Class]leaks.Course{}
		for c, n := range levels {
			if t := trendOf(c); t != nil {
				t = append(t, n)
				if courses[c] = t.Judge(r.calls); courses[c] != leaks.LevelsOff {
					next[c] = t
				}
			}
		}
		trends, suspects = next, l.unreported(levels.Select(func(c leaks.Class) bool { return next[c] != nil }))
		growing := slices.DeleteFunc(slices.Clone(suspects), func(c leaks.Class) bool { return courses[c] != leaks.KeepsGrowing })
		l.reported = append(l.reported, growing...)
		for _, g := range l.outlastIdleness(growing, trends) {
			if l.canRestart(g.class) {
				stored = append(stored, g)
			} else {
				l.reportGrowth(g.class, g.members, g.evidence)
			}
		}
		suspects = l.unreported(suspects)
	}
	for _, c := range r.loads {
		c.checkReturns()
	}
	l.judgeByRestart(stored)
}

func (l *leakCheck) hasFailed() bool {
	sched.Enter()
	defer sched.Leave()
	return l.w.Failed()
}

// hurriedRepetitions is how many repetitions of a large run limit the wait that follows them. Most pools
// have leveled off by then.
const hurriedRepetitions = 3

// manyResources is more than a service usually creates once, as it does a lazy singleton.
const manyResources = 8

// noteUnrepeated warns of large classes that the operations have not created, either before the faults
// or in the first repetition. Their cause was not repeated, so their trend says nothing.
func (l *leakCheck) noteUnrepeated(suspects []leaks.Class, before, after leaks.Levels) {
	for _, c := range suspects {
		unusual := l.filled.Usual(c) == 0 && !c.Broken // a pool may keep broken connections until it needs them
		if unusual && before[c] >= manyResources && after[c] == before[c] {
			l.skipGrowth(c)
		}
	}
}

func (l *leakCheck) skipGrowth(c leaks.Class) {
	members := l.census()[c]
	sched.Enter()
	defer sched.Leave()
	l.reported = append(l.reported, c)
	if len(members) == 0 { // its process has just ended
		return
	}
	place := leaks.Leak{Class: c, Example: leaks.Typical(members)}.Place()
	cause := fmt.Sprintf("what has created the %vs of %s, such as a request of the body or a scripted disk fault", c.Kind, place.Func())
	l.w.Warn(notice.LeakNotRepeated.With(notice.Host(c.Host), cause))
}

// concludeOutage is called when no operation succeeds any more. A class that has grown until then has
// used up a limit, such as that of a database on its connections.
func (l *leakCheck) concludeOutage(suspects []leaks.Class, trends map[leaks.Class]leaks.Trend) {
	for _, c := range suspects {
		if trends[c].Exhausts() {
			l.reportGrowth(c, l.census()[c], trends[c].Evidence()+", until no operation succeeded")
			return
		}
	}
	sched.Enter()
	c := l.workloads[0]
	f := c.failure("repeated "+c.ops[0].Name, "operation %q no longer succeeds when NoLeaks repeats it: %s", c.ops[0].Name, c.ops[0].lastError)
	f.Kind = event.FailedCheck
	mayStayDown := slices.ContainsFunc(l.w.CheckedHosts(), Host.OnBadDisk)
	sched.Leave()
	if !mayStayDown {
		l.w.fatalUnlessKnown(f)
	}
}

func (l *leakCheck) reportGrowth(c leaks.Class, members []leaks.Resource, evidence string) {
	if len(members) == 0 { // its process has just ended
		return
	}
	sched.Enter()
	l.w.Note("if these grow with the data by design, or fill a large pool, pass dst.AllowLeak to dst.Run")
	sched.Leave()
	l.report(leaks.Leak{Class: c, Example: leaks.Typical(members), Count: len(members), Evidence: evidence})
}
