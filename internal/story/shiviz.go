package story

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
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
func (r *Recorder) WriteShiviz(w io.Writer) error {
	type moment struct {
		at    int64
		event int
		comes bool // a packet arrives
	}
	var all []moment
	for i := range r.Events {
		e := &r.Events[i]
		if e.Host == "" || e.Kind == Cut || e.Kind == Packet && (e.Size == 0 || e.To == e.Host) {
			continue
		}
		all = append(all, moment{e.At, i, false})
		if e.Kind == Packet && e.Fate == "delivered" {
			all = append(all, moment{e.End, i, true})
		}
	}
	slices.SortStableFunc(all, func(a, b moment) int { return cmp.Compare(a.at, b.at) })
	clocks := map[string]map[string]int{}
	sent := map[int]map[string]int{}
	s := &Story{Recorder: r, Notes: make([]string, len(r.Events))}
	if _, err := fmt.Fprintf(w, "=== %s ===\n", r.Head.label()); err != nil {
		return err
	}
	for _, m := range all {
		e := &r.Events[m.event]
		host, text := e.Host, s.What(m.event)
		if m.comes {
			host, text = e.To, "gets "+text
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
		if e.Kind == Packet && !m.comes {
			sent[m.event] = maps.Clone(clock)
		}
		at, err := json.Marshal(clock)
		if err == nil {
			_, err = fmt.Fprintf(w, "%s %s\n%s %s\n", host, at, Seconds(m.at), strings.Join(strings.Fields(text), " "))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
