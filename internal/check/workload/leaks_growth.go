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
		before, found := l.census(), len(l.found)
		works := r.repeat(slices.Concat(suspects, classesOf(stored)))
		if l.isBroken() { // the trends say nothing about a service that has panicked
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
		trends = next
		isUndecided := func(c leaks.Class) bool { return trends[c] != nil }
		growing := l.growths(levels.Select(isUndecided), before, trends, courses)
		for _, g := range growing {
			delete(trends, g.Class)
		}
		stored = append(stored, l.concludeGrowths(l.outlastIdleness(growing))...)
		if len(l.found) > found {
			l.startOver(trends, levels)
		}
		suspects = levels.Select(isUndecided)
	}
	for _, c := range r.loads {
		if !l.failed { // or else an operation may hang because of the leak
			c.checkReturns()
		}
	}
	l.judgeByRestart(stored)
}

// A growth is a class that has kept growing.
type growth struct {
	leaks.Leak
	members []*leaks.Resource // at that time
	first   int               // its level before the repetitions
}

// growthOf returns the growth of the suspect that has made a class grow since an earlier census.
func growthOf(c leaks.Class, now, earlier leaks.Census, suspects []leaks.Class, trends map[leaks.Class]leaks.Trend) growth {
	sched.Enter()
	defer sched.Leave()
	cause := now.Cause(leaks.Typical(now[c], earlier[c]), suspects).Class
	members, t := now[cause], trends[cause]
	example := leaks.Typical(members, earlier[cause])
	return growth{leaks.Leak{Resource: example, Count: len(members), Evidence: t.Evidence()}, members, t[0]}
}

// growths returns the suspects that keep growing. One that belongs to an undecided suspect waits for its verdict.
func (l *leakCheck) growths(suspects []leaks.Class, earlier leaks.Census, trends map[leaks.Class]leaks.Trend, courses map[leaks.Class]leaks.Course) (list []growth) {
	now := l.census()
	for _, c := range suspects {
		if courses[c] != leaks.KeepsGrowing || len(now[c]) == 0 {
			continue
		}
		if g := growthOf(c, now, earlier, suspects, trends); courses[g.Class] == leaks.KeepsGrowing {
			list = append(list, g)
		}
	}
	return list
}

// concludeGrowths reports growths, apart from those that it returns for a restart to judge.
func (l *leakCheck) concludeGrowths(list []growth) (stored []growth) {
	sched.Enter()
	defer sched.Leave()
	for _, g := range list {
		switch origin := g.Origin(); {
		case slices.ContainsFunc(l.found, origin.Is):
		case l.canRestart(g.Class):
			l.found = append(l.found, origin)
			stored = append(stored, g)
		default:
			l.reportGrowth(g)
		}
	}
	return stored
}

// startOver begins a new trend for what the leaks that have been found leave of each class.
func (l *leakCheck) startOver(trends map[leaks.Class]leaks.Trend, levels leaks.Levels) {
	now := l.census()
	for c, level := range levels {
		if n := len(now[c]); n == 0 {
			delete(trends, c)
		} else if n < level {
			trends[c] = leaks.Trend{n}
		}
	}
}

func (l *leakCheck) isBroken() bool {
	sched.Enter()
	defer sched.Leave()
	return l.w.Broken()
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
	sched.Enter()
	defer sched.Leave()
	members := l.census()[c]
	if len(members) == 0 { // its process has just ended
		return
	}
	place := leaks.Typical(members, nil).Innermost()
	cause := fmt.Sprintf("what has created the %vs of %s, such as a request of the body or a scripted disk fault", c.Kind, place.Func())
	l.w.Warn(notice.LeakNotRepeated.With(notice.Host(c.Host), cause))
}

// concludeOutage is called when no operation succeeds any more. A class that has grown until then has
// used up a limit, such as that of a database on its connections.
func (l *leakCheck) concludeOutage(suspects []leaks.Class, trends map[leaks.Class]leaks.Trend) {
	for _, c := range suspects {
		if census := l.census(); trends[c].Exhausts() && len(census[c]) > 0 {
			g := growthOf(c, census, nil, suspects, trends)
			g.Evidence += ", until no operation succeeded"
			l.reportGrowth(g)
			return
		}
	}
	sched.Enter()
	c := l.workloads[0]
	f := c.failure("", "operation %q no longer succeeds when NoLeaks repeats it: %s", c.ops[0].Name, c.ops[0].lastError)
	f.Kind, f.Text = event.FailedCheck, c.ops[0].lastError
	f.Attempt = c.ops[0].lastFailure
	mayStayDown := slices.ContainsFunc(l.w.CheckedHosts(), Host.OnBadDisk)
	sched.Leave()
	if !mayStayDown && !l.failed {
		l.w.fatalUnlessKnown(f)
	}
}

func (l *leakCheck) reportGrowth(g growth) {
	sched.Enter()
	defer sched.Leave()
	l.w.Note("if these grow with the data by design, or fill a large pool, pass dst.AllowLeak to dst.Run")
	l.report(g.Leak)
}
