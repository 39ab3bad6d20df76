package diagnose

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/report"
)

// completeTimeline adds to the events of the facts those of the evidence in turn, and the latest ones
// that have a value from the failure.
func (q *inquiry) completeTimeline(a *report.Account) {
	add := a.Show
	for _, n := range []int{3, maxRelated} {
		for _, v := range q.evidence {
			for _, e := range v.Events[:min(n, len(v.Events))] {
				add(e)
			}
		}
	}
	past, progress := q.progress()
	for _, e := range slices.Backward(progress) {
		add(e)
	}
	for _, e := range slices.Backward(last(filter(past, q.hasValue), maxRelated)) {
		add(e)
	}
	if q.faultFree() && len(progress) == 0 && a.Best() == "" {
		for _, e := range q.lastActions() {
			add(e)
		}
	}
	if len(a.Timeline) == 1 {
		mayTell := func(e *event.Event) bool { return e.Kind == event.Log || e.Dropped() && !q.faultFree() }
		for _, e := range slices.Backward(last(filter(q.past, mayTell), 3)) {
			add(e)
		}
	}
}

// lastActions returns the latest messages and log lines of the work that has failed, latest first. They
// include the responses to it, and what its peers have logged meanwhile.
func (q *inquiry) lastActions() []*event.Event {
	const most = 6
	a := q.actor()
	ofHost := filter(q.past, func(e *event.Event) bool {
		isOwn := a.host == "" || e.Host == a.host || e.To == a.host
		return isOwn && e.At >= a.since && (e.IsMessage() || e.Kind == event.Log)
	})
	// With some libraries, such as net/http, other goroutines send the messages.
	own := filter(ofHost, func(e *event.Event) bool { return e.Go == a.goroutine })
	if !slices.ContainsFunc(own, (*event.Event).IsMessage) {
		own = filter(ofHost, func(e *event.Event) bool { return !q.isChatter(e) })
	}
	if len(own) == 0 {
		return nil
	}
	own = last(own, most)
	peers := map[string]bool{}
	returns := map[[2]string]bool{}
	for _, e := range filter(own, (*event.Event).IsMessage) {
		peers[e.To] = true
		returns[[2]string{e.Dst, e.Src}] = true
	}
	list := last(filter(q.past, func(e *event.Event) bool {
		isResponse := e.IsMessage() && returns[[2]string{e.Src, e.Dst}]
		isPeerLog := e.Kind == event.Log && peers[e.Host]
		return slices.Contains(own, e) || e.At >= own[0].At && (isResponse || isPeerLog)
	}), most)
	slices.Reverse(list)
	return list
}

// An actor is the work that has gone wrong.
type actor struct {
	host      string // "" for the test's body, which acts through any host
	goroutine uint32
	since     time.Duration
}

// actor returns the goroutine that has failed, unless that has only noticed the result of the last operation.
// Its work began with the first input that it needed, or else with its operation.
func (q *inquiry) actor() actor {
	a := actor{host: q.failure.Host, goroutine: cmp.Or(q.failure.Goroutine, q.failure.Reporter)}
	op := q.operationOf(a.goroutine)
	latest := lastOf(filter(q.run.Operations, func(op *event.Event) bool { return op.At <= q.failure.At }))
	if op == nil && latest != nil && q.failure.At-cmp.Or(latest.End, q.failure.At) <= longWait {
		op = latest
	}
	if op != nil {
		a = actor{host: op.Host, goroutine: op.Go, since: op.At}
	}
	onHosts := filter(q.neededDraws(), func(d draw.Draw) bool { return d.Host != "" })
	if len(onHosts) > 0 {
		a.host = cmp.Or(a.host, onHosts[0].Host)
		a.since = onHosts[0].At
	}
	return a
}

// progress returns the events before the failure. If a wait has failed, it leaves out the polls and
// retries that follow the last news in the hosts' logs, and also returns those lines.
func (q *inquiry) progress() (past, news []*event.Event) {
	const most = 3
	if q.failure.Kind != event.TimedOut || q.failure.Waited == 0 {
		return q.past, nil
	}
	logs := filter(q.past, func(e *event.Event) bool { return e.Kind == event.Log && e.Host != "" })
	form := func(e *event.Event) behavior {
		b, _ := behaviorOf(e, q.run.Hosts)
		return b
	}
	late := func(e *event.Event) bool { return e.At >= q.failure.At-q.failure.Waited/2 }
	news = journal.News(logs, form, late)
	until := q.failure.At - q.failure.Waited + prompt // the first poll has the values
	if e := lastOf(news); e != nil {
		until = max(until, e.At)
	}
	return filter(q.past, func(e *event.Event) bool { return e.At <= until }), last(news, most)
}

// maxRelated bounds the events in the timeline for one fact, and for the failure's values.
const maxRelated = 12
