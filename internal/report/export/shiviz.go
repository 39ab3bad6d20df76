package export

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/text"
)

// ShivizPattern is the regular expression with which ShiViz parses the log; ShivizRuns separates its
// runs.
const (
	ShivizPattern = `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`
	ShivizRuns    = `^=== (?<trace>.*) ===$`
)

// ShivizHeader starts a file: ShiViz takes both expressions from the first two lines of an upload.
const ShivizHeader = ShivizPattern + "\n" + ShivizRuns + "\n"

// WriteShiviz writes the run as a log with vector clocks, which ShiViz draws as what happened
// before what.
func Shiviz(w io.Writer, r *event.Run) error {
	type moment struct {
		at    time.Duration
		event int
		comes bool // a packet arrives
	}
	var all []moment
	for i := range r.Events {
		e := r.Events[i]
		if e.Host == "" || e.Kind == event.Cut || e.Kind == event.Packet && (e.Size == 0 || e.To == e.Host) {
			continue
		}
		all = append(all, moment{e.At, i, false})
		if e.Kind == event.Packet && e.Fate == "delivered" {
			all = append(all, moment{e.End, i, true})
		}
	}
	slices.SortStableFunc(all, func(a, b moment) int { return cmp.Compare(a.at, b.at) })
	clocks := map[string]map[string]int{}
	sent := map[int]map[string]int{}
	if _, err := fmt.Fprintf(w, "=== %s ===\n", r.Head.Label()); err != nil {
		return err
	}
	for _, m := range all {
		e := r.Events[m.event]
		host, what := e.Host, e.What()
		if m.comes {
			host, what = e.To, "gets "+what
		}
		clock := clocks[host]
		if clock == nil {
			clock = map[string]int{}
			clocks[host] = clock
		}
		if m.comes {
			for other, n := range sent[m.event] {
				clock[other] = max(clock[other], n)
			}
			delete(sent, m.event)
		}
		clock[host]++
		if e.Kind == event.Packet && !m.comes {
			sent[m.event] = maps.Clone(clock)
		}
		at, err := json.Marshal(clock)
		if err == nil {
			_, err = fmt.Fprintf(w, "%s %s\n%s %s\n", host, at, text.Seconds(m.at), strings.Join(strings.Fields(what), " "))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
