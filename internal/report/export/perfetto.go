// Package export writes the events of a run in the formats of trace viewers.
package export

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/dstkit/dst/internal/event"
)

// A record is an entry in Chrome's trace event format. Its times are in microseconds.
type record struct {
	Name     string  `json:"name"`
	Category string  `json:"cat,omitempty"`
	Phase    phase   `json:"ph"`
	At       float64 `json:"ts"`
	Duration float64 `json:"dur,omitempty"`
	track
	Flow  int    `json:"id,omitempty"`
	Bind  string `json:"bp,omitempty"` // "e" ends a flow at the enclosing slice
	Scope string `json:"s,omitempty"`  // "g" draws an instant across all tracks, "t" on its own
	Args  args   `json:"args,omitzero"`
}

type track struct {
	Process int `json:"pid"`
	Thread  int `json:"tid"`
}

type args struct {
	Name string     `json:"name,omitempty"`
	Line string     `json:"line,omitempty"`
	Fate event.Fate `json:"fate,omitempty"`
	Body string     `json:"body,omitempty"`
}

type phase string

const metadata, slice, instant, flowStart, flowEnd phase = "M", "X", "i", "s", "f"

const (
	hostsPerRun  = 100_000     // separates the process IDs of the runs in a file
	eventsPerRun = 100_000_000 // separates their flow IDs
	minDuration  = 0.5         // keeps a slice visible
)

// Perfetto writes a run for ui.perfetto.dev and chrome://tracing. Hosts are processes, goroutines
// are threads, and messages are flows. TCP segments appear only if they were dropped. The runs of a
// file are numbered from 0 and share one JSON array, which the format allows to stay open.
func Perfetto(w io.Writer, r *event.Run, run int) (err error) {
	if run == 0 {
		_, err = io.WriteString(w, "[\n")
	}
	write := func(rec record) {
		if err == nil {
			line, _ := json.Marshal(rec) // strings and finite numbers always encode
			_, err = fmt.Fprintf(w, "%s,\n", line)
		}
	}
	processes, tracks := map[string]int{}, map[[2]string]track{}
	trackOf := func(host, thread string) track {
		if processes[host] == 0 {
			processes[host] = run*hostsPerRun + len(processes) + 1
			name := fmt.Sprintf("%s, seed %d", cmp.Or(host, "test"), r.Head.Seed)
			write(record{Name: "process_name", Phase: metadata, track: track{Process: processes[host]}, Args: args{Name: name}})
		}
		key := [2]string{host, thread}
		if tracks[key] == (track{}) {
			tracks[key] = track{processes[host], len(tracks) + 1}
			write(record{Name: "thread_name", Phase: metadata, track: tracks[key], Args: args{Name: thread}})
		}
		return tracks[key]
	}
	for i, e := range r.Events {
		if e.Kind == event.Cut || isSegment(e) && !e.Dropped() {
			continue
		}
		rec := record{
			Name: e.What(), Category: cmp.Or(e.Proto, string(e.Kind)), Phase: slice, At: micros(e.At), Duration: minDuration,
			track: trackOf(e.Host, threadOf(e)), Args: args{Line: e.Line, Fate: e.Fate, Body: e.Body},
		}
		switch e.Kind {
		case event.Packet, event.Message:
		case event.Write, event.File:
			rec.Category = "disk"
		case event.Sync:
			rec.Category, rec.Duration = "disk", micros(max(endOf(r, i)-e.At, 1))
		case event.Boot:
			rec.Name, rec.Duration = "process", micros(max(endOf(r, i)-e.At, 1))
		case event.Fault, event.Script, event.Stall, event.Check:
			rec.Phase, rec.Scope, rec.Duration = instant, "g", 0
		default:
			rec.Phase, rec.Scope, rec.Duration = instant, "t", 0
		}
		write(rec)
		if arrives(e) {
			flow := record{Name: "message", Category: rec.Category, Phase: flowStart, At: rec.At, track: rec.track, Flow: run*eventsPerRun + i + 1}
			write(flow)
			rec.At, rec.track = micros(e.End), trackOf(e.To, "network")
			write(rec)
			flow.Phase, flow.Bind, flow.At, flow.track = flowEnd, "e", rec.At, rec.track
			write(flow)
		}
	}
	return err
}

// threadOf names the thread on which an event is drawn.
func threadOf(e *event.Event) string {
	switch e.Kind {
	case event.Packet, event.Message, event.Write, event.Sync, event.File, event.Log, event.Wait:
		if e.Go != 0 {
			return fmt.Sprint("goroutine ", e.Go)
		}
	}
	if e.To != "" {
		return "network"
	}
	return "process"
}

// endOf returns when event i ended, which is at the latest when its process or the run did.
func endOf(r *event.Run, i int) time.Duration {
	if end := r.Events[i].End; end != 0 {
		return end
	}
	for _, e := range r.Events[i:] {
		if e.Kind == event.Exit && e.Host == r.Events[i].Host {
			return e.At
		}
	}
	return r.Head.End
}

func micros(d time.Duration) float64 { return float64(d) / 1e3 }
