package export

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/dstkit/dst/internal/event"
)

// A slice is an event of the trace format that Chrome made and Perfetto reads.
type slice struct {
	Name  string         `json:"name"`
	Cat   string         `json:"cat,omitempty"`
	Phase string         `json:"ph"`
	At    float64        `json:"ts"` // µs
	Long  float64        `json:"dur,omitempty"`
	Host  int            `json:"pid"`
	Row   int            `json:"tid"`
	Flow  int            `json:"id,omitempty"`
	Bind  string         `json:"bp,omitempty"`
	Scope string         `json:"s,omitempty"`
	Args  map[string]any `json:"args,omitempty"`
}

// The rows that each host has, beside one for each goroutine that sends, writes or logs: what is not
// done by one of them is on these.
const (
	rowProcess = iota + 1
	rowNetwork
	rowDisk
	rowLog
	rowGoroutines = 100 // and above
)

var rowNames = [...]string{rowProcess: "process", rowNetwork: "network", rowDisk: "disk", rowLog: "output"}

// hostsPerRun is larger than the number of hosts of any run. Process numbers of several runs in one
// file are that far apart.
const hostsPerRun = 100_000

// WriteTrace writes the run for Perfetto (ui.perfetto.dev) and chrome://tracing: hosts are processes,
// goroutines threads, and messages flows between them. Its lines are the beginning of a JSON list, which the format
// allows to have no end, so that another run may follow: first says that there is none before it.
func Perfetto(w io.Writer, r *event.Run, run int) error {
	var err error
	write := func(s slice) {
		if err != nil {
			return
		}
		var line []byte
		if line, err = json.Marshal(s); err == nil {
			_, err = fmt.Fprintf(w, "%s,\n", line)
		}
	}
	if run == 0 {
		if _, err := io.WriteString(w, "[\n"); err != nil {
			return err
		}
	}
	number := map[string]int{"": run*hostsPerRun + 1}
	host := func(name string) int {
		n, known := number[name]
		if !known {
			n = run*hostsPerRun + len(number) + 1
			number[name] = n
			write(slice{Name: "process_name", Phase: "M", Host: n, Args: map[string]any{"name": fmt.Sprintf("%s, seed %d", name, r.Head.Seed)}})
			for row := rowProcess; row < len(rowNames); row++ {
				write(slice{Name: "thread_name", Phase: "M", Host: n, Row: row, Args: map[string]any{"name": rowNames[row]}})
			}
		}
		return n
	}
	write(slice{Name: "process_name", Phase: "M", Host: number[""], Args: map[string]any{"name": fmt.Sprintf("test, seed %d", r.Head.Seed)}})
	for _, name := range r.Hosts {
		host(name)
	}
	known := map[uint32]bool{}
	row := func(e *event.Event, other int) int {
		if e.Go == 0 {
			return other
		}
		n := rowGoroutines + int(e.Go)
		if !known[e.Go] {
			known[e.Go] = true
			write(slice{Name: "thread_name", Phase: "M", Host: host(e.Host), Row: n, Args: map[string]any{"name": fmt.Sprintf("goroutine %d", e.Go)}})
		}
		return n
	}
	up := map[string]time.Duration{}
	µs := func(ns time.Duration) float64 { return float64(ns) / 1e3 }
	lasts := func(e *event.Event) float64 {
		if e.End == 0 {
			return µs(max(r.Head.End-e.At, 1))
		}
		return µs(max(e.End-e.At, 1))
	}
	for i := range r.Events {
		e := r.Events[i]
		args := map[string]any{}
		if e.Line != "" {
			args["line"] = e.Line
		}
		switch e.Kind {
		case event.Packet:
			args["fate"] = e.Fate
			write(slice{Name: e.What(), Cat: e.Proto, Phase: "X", At: µs(e.At), Long: .5, Host: host(e.Host), Row: row(e, rowNetwork), Args: args})
			if e.Fate == "delivered" && e.To != e.Host {
				id := run*event.MaxEvents + i + 1
				write(slice{Name: "message", Cat: e.Proto, Phase: "s", At: µs(e.At), Host: host(e.Host), Row: row(e, rowNetwork), Flow: id})
				write(slice{Name: e.What(), Cat: e.Proto, Phase: "X", At: µs(e.End), Long: .5, Host: host(e.To), Row: rowNetwork})
				write(slice{Name: "message", Cat: e.Proto, Phase: "f", Bind: "e", At: µs(e.End), Host: host(e.To), Row: rowNetwork, Flow: id})
			}
		case event.Write:
			write(slice{Name: e.What(), Cat: "disk", Phase: "X", At: µs(e.At), Long: .5, Host: host(e.Host), Row: row(e, rowDisk), Args: args})
		case event.Sync:
			write(slice{Name: e.What(), Cat: "disk", Phase: "X", At: µs(e.At), Long: lasts(e), Host: host(e.Host), Row: row(e, rowDisk), Args: args})
		case event.Boot:
			up[e.Host] = e.At
		case event.Exit:
			write(slice{Name: "process", Phase: "X", At: µs(up[e.Host]), Long: µs(max(e.At-up[e.Host], 1)), Host: host(e.Host), Row: rowProcess})
			delete(up, e.Host)
		case event.Log:
			write(slice{Name: e.Text, Cat: "log", Phase: "i", Scope: "t", At: µs(e.At), Host: host(e.Host), Row: row(e, rowLog)})
		case event.Fault, event.Check, event.Name:
			write(slice{Name: e.What(), Cat: string(e.Kind), Phase: "i", Scope: "g", At: µs(e.At), Host: host(e.Host), Row: rowProcess})
		}
	}
	for _, name := range r.Hosts {
		if at, running := up[name]; running {
			write(slice{Name: "process", Phase: "X", At: µs(at), Long: µs(max(r.Head.End-at, 1)), Host: host(name), Row: rowProcess})
		}
	}
	return err
}
