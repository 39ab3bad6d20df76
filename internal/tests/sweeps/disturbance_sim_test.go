//go:build dst

package sweeps

import (
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// sendsAlphabet fails unless each of its datagrams arrives once, and in order.
func sendsAlphabet(prepare func(w *dst.World)) func(*dst.World) {
	const alphabet = "abcdefghijklmnopqrstuvwxyz"
	return func(w *dst.World) {
		var mu sync.Mutex
		var received string
		w.Host("sink", func() error {
			c, err := net.ListenPacket("udp", ":9")
			for letter := make([]byte, 1); err == nil; {
				_, _, err = c.ReadFrom(letter)
				mu.Lock()
				received += string(letter)
				mu.Unlock()
			}
			return err
		}).WaitUDP(9)
		client := w.Host("client")
		prepare(w)
		client.Do(func() {
			c, err := net.Dial("udp", "sink:9")
			for i := 0; err == nil && i < len(alphabet); i++ {
				_, err = c.Write([]byte{alphabet[i]})
				time.Sleep(time.Millisecond)
			}
		})
		time.Sleep(time.Second)
		mu.Lock()
		defer mu.Unlock()
		if received != alphabet {
			w.Failf("the datagrams differ")
		}
	}
}

func onLink(l simnet.Link) func(*dst.World) {
	return sendsAlphabet(func(w *dst.World) { w.Net().SetDefault(l) })
}

// disturbed has a test for each text in the column "faults".
var disturbed = map[string]func(*dst.World){
	"requires packet loss":        onLink(simnet.Link{Loss: 0.2}),
	"requires packet duplication": onLink(simnet.Link{Duplicate: 0.2}),
	"requires packet corruption":  onLink(simnet.Link{Corrupt: 0.2}),
	"requires packet latency":     onLink(simnet.Link{Latency: simnet.Uniform(0, 10*time.Millisecond)}),
	"requires packet reordering":  onLink(simnet.Link{Reorder: 0.2}),
	"requires link setting":       onLink(simnet.Link{Latency: simnet.Constant(time.Minute)}),
	"requires network": sendsAlphabet(func(w *dst.World) {
		w.At(w.Host("client").BeforeRequest("*")).Drop()
	}),
	"requires disk setting": func(w *dst.World) {
		h := w.Host("app")
		h.Disk().SetFaults(simfs.Faults{SyncLatency: simnet.Constant(time.Minute)})
		h.Do(func() {
			if f, err := os.Create("/data"); err != nil || f.Sync() != nil || w.Elapsed() > time.Second {
				w.Failf("no sync in time")
			}
		})
	},
	"requires restart": func(w *dst.World) {
		h := w.Host("app", func() error { select {} })
		time.Sleep(time.Second)
		if h.Stop(); !h.Running() {
			w.Failf("the host is down")
		}
	},
	"requires no fault": func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Loss: 0.2})
		w.Failf("a bug")
	},
}

func init() {
	for needs, body := range disturbed {
		child.Tests[needs] = func(t *testing.T) { dst.Run(t, body, dst.Seeds(3)) }
	}
}

func TestTableNamesDisturbances(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	for needs := range disturbed {
		matches(t, child.RunIn(t, t.TempDir(), needs, nil, diagnosed), `faults: `+needs+`$`)
	}
	results := filepath.Join(t.TempDir(), "results.json")
	child.RunIn(t, t.TempDir(), "requires packet loss", nil, diagnosed, "-dst.json="+results)
	child.Result{Out: child.ReadFile(t, results)}.Says(t, `"disturbances":["packet loss"]`)
}
