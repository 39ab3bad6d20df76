package diagnose

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
)

// crashSuffices reports whether the original run has lost power, but the failure also follows from
// crashes alone. A service that does not promise to sync still has to survive those.
func (q *inquiry) crashSuffices() bool {
	losses := q.Failed.Witnessed.PowerLosses
	if len(losses) == 0 || losses[0].At > q.Failed.Failures[0].At {
		return false
	}
	needsKill := slices.ContainsFunc(q.evidence, func(v report.Evidence) bool {
		return isDecisive(&v) && slices.ContainsFunc(v.Events, isKill)
	})
	if !needsKill {
		return false
	}
	losesPower := slices.ContainsFunc(q.past, func(e *event.Event) bool {
		return e.Fate == event.PowerLost || e.Kind == event.Loss || e.Kind == event.Name
	})
	return !losesPower || q.search.Fails(q.search.Run(q.changed(trial.Change{KeepPower: true})))
}
