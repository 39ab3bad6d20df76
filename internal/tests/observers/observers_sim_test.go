//go:build dst

package observers

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

func TestChild(t *testing.T) { child.Main(t) }

// hooks set each hook that dst also needs, to a function that calls seen.
var hooks = map[string]func(w *dst.World, h *dst.Host, seen func()){
	"Observe": func(w *dst.World, _ *dst.Host, seen func()) {
		w.Net().Observe = func(simnet.PacketEvent) { seen() }
	},
	"ObserveStream": func(w *dst.World, _ *dst.Host, seen func()) {
		w.Net().ObserveStream = func(simnet.StreamEvent) { seen() }
	},
	"Disk.Observe": func(_ *dst.World, h *dst.Host, seen func()) {
		h.Disk().Observe(func(simfs.DiskEvent) { seen() })
	},
	"Disk.Watch": func(_ *dst.World, h *dst.Host, seen func()) {
		h.Disk().Watch(func(simfs.Class, time.Duration) { seen() })
	},
}

// store appends what each connection sends to a file.
func store() error {
	l, err := net.Listen("tcp", ":7")
	if err != nil {
		return err
	}
	f, err := os.OpenFile("/root/log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			go func() {
				_, _ = io.Copy(f, c) // faults may end it
				_, _ = f.Sync(), c.Close()
			}()
		}
	}
	return err
}

func send() error {
	for ; ; time.Sleep(100 * time.Millisecond) {
		if c, err := net.DialTimeout("tcp", "server:7", time.Second); err == nil {
			_, _ = fmt.Fprintln(c, "a line") // faults may lose it
			_ = c.Close()
		}
	}
}

// scenario triggers every hook. It calls set repeatedly while Chaos is running.
func scenario(w *dst.World, set func(h *dst.Host), afterChaos func()) {
	h := w.Host("server", store)
	w.Host("client", send)
	set(h)
	faults := w.Chaos(dst.Chaos{Kinds: dst.PowerLosses | dst.Partitions | dst.Stalls, Until: 10 * time.Second})
	for range 50 {
		time.Sleep(100 * time.Millisecond)
		sched.Enter() // the network is reading its fields
		set(h)
		sched.Leave()
	}
	faults.Wait()
	afterChaos()
	w.Net().Rule("first", "drop first syn to port 7")
	time.Sleep(3 * time.Second)
	w.Net().Partition([]string{"client"}, []string{"server"})
}

func init() {
	child.Tests["scenario"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			scenario(w, func(h *dst.Host) {
				if set := hooks[os.Getenv("HOOK")]; set != nil {
					set(w, h, func() {})
				}
			}, func() {})
		}, dst.Seeds(6))
	}
}

func TestHooksDoNotChangeEvents(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	events := func(hook string) []string {
		file := filepath.Join(t.TempDir(), "events.json")
		child.RunEnv(t, "scenario", []string{"HOOK=" + hook}, "-dst.events="+file).Passes(t)
		return strings.Split(child.ReadFile(t, file), "\n")
	}
	want := events("")
	for name := range hooks {
		for i, line := range events(name) {
			if line != want[i] {
				t.Errorf("with %s, line %d of the events is\n%.300s\nwant\n%.300s", name, i+1, line, want[i])
				break
			}
		}
	}
}

func TestHooksOutlastChaos(t *testing.T) {
	for name, set := range hooks {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				calls := 0 // used in kernel context
				reset := func() (n int) {
					sched.Enter()
					defer sched.Leave()
					n, calls = calls, 0
					return n
				}
				scenario(w, func(h *dst.Host) { set(w, h, func() { calls++ }) }, func() { reset() })
				if reset() == 0 {
					w.Failf("the hook was not called after Chaos")
				}
			}, dst.Seeds(4))
		})
	}
}
