package inhost

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/event"
)

// parseRaces returns a failure for each report in the race detector's log. It is placed at the
// access that comes first in the source, since their order in time depends on the seed.
func parseRaces(log, module string) (races []event.Failure) {
	for _, race := range event.ParseRaces(log) {
		var places []event.Frame
		for _, access := range race.Accesses {
			if stack := parseStack(access); len(stack) > 0 {
				places = append(places, cmp.Or(userLine(stack, module), stack[0]))
			}
		}
		slices.SortFunc(places, func(a, b event.Frame) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) })
		message := "data race"
		if len(places) == 2 {
			message += " with " + places[1].String()
		}
		f := failure(event.Race, event.Innermost(places), message)
		f.Name, f.Text = race.Failure().Name, ""
		races = append(races, f)
	}
	return races
}
