//go:build dst

package processes

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

var tight = dst.Resources{
	Memory: 48 << 20, Goroutines: 500, Steps: 500_000,
	Disk: 1 << 20, Writes: 20_000, Traffic: 256 << 20, Output: 1 << 20, Processes: 20,
}

func orPanic[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func flood(to io.Writer, size int) {
	for b := []byte(strings.Repeat("x", size-1) + "\n"); ; {
		_, _ = to.Write(b) // a runaway ignores errors
	}
}

func hoard(pause func()) {
	var all []string
	defer runtime.KeepAlive(&all)
	for ; ; pause() {
		all = append(all, strings.Repeat("x", 1<<18))
	}
}

var runaways = []struct {
	name, resource string
	run            func(*dst.World)
}{
	{"allocates", "memory", func(*dst.World) { hoard(func() { time.Sleep(time.Millisecond) }) }},
	{"never-blocks", "memory", func(*dst.World) { hoard(func() {}) }},
	{"one-object", "memory", func(*dst.World) { runtime.KeepAlive(make([]byte, tight.Memory+1)) }},
	{"timers", "memory", func(*dst.World) {
		for {
			time.AfterFunc(1000*time.Hour, func() {})
		}
	}},
	{"spawns", "goroutines", func(*dst.World) {
		for ; ; time.Sleep(time.Millisecond) {
			go forever()
		}
	}},
	{"burst", "goroutines", func(*dst.World) {
		for range 1 << 40 {
			go forever()
		}
	}},
	{"livelock", "steps", func(*dst.World) {
		for {
			runtime.Gosched()
		}
	}},
	{"large-file", "disk", func(*dst.World) { flood(orPanic(os.Create("/log")), 1<<16) }},
	{"small-files", "disk", func(w *dst.World) {
		for i := 0; ; i++ {
			if err := os.WriteFile(fmt.Sprint("/tmp/", i), nil, 0o600); err != nil {
				w.Fatalf("%v", err)
			}
		}
	}},
	{"udp", "writes", func(*dst.World) { flood(orPanic(net.Dial("udp", "peer:7")), 100) }},
	{"held", "(memory|traffic)", func(w *dst.World) {
		w.Net().Hold("a", "peer")
		flood(orPanic(net.Dial("udp", "peer:7")), 60_000)
	}},
	{"tcp", "traffic", func(*dst.World) { flood(orPanic(net.Dial("tcp", "peer:7")), 1<<16) }},
	{"prints", "output", func(*dst.World) { flood(os.Stdout, 100) }},
	{"forks", "processes", func(*dst.World) {
		for {
			orPanic(exec.Command("true").Output())
		}
	}},
}

func TestRunaways(t *testing.T) {
	for _, c := range runaways {
		t.Run(c.name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			dst.Run(t, func(w *dst.World) {
				w.Program("true", func() int { return 0 })
				w.Host("peer").Do(func() {
					l := orPanic(net.Listen("tcp", ":7"))
					go func() { orPanic(io.Copy(io.Discard, orPanic(l.Accept()))) }()
				})
				w.Host("a").Do(func() { c.run(w) })
			}, dst.LimitResources(tight), dst.ExpectFailure("host a exceeded the "+c.resource+" limit"))
			if runtime.ReadMemStats(&after); c.resource == "memory" && after.HeapAlloc > before.HeapAlloc+uint64(tight.Memory)/2 {
				t.Errorf("%d MiB are still in use", after.HeapAlloc>>20)
			}
		})
	}
}

// The host that allocates the most is not to blame if it keeps nothing.
func TestMemoryLimitBlamesTheHolder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		hoard(func() { w.Host("busy").Do(func() { runtime.KeepAlive(strings.Repeat("x", 1<<20)) }) })
	}, dst.LimitResources(tight), dst.ExpectFailure("^the test body exceeded the memory limit"))
}

// The memory of a crashed process does not count, even if its timers have yet to expire.
func TestMemoryEndsWithItsProcess(t *testing.T) {
	holders := map[string]func(data []byte){
		"function": func(data []byte) { time.AfterFunc(time.Hour, func() { runtime.KeepAlive(data) }) },
		"variable": func(data []byte) {
			log.SetOutput(bytes.NewBuffer(data)) // each process has its own logger
			time.AfterFunc(time.Hour, func() {})
		},
	}
	for name, hold := range holders {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				h := w.Host("a").Boot(func() error {
					hold(make([]byte, tight.Memory/4))
					select {}
				})
				for range 10 {
					time.Sleep(time.Second)
					h.Crash()
					h.Restart()
				}
			}, dst.Seeds(1), dst.LimitResources(tight))
		})
	}
}

// A timer that the test shares with a host still has its function after that host has crashed.
func TestTimerOfCrashedProcessCanBeReset(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		fired := make(chan bool, 1)
		shared := time.AfterFunc(time.Hour, func() { fired <- true })
		h := w.Host("a")
		h.Do(func() { shared.Reset(time.Second) })
		h.Crash()
		time.Sleep(time.Minute)
		if len(fired) > 0 {
			w.Fatalf("the timer of a dead process has fired")
		}
		shared.Reset(time.Second)
		<-fired
	})
}

// Garbage and overwritten data do not count, and measuring them does not change the run.
func TestLimitsLeaveRunsAlone(t *testing.T) {
	var runs [2]uint64
	for i, limits := range []dst.Resources{{Memory: 8 << 20, Disk: 1 << 20}, {Memory: -1, Disk: -1}} {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				f := orPanic(os.Create("/data"))
				for range 300 {
					orPanic(f.WriteAt([]byte(strings.Repeat("x", 1<<18)), 0))
					if err := f.Sync(); err != nil {
						w.Fatalf("%v", err)
					}
				}
			})
			runs[i] = w.Fingerprint()
		}, dst.Seeds(1), dst.LimitResources(limits))
	}
	if runs[0] != runs[1] {
		t.Errorf("fingerprints with and without limits: %#x", runs)
	}
}

func init() {
	child.Tests["crowd"] = func(t *testing.T) {
		dst.Run(t, func(*dst.World) {
			for range 500 {
				go forever()
			}
		}, dst.LimitResources(tight))
	}
}

func TestLimitsFromEnvironment(t *testing.T) {
	run := func(limits string) child.Result { return child.RunEnv(t, "crowd", []string{"DST_LIMITS=" + limits}) }
	run("").Has(t, "the test body exceeded the goroutines limit of 500", "DST_LIMITS=goroutines=1000").HasNot(t, "seed 2 failed")
	run("goroutines=501").Passes(t)
	run("threads=5").Has(t, "DST_LIMITS: expected NAME=VALUE", `found "threads=5"`)
}
