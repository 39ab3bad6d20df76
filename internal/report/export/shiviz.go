package export

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// ShivizHeader starts a file with the expressions by which ShiViz parses events and separates runs.
const ShivizHeader = `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)` + "\n^=== (?<trace>.*) ===$\n"

// Shiviz writes the events of a run's hosts, except TCP segments, as a log with vector clocks.
func Shiviz(w io.Writer, r *event.Run) error {
	type step struct {
		at    time.Duration
		host  string
		event *event.Event
	}
	var steps []step
	for _, e := range r.Events {
		for _, host := range e.Hosts {
			steps = append(steps, step{e.At, host, e})
		}
		if e.Host != "" && e.Kind != event.Cut && !isSegment(e) {
			steps = append(steps, step{e.At, e.Host, e})
		}
		if arrives(e) {
			steps = append(steps, step{e.End, e.To, e})
		}
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })

	type vector map[string]int
	clocks, sent, b := map[string]vector{}, map[*event.Event]vector{}, bufio.NewWriter(w)
	fmt.Fprintf(b, "=== %s ===\n", r.Head.Label())
	for _, s := range steps {
		if clocks[s.host] == nil {
			clocks[s.host] = vector{}
		}
		clock, what := clocks[s.host], strings.Join(strings.Fields(s.event.What()), " ")
		clock[s.host]++
		if sender, ok := sent[s.event]; ok {
			for host, n := range sender {
				clock[host] = max(clock[host], n)
			}
			what = "receives " + what
			delete(sent, s.event)
		} else if arrives(s.event) {
			sent[s.event] = maps.Clone(clock)
		}
		encoded, _ := json.Marshal(clock) // a vector always encodes
		fmt.Fprintf(b, "%s %s\n%s %s\n", s.host, encoded, text.Seconds(s.at), what)
	}
	return b.Flush()
}

func isSegment(e *event.Event) bool { return e.Kind == event.Packet && e.Proto == "tcp" }

// arrives reports whether e is a message that reaches another host.
func arrives(e *event.Event) bool {
	return e.Fate == event.Delivered && !isSegment(e) && e.To != e.Host
}
