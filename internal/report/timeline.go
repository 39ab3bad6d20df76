package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
)

// rows formats the n most important events in chronological order. A message has the time at which it
// was sent, and a late datagram also has a row for its arrival.
func (a *Account) rows(n int) (rows []string) {
	shown := slices.DeleteFunc(slices.Clone(a.Timeline), func(e *event.Event) bool { return e.Kind == event.Wait })
	if len(shown) < 2 { // the failure alone
		return nil
	}
	shown = shown[:min(n, len(shown))]
	label := func(e *event.Event) string {
		switch e.Kind {
		case event.Check:
			return "fails"
		case event.Log: // it also has the room of the source line
			return text.Shorten(errlog.Quote(text.FirstLine(e.Text)), 90)
		}
		if e.Session != nil && e.Role != event.Rejection { // a tag such as "SELECT 1" looks like a statement
			return strings.TrimSuffix("result: "+text.Shorten(e.Text, 56)+": "+e.Outcome(), ": ")
		}
		return strings.TrimSuffix(e.Shorten(text.FirstLine(e.Caption()), 64)+": "+e.Outcome(), ": ")
	}
	type row struct {
		*event.Event
		at    time.Duration
		label string
	}
	var list, arrivals []row
	for i, e := range a.Run.Events {
		next := a.Run.Events[min(i+1, len(a.Run.Events)-1)]
		if !slices.Contains(shown, e) || e.FD != 0 && errlog.IsStack(e.Text, next.Text) {
			continue
		}
		late := a.arrivesLate(e, shown)
		if late {
			arrivals = append(arrivals, row{e, e.End, strings.TrimSuffix(label(e), ": "+string(e.Impaired)) + " arrives"})
		}
		if !late || !e.Copy { // the row of the original says when it was sent
			list = append(list, row{e, e.At, label(e)})
		}
	}
	for _, late := range arrivals {
		i := slices.IndexFunc(list, func(r row) bool { return r.at > late.at || r.at == late.at && !r.IsMessage() })
		if i < 0 {
			i = len(list)
		}
		list = slices.Insert(list, i, late)
	}
	who, what := 0, 0
	for _, r := range list {
		who, what = max(who, len(r.Who())), max(what, min(utf8.RuneCountInString(r.label), 72))
	}
	for _, r := range list {
		line := fmt.Sprintf("%13s  %-*s  %-*s  %s", text.Seconds(r.at), who, r.Who(), what, r.label, cmp.Or(r.Via, r.Place()))
		rows = append(rows, text.OneLine(strings.TrimRight(line, " ")))
	}
	return rows
}

// arrivesLate reports whether e is a datagram whose arrival needs a row, since it is a copy, was
// delayed, or was overtaken by another of the events.
func (a *Account) arrivesLate(e *event.Event, shown []*event.Event) bool {
	overtakes := func(o *event.Event) bool {
		return o.IsMessage() && o.To == e.To && o.Fate == event.Delivered && o.At > e.At && o.End < e.End
	}
	arrived := e.Proto == "udp" && e.IsMessage() && e.Fate == event.Delivered && e.End <= a.Timeline[0].At
	return arrived && (e.Copy || e.Impaired == event.Delayed || slices.ContainsFunc(shown, overtakes))
}
