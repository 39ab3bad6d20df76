//go:build dst

package timing

import (
	"net"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

var stalls = dst.MaxStall(dst.DefaultMaxStall)

// checkThenAct loses a race with a timer that is due 1.45ms after its check.
func checkThenAct() bool {
	var closed atomic.Bool
	time.AfterFunc(5450*time.Microsecond, func() { closed.Store(true) })
	time.Sleep(4 * time.Millisecond)
	open := !closed.Load()
	return open && closed.Load()
}

func TestOnlyStallsLoseRacesWithTime(t *testing.T) {
	for name, f := range map[string]func() bool{
		"check, then act": checkThenAct,
		"after a hot loop": func() bool {
			var n atomic.Int32
			for range 2000 {
				n.Add(1)
				time.Sleep(time.Millisecond)
			}
			return checkThenAct()
		},
		"under a lock": func() bool {
			var mu sync.Mutex
			mu.Lock()
			defer mu.Unlock()
			return checkThenAct()
		},
		"late start": func() bool {
			var started atomic.Bool
			go started.Store(true)
			time.Sleep(20 * time.Millisecond)
			return !started.Load()
		},
		"late timer": func() bool {
			time.Sleep(time.Hour)
			return time.Since(<-time.After(time.Second)) > 10*time.Millisecond
		},
		"whole process": func() bool {
			var wg sync.WaitGroup
			var late atomic.Int32
			for range 50 {
				wg.Go(func() {
					if time.Since(<-time.After(time.Millisecond)) > 10*time.Millisecond {
						late.Add(1)
					}
				})
			}
			wg.Wait()
			return late.Load() > 45
		},
		"timeout and result both ready": func() bool {
			result := make(chan bool, 1)
			result <- true
			select {
			case <-result:
				return false
			case <-time.After(5 * time.Millisecond):
				return true
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			if finds(t, f, stalls); count(t, f, dst.Seeds(10)) != 0 {
				t.Error("it happens without stalls too")
			}
		})
	}
}

// The window is too narrow for stalls of random length.
func TestStallEndsJustAfterPacket(t *testing.T) {
	hits := 0
	dst.Run(t, func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(10*time.Millisecond, 20*time.Millisecond)})
		w.Host("b").Go(func() {
			if c, err := net.Dial("udp", w.Host("a").Addr().String()+":7"); err == nil {
				_, _ = c.Write([]byte{1})
			}
		})
		w.Host("a").Do(func() {
			c, err := net.ListenPacket("udp", ":7")
			if err != nil {
				w.Fatalf("%v", err)
			}
			var handling atomic.Bool
			go func() {
				_, _, _ = c.ReadFrom(make([]byte, 1))
				handling.Store(true)
				time.Sleep(50 * time.Microsecond)
				handling.Store(false)
			}()
			if time.Sleep(time.Millisecond); handling.Load() {
				hits++
			}
		})
	}, stalls, dst.Seeds(400))
	if hits < 4 {
		t.Errorf("%d of 400 seeds hit the window, want at least 4", hits)
	}
}

func TestStallsAreBounded(t *testing.T) {
	const bound, rounds, period = 20 * time.Millisecond, 100, time.Millisecond
	var longest time.Duration
	count(t, func() bool {
		start := time.Now()
		for range rounds {
			var wg sync.WaitGroup
			wg.Go(func() { <-time.After(period) })
			wg.Wait()
		}
		longest = max(longest, time.Since(start)-rounds*period)
		return true
	}, dst.MaxStall(bound), dst.Twice(), dst.NoQuirks())
	if most := bound + rounds*period/10 + time.Millisecond; longest < bound || longest > most {
		t.Errorf("the longest delay is %v, want %v to %v", longest, bound, most)
	}
}

func TestBubblesKeepExactTime(t *testing.T) {
	if n := count(t, func() (lost bool) {
		synctest.Test(t, func(*testing.T) { lost = checkThenAct(); time.Sleep(time.Second) })
		return lost
	}, stalls); n != 0 {
		t.Errorf("a bubble's clock advanced during a stall under %d seeds", n)
	}
}

func TestChild(t *testing.T) { child.Main(t) }

func init() {
	for _, name := range []string{"plain", "chaos"} {
		child.Tests[name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				if w.Host("a"); name == "chaos" {
					w.Chaos(dst.Chaos{Hosts: []string{"a"}, Down: -1})
				}
				w.Host("a").Do(func() {
					for range 10 {
						if checkThenAct() {
							w.Fatalf("used after close")
						}
					}
				})
			}, dst.Seeds(100), dst.AllowMissed())
		}
	}
}

func TestSettings(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	child.Run(t, "plain").Passes(t)
	child.Run(t, "plain", "-dst.stalls").Has(t, "used after close", "-dst.stalls="+dst.DefaultMaxStall.String())
	child.RunEnv(t, "plain", []string{"DST_STALLS=1"}).Has(t, "used after close")
	child.Run(t, "plain", "-dst.stalls=500us").Passes(t)
	child.Run(t, "chaos").Has(t, "used after close")
	child.Run(t, "chaos", "-dst.stalls=0").Passes(t)
	for _, bad := range []string{"10", "-1ms", "often"} {
		child.Run(t, "plain", "-dst.stalls="+bad).Has(t, "-dst.stalls="+bad+": expected true, false or a bound such as 200ms")
	}
}

func TestSmallestStallIsReportedAndSaved(t *testing.T) {
	dir := t.TempDir()
	r := child.RunIn(t, dir, "plain", []string{"DST_SHRINK=50s"}, "-dst.stalls", "-dst.seed=6").Has(t, "the test passes with a stall of 1.4ms")
	const headline = `because goroutine \d+ of a was stalled for 1.5ms in timing.checkThenAct at \S+ \(from \S+\), while goroutine \d+ of a started timing.checkThenAct.func1`
	if !regexp.MustCompile(headline).MatchString(r.Out) {
		t.Errorf("no match for %s in:\n%s", headline, r.Out)
	}
	files, err := filepath.Glob(filepath.Join(dir, "testdata", "dst", "*", "*"))
	if err != nil || len(files) == 0 || strings.Count(child.ReadFile(t, files[0]), "keep stall") != 1 {
		t.Fatalf("saved failures: %v, %v; want one with a single stall", files, err)
	}
	child.RunIn(t, dir, "plain", nil, "-dst.seeds=kept").Has(t, "used after close") // without the flag
}
