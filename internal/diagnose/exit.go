package diagnose

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/report"
)

// maxOutput is how many lines are shown of a host that exited.
const maxOutput = 3

// explainExits adds the last output of the hosts whose processes most recently ended with an error.
func (q *inquiry) explainExits() {
	var hosts []string
	for _, e := range slices.Backward(q.run.Events) {
		if e.Fate != event.Aborted && e.Fate != event.Panicked || e.At > q.failure.At || slices.Contains(hosts, e.Host) || len(hosts) == 2 {
			continue
		}
		if e.Host == q.failure.Host && q.failure.Kind != event.EarlyExit { // the failure itself says why
			continue
		}
		hosts = append(hosts, e.Host)
		v := report.Evidence{Topic: report.Exit, Proof: report.Observed, Clause: e.Host + " " + text.Shorten(text.FirstLine(e.Text), 200) + at(e), Events: []*event.Event{e}}
		v.Vague = slices.ContainsFunc(q.past, func(b *event.Event) bool { // it has recovered since
			return b.Kind == event.Boot && b.Host == e.Host && b.At > e.At && q.failure.At-b.At > longWait
		})
		if e.Fate == event.Aborted {
			v.Details = quoteOutput(life(q.run, e), e.Host)
		}
		files := filter(life(q.run, e), func(o *event.Event) bool { return o.Host == e.Host && o.File != "" })
		if f := lastOf(files); f != nil && f.Error != "" && len(v.Details) == 0 && !q.covered(f) && f.Go == e.Go {
			v.Details, v.Events = append(v.Details, fmt.Sprintf("last file operation: %s: %s", doing(f), f.Error)), append(v.Events, f)
		}
		if e.Host != q.failure.Host || len(v.Details) > 0 || len(q.evidence) == 0 {
			q.add(v)
		}
	}
}

// quoteOutput returns the lines with which a host's output ends.
func quoteOutput(events []*event.Event, host string) (details []string) {
	var output []string
	for _, e := range events {
		if e.Host == host && e.FD != 0 {
			output = append(output, e.Text)
		}
	}
	shown := last(errlog.UpToExit(output), maxOutput)
	if len(shown) == 0 {
		return nil
	}
	for _, line := range shown[:len(shown)-1] {
		details = append(details, "earlier output: "+text.Shorten(errlog.Quote(line), 200))
	}
	return append(details, "last output: "+text.Shorten(errlog.Reason(output), 200))
}
