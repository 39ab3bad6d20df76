package export

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

var sample = &event.Run{Head: event.Head{Test: "TestX", Seed: 7, End: 9e3}, Hosts: []string{"a", "b"}, Events: []*event.Event{
	{Kind: event.Boot, Host: "a"},
	{Kind: event.Boot, Host: "b"},
	{Kind: event.Message, At: 1e3, End: 3e3, Host: "a", To: "b", Go: 2, Text: "POST /charge", Fate: event.Delivered},
	{Kind: event.Packet, At: 1e3, Host: "a", To: "b", Proto: "tcp", Size: 9, Fate: event.Lost},
	{Kind: event.Packet, At: 2e3, End: 3e3, Host: "a", To: "b", Proto: "tcp", Size: 9, Fate: event.Delivered},
	{Kind: event.Packet, At: 2e3, Host: "a", To: "b", Proto: "udp", Text: "ping", Fate: event.Lost},
	{Kind: event.File, At: 4e3, Host: "b", Go: 3, Op: event.Create, File: "/ledger"},
	{Kind: event.Sync, At: 5e3, Host: "b", Go: 3, File: "/ledger"},
	{Kind: event.Script, At: 7e3, Hosts: []string{"b"}, Go: 1, Text: "b lost power"},
	{Kind: event.Exit, At: 7e3, Host: "b", Go: 1},
	{Kind: "future", At: 8e3, Host: "a", Text: "two\nlines"},
}}

func TestPerfetto(t *testing.T) {
	var file, got strings.Builder
	if err := errors.Join(Perfetto(&file, sample, 0), Perfetto(&file, sample, 1)); err != nil {
		t.Fatal(err)
	}
	var records []struct {
		Name, Ph     string
		TS, Dur      float64
		Pid, Tid, ID int
		Args         struct{ Name string }
	}
	if err := json.Unmarshal([]byte(strings.TrimSuffix(file.String(), ",\n")+"]"), &records); err != nil {
		t.Fatal(err)
	}
	names, flows := map[track]string{}, map[int]string{}
	for _, r := range records {
		if r.ID != 0 {
			flows[r.ID] += r.Ph
		}
		switch at := (track{r.Pid, r.Tid}); {
		case r.Ph != "M":
			fmt.Fprintf(&got, "%s %v+%v %s, %s: %q\n", r.Ph, r.TS, r.Dur, names[track{r.Pid, 0}], names[at], r.Name)
		case names[at] != "":
			t.Errorf("track %v is named twice", at)
		default:
			names[at] = strings.TrimSuffix(r.Args.Name, ", seed 7")
		}
	}
	const want = `X 0+9 a, process: "process"
X 0+7 b, process: "process"
X 1+0.5 a, goroutine 2: "POST /charge"
s 1+0 a, goroutine 2: "message"
X 3+0.5 b, network: "POST /charge"
f 3+0 b, network: "message"
X 1+0.5 a, network: "9 bytes: dropped"
X 2+0.5 a, network: "ping: dropped"
X 4+0.5 b, goroutine 3: "create ledger"
X 5+2 b, goroutine 3: "fsync ledger: did not finish"
i 7+0 test, process: "b lost power"
i 7+0 b, process: "ended"
i 8+0 a, process: "two\nlines"
`
	if got.String() != want+want {
		t.Errorf("got\n%swant twice\n%s", &got, want)
	}
	for id, phases := range flows {
		if phases != "sf" {
			t.Errorf("flow %d has the phases %q, want a start and an end", id, phases)
		}
	}
}

func TestShiviz(t *testing.T) {
	const want = `=== TestX seed 7 ===
a {"a":1}
0.000000s starts
b {"b":1}
0.000000s starts
a {"a":2}
0.000001s POST /charge
a {"a":3}
0.000002s ping: dropped
b {"a":2,"b":2}
0.000003s receives POST /charge
b {"a":2,"b":3}
0.000004s create ledger
b {"a":2,"b":4}
0.000005s fsync ledger: did not finish
b {"a":2,"b":5}
0.000007s b lost power
b {"a":2,"b":6}
0.000007s ended
a {"a":4}
0.000008s two lines
`
	var got strings.Builder
	if err := Shiviz(&got, sample); err != nil || got.String() != want {
		t.Errorf("got error %v and\n%swant\n%s", err, &got, want)
	}
}

func TestWriteError(t *testing.T) {
	r, w := io.Pipe()
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{Perfetto(w, sample, 0), Perfetto(w, sample, 1), Shiviz(w, sample)} {
		if !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("got %v, want the writer's error", err)
		}
	}
}
