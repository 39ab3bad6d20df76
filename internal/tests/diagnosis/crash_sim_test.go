//go:build dst

package diagnosis

import (
	"errors"
	"log"
	"os"
	"os/exec"
	"runtime"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

func appendTo(path string) *os.File {
	return must(os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
}

// noise writes to a file that nothing reads.
func noise(every time.Duration) {
	for f := appendTo("/access.log"); ; time.Sleep(every) {
		must(f.WriteString("tick\n"))
	}
}

// twoFiles cannot start after it was killed between its two writes.
func twoFiles(between func()) func() error {
	return func() error {
		data, sum := appendTo("/a.json"), appendTo("/a.sum")
		if must(data.Stat()).Size() != must(sum.Stat()).Size() {
			return errors.New("checksum mismatch")
		}
		for ; ; time.Sleep(100 * time.Millisecond) {
			must(data.WriteString("x")) // @data
			between()
			must(sum.WriteString("x")) // @sum
		}
	}
}

func unsyncedState(w *dst.World) {
	h := w.Host("a", func() error {
		if b, err := os.ReadFile("/state.json"); err == nil && string(b) != "{}" { // @load
			log.Fatal("cannot decode the state")
		}
		f, err := os.OpenFile("/state.json", os.O_CREATE|os.O_WRONLY, 0o600)
		check(err)
		must(f.WriteString("{}")) // @store
		noise(100 * time.Millisecond)
		return nil
	})
	time.Sleep(time.Millisecond) // a power loss just before the first write would be another bug
	w.Chaos(dst.Chaos{Kinds: dst.PowerLosses, Until: 3 * time.Second}).Wait()
	time.Sleep(time.Second)
	w.Eventually("it runs", time.Second, h.Err)
}

func init() {
	pause := func() { time.Sleep(10 * time.Millisecond) }
	window := []string{"It fails because a crashed after writing a.json (@data), before writing a.sum (@sum).", "write 1 byte to a.json"}
	add("random crash", scenario{want: window, not: []string{"latenc"}, body: func(w *dst.World) {
		w.Host("a", twoFiles(pause))
		w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: 3 * time.Second}).Wait()
	}})
	add("scripted crashes beside a log", scenario{want: window, not: []string{"access.log"}, body: func(w *dst.World) {
		h := w.Host("a", twoFiles(pause))
		for _, ms := range []int{50, 116, 50} {
			h.Go(func() { noise(3 * time.Millisecond) })
			time.Sleep(time.Duration(ms) * time.Millisecond)
			h.Crash()
			h.Restart()
		}
	}})
	add("a slow disk only places the crash", scenario{want: window, not: []string{"made slow"}, body: func(w *dst.World) {
		main := twoFiles(func() {})
		h := w.Host("a", main)
		h.Disk().SetFaults(simfs.Faults{WriteLatency: simnet.Constant(10 * time.Millisecond)})
		time.Sleep(15 * time.Millisecond)
		h.Crash()
		h.Boot(main)
		time.Sleep(time.Second)
	}})
	add("a host crashes itself", scenario{want: window, body: func(w *dst.World) {
		first := true
		h := w.Host("a", twoFiles(func() {
			if first {
				first = false
				w.Host("a").Crash()
			}
		}))
		time.Sleep(50 * time.Millisecond)
		h.Restart()
		time.Sleep(50 * time.Millisecond)
	}})
	add("an irrelevant crash", scenario{not: []string{"because"}, want: []string{"possibly unrelated: a is not running", "It fails without any random fault."}, body: func(w *dst.World) {
		h := w.Host("a", twoFiles(pause))
		time.Sleep(5 * time.Millisecond)
		h.Crash()
		w.Failf("always")
	}})
	add("waiting for a postponed crash cures the failure", scenario{not: []string{"because"}, body: func(w *dst.World) {
		h := w.Host("a", twoFiles(pause))
		time.Sleep(5 * time.Millisecond)
		if h.Crash(); w.Elapsed() < 10*time.Millisecond {
			w.Failf("too early")
		}
	}})
	add("a rerun never ends", scenario{budget: "1s", not: []string{"because"}, body: func(w *dst.World) {
		h := w.Host("a", twoFiles(pause))
		time.Sleep(time.Millisecond)
		for h.Crash(); h.Running(); {
			runtime.Gosched()
		}
		w.Failf("down")
	}})
	add("lying disk", scenario{want: []string{"syncing table (@fsync) had no effect"}, not: []string{"had not been synced"}, body: func(w *dst.World) {
		h := w.Host("a")
		check(h.Disk().WriteFile("/table", nil))
		h.Disk().SetFaults(simfs.Faults{LyingSync: 1})
		h.Do(func() {
			f := appendTo("/table")
			must(f.WriteString("row"))
			check(f.Sync()) // @fsync
		})
		if h.PowerLoss(); string(must(h.Disk().ReadFile("/table"))) != "row" {
			w.Failf("missing")
		}
	}})
	add("full disk", scenario{want: []string{"It fails because a's disk was limited in size", `"no space left on device" while writing large`}, body: func(w *dst.World) {
		h := w.Host("a")
		h.Disk().SetSize(1<<20, 0)
		h.Do(func() {
			if os.WriteFile("/large", make([]byte, 2<<20), 0o600) != nil {
				w.Failf("not stored")
			}
		})
	}})
	add("lost data", scenario{body: unsyncedState, not: []string{"access.log"}, want: []string{
		"It fails because a power loss on host a …state.json…: the write (@store) had not been synced.",
		"reading state.json (@load)", "cannot decode the state",
	}})
	add("lost data without time", scenario{body: unsyncedState, budget: "1ns", not: []string{"because", "required", "access.log"}, want: []string{
		"Time ran out before a cause was found.", "observed: a power loss on host a …state.json", "-dst.shrink=",
	}})
	add("lost rename", scenario{want: []string{"removed final: the directory had not been synced after renaming draft to final (@rename)"}, body: func(w *dst.World) {
		h := w.Host("a")
		h.Do(func() {
			check(appendTo("/draft").Sync())
			check(os.Rename("/draft", "/final")) // @rename
		})
		h.PowerLoss()
		if _, err := h.Disk().Stat("/final"); err != nil {
			w.Failf("missing")
		}
	}})
	add("disk error", scenario{want: []string{`It fails because a got "input/output error" while writing journal (@append).`}, body: func(w *dst.World) {
		h := w.Host("a")
		h.Disk().SetFaults(simfs.Faults{WriteError: 0.1})
		h.Do(func() {
			if _, err := appendTo("/journal").WriteString("x"); err != nil { // @append
				w.Failf("not stored")
			}
		})
	}})
	add("exit", scenario{want: []string{"server is not running: … (exited with status 1)", "it ended in … (@fatal)", "its last output: open config.yml: no such file"}, body: func(w *dst.World) {
		h := w.Host("server", func() error {
			_ = exec.Command("/sbin/ip", "route").Run() // harmless, although it is not simulated
			_, err := os.ReadFile("config.yml")
			log.Fatal(err) // @fatal
			return nil
		})
		time.Sleep(time.Second)
		w.Eventually("it runs", time.Second, h.Err)
	}})
}
