package workload

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/check/leaks"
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
	for ; len(suspects) > 0; budget = noBudget {
		if !r.repeat(suspects) {
			l.concludeOutage(suspects, trends)
			return
		}
		levels := l.settle(abovePeak, budget)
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
		for _, c := range suspects {
			if courses[c] == leaks.KeepsGrowing {
				l.reportGrowth(c, trends[c].Evidence())
			}
		}
		suspects = l.unreported(suspects)
	}
}

// concludeOutage is called when no operation succeeds any more. A class that has grown until then has
// used up a limit, such as that of a database on its connections.
func (l *leakCheck) concludeOutage(suspects []leaks.Class, trends map[leaks.Class]leaks.Trend) {
	for _, c := range suspects {
		if trends[c].Exhausts() {
			l.reportGrowth(c, trends[c].Evidence()+", until no operation succeeded")
			return
		}
	}
	sched.Enter()
	defer sched.Leave()
	c := suspects[0]
	l.w.Warn(fmt.Sprintf("NoLeaks could not tell whether host %s leaks %vs: it repeated the workload after the body, and no operation succeeded (%s)",
		c.Host, c.Kind, withoutValues(l.workloads[0].ops[0].lastError)))
}

func (l *leakCheck) reportGrowth(c leaks.Class, evidence string) {
	members := l.census()[c]
	if len(members) == 0 { // its process has just ended
		return
	}
	sched.Enter()
	l.w.Note("if these grow with the data by design, pass dst.AllowLeak to dst.Run; if a timeout releases them, set a longer Workload.Patience")
	sched.Leave()
	l.report(leaks.Leak{Class: c, Example: leaks.Typical(members), Count: len(members), Evidence: evidence})
}
