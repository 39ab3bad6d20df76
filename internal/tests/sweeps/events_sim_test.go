//go:build dst

package sweeps

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

func init() {
	// A server acknowledges what it has not synced, and loses power.
	child.Tests["unsynced"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
			server := w.Host("server", func() error {
				c, err := net.ListenPacket("udp", ":7")
				if err != nil {
					return err
				}
				f, err := os.OpenFile("/root/log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
				if err != nil {
					return err
				}
				for b := make([]byte, 100); ; {
					n, from, err := c.ReadFrom(b)
					if err != nil {
						return err
					}
					f.Write(b[:n])
					c.WriteTo([]byte("have "+string(b[:n])), from)
				}
			})
			w.Host("client").Do(func() {
				c, err := net.Dial("udp", "server:7")
				if err != nil {
					w.Fatalf("%v", err)
				}
				c.Write([]byte("value 4-17"))
				b := make([]byte, 100)
				n, _ := c.Read(b)
				w.Logf("%s", b[:n])
			})
			server.PowerLoss()
			server.Restart()
			if text, _ := server.Disk().ReadFile("/root/log"); string(text) != "value 4-17" {
				w.Failf("the server has %q, but acknowledged 4-17", text)
			}
		}, dst.Seeds(20))
	}
}

// The events say what became of what was sent and written, and recording them changes nothing.
func TestEvents(t *testing.T) {
	path := filepath.Join(t.TempDir(), "events")
	child.Run(t, "unsynced", "-dst.seeds=1-60", "-dst.workers=2", "-dst.events="+path)
	if n := strings.Count(child.ReadFile(t, path), `"kind":"run"`); n != 60 {
		t.Errorf("the file has %d runs, want all 60, whatever workers there are", n)
	}
	fingerprints := regexp.MustCompile(`seed=\d+ fingerprint=\S+ steps=\d+`)
	with := child.Run(t, "unsynced", "-dst.v", "-dst.events="+path).Has(t, "but acknowledged 4-17")
	without := child.Run(t, "unsynced", "-dst.v").Has(t, "but acknowledged 4-17")
	if a, b := fingerprints.FindAllString(with.Out, -1), fingerprints.FindAllString(without.Out, -1); len(a) != 20 || strings.Join(a, "\n") != strings.Join(b, "\n") {
		t.Errorf("recording changes the runs:\n%s\n%s", strings.Join(a, "\n"), strings.Join(b, "\n"))
	}
	fates := map[event.Fate]int{}
	runs, failed := 0, 0
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for d := json.NewDecoder(f); d.More(); {
		var e event.Event
		if err := d.Decode(&e); err != nil {
			t.Fatal(err)
		}
		switch {
		case e.Kind == "run":
			runs++
		case e.Kind == event.Check:
			failed++
		case e.Kind == event.Packet && e.Text == "value 4-17":
			if e.Host != "client" || e.To != "server" || e.Fate != "delivered" || e.End-e.At != time.Millisecond || !strings.HasPrefix(e.Line, "events_sim_test.go:") {
				t.Errorf("a packet is wrong: %+v", e)
			}
			fates["sent"]++
		case e.Kind == event.Write && e.Text == "value 4-17":
			if e.Host != "server" || e.File != "/root/log" || e.Size != 10 || !strings.HasPrefix(e.Line, "events_sim_test.go:") {
				t.Errorf("a write is wrong: %+v", e)
			}
			fates[e.Fate]++
		}
	}
	if runs != 20 || fates["sent"] != 20 || fates["lost"]+fates["kept"] != 20 || fates["lost"] != failed || failed == 0 {
		t.Errorf("%d runs, %d failures, fates %v; want 20 runs, each with a packet and a write, and a failure for each write that is lost", runs, failed, fates)
	}
}

// Two runs are compared by what happens in them, and those of one seed are the same.
func TestCompareEvents(t *testing.T) {
	path := filepath.Join(t.TempDir(), "events")
	child.Run(t, "unsynced", "-dst.seed=3", "-dst.events="+path).Has(t, "but acknowledged 4-17")
	child.Run(t, "unsynced", "-dst.seed=3", "-dst.compare="+path).Says(t, "seed 3 has the same events as seed 3 of ")
	child.Run(t, "unsynced", "-dst.seed=2", "-dst.compare="+path).Says(t, "seed 2 first differs from seed 3 of ", "here:  0.00", "there: 0.00")
	child.Run(t, "unsynced", "-dst.seed=2", "-dst.compare="+path+"x").Has(t, "there is nothing to compare with: ")
	child.Run(t, "unsynced", "-dst.stop=soon").Has(t, "-dst.stop=soon: expected a duration")
	child.Run(t, "unsynced", "-dst.stop=1s").Has(t, "-dst.stop=1s: expected a debugger")
}

// A failure that is run again gets a headline that is true, on the terminal and on a page.
func TestStory(t *testing.T) {
	const headline = "It fails because a power loss on host server removed root/log: the directory had not been synced"
	r := child.RunIn(t, t.TempDir(), "unsynced", nil, "-dst.seed=3", "-dst.shrink=1m").Has(t, headline, `after sending "have value 4-17" to client`, "create root/log", "rerun minimized: ", "page: ")
	r.HasNot(t, "failed at") // the time of the original run
	told := strings.TrimSuffix(r.Out[max(strings.LastIndex(r.Out, "seed 3 failed"), 0):], "FAIL\n")
	if n := strings.Count(told, "\n"); n > 15 {
		t.Errorf("a seed takes %d lines, want 15 at most:\n%s", n, told)
	}
	if page := regexp.MustCompile(`page: (\S+)`).FindStringSubmatch(r.Out); page != nil && !strings.Contains(child.ReadFile(t, page[1]), headline) {
		t.Errorf("%s does not have the headline", page[1])
	}
}
