package selfcheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// checkCalls returns an error unless each call succeeds in some state, since a service that refuses them agrees
// with itself. That is a property of the test, so few seeds check it.
func (l *Lab) checkCalls(calls []*Call) error {
	const everyNth = 16
	if !l.world.Thorough || l.world.Sched.Seed()%everyNth != 1 || !l.keeps("check of all calls, run", 1) {
		return nil
	}
	all := slices.Concat(l.Setup, calls)
	failures := map[*Call]string{} // the latest of each call that has yet to succeed
	for _, c := range all {
		failures[c] = ""
	}
	// A write may delete what a later one needs, which then gets another tour.
	for before := len(all) + 1; len(failures) < before && len(failures) > 0; {
		before = len(failures)
		l.tour(calls, failures)
	}
	if len(failures) == 0 || l.isOver() {
		return nil
	}
	l.world.Run.Calls = nil
	var lines []string
	for _, c := range all {
		if message, hasFailed := failures[c]; hasFailed {
			lines = append(lines, c.Name+": "+text.OneLine(message))
		}
	}
	return fmt.Errorf("expected each call to succeed in some state, found %s that never did; correct them, "+
		"list the writes that they need, or accept that with dst.AllowMissed\n%s", text.Count(len(lines), "call"), strings.Join(lines, "\n"))
}

// tour goes through the writes twice, and tries the calls that have only failed before each and at the end.
func (l *Lab) tour(calls []*Call, failures map[*Call]string) {
	var made []*outcome
	l.reset(func() string {
		var names []string
		for _, o := range made {
			names = append(names, o.call.Name)
		}
		return "checking that each call succeeds, one at a time: " + strings.Join(names, "; ")
	})
	try := func(c *Call) {
		if l.isOver() {
			return
		}
		made = append(made, l.begin(c, len(made)+1, made))
		o := l.finish(made[len(made)-1])
		l.sleep(l.Pause)
		if _, isPending := failures[c]; isPending && o.failed() {
			failures[c] = o.Error
		} else {
			delete(failures, c)
		}
	}
	retry := func() {
		for _, c := range calls {
			if message, isPending := failures[c]; isPending && (c.IsRead || message != "") {
				try(c)
			}
		}
	}
	for _, c := range l.Setup {
		try(c)
	}
	for _, c := range slices.Concat(calls, calls) {
		if !c.IsRead && len(failures) > 0 {
			retry()
			try(c)
		}
	}
	retry()
}
