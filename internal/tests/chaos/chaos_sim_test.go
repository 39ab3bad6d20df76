//go:build dst

package chaos

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

const everyKind = dst.DefaultKinds | dst.LyingDisks | dst.RottingDisks | dst.ClockJumps | dst.DamagedPackets | dst.NewAddresses

// chatter is a service that talks to all others, looks names up, and writes what it did to its disk.
func chatter(name string, others []string, pause time.Duration) func() error {
	return func() error {
		c, err := net.ListenPacket("udp", ":7000")
		if err != nil {
			return err
		}
		go func() {
			for b := make([]byte, 100); ; {
				if _, _, err := c.ReadFrom(b); errors.Is(err, net.ErrClosed) {
					return
				}
			}
		}()
		var addrs []net.Addr
		for _, to := range others {
			if addr, err := net.ResolveUDPAddr("udp", to+":7000"); err == nil {
				addrs = append(addrs, addr)
			}
		}
		for i := 0; ; i++ {
			for _, addr := range addrs {
				c.WriteTo([]byte(name), addr)
			}
			f, err := os.OpenFile("/var/lib/log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
			if err != nil {
				time.Sleep(pause) // the disk is full, and an exit would not keep to Down
				continue
			}
			fmt.Fprintln(f, i)
			f.Sync()
			f.Close()
			time.Sleep(pause)
		}
	}
}

// chatting declares n hosts that chat.
func chatting(w *dst.World, n int, pause time.Duration) (names []string) {
	for i := range n {
		names = append(names, string(rune('a'+i)))
	}
	for _, name := range names {
		w.Host(name, chatter(name, names, pause))
	}
	return names
}

// fewer is how many seeds a test runs that needs seconds for them: with -short, a fifth.
func fewer(n int) int {
	if testing.Short() {
		return max(n/5, 1)
	}
	return n
}

// broken counts the hosts that are down, paused, or do not reach a majority.
func broken(w *dst.World, names []string, split bool) int {
	up := func(name string) bool { return w.Host(name).Running() && !w.Host(name).Paused() }
	lost, halves := 0, 0
	for _, a := range names {
		reached := 0
		for _, b := range names {
			if up(b) && (a == b || w.Net().Reaches(a, b) && w.Net().Reaches(b, a)) {
				reached++
			}
		}
		switch {
		case !up(a), !split && 2*reached < len(names):
			lost++
		case !split && 2*reached == len(names):
			halves++
		}
	}
	return lost + halves/2
}

// The limits hold after every step, whatever the seed has, and each kind of fault occurs. In the
// end everyKind is well.
func TestChaosLimits(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	counts := map[dst.Kinds]int{}
	runs, worst := 0, map[int]int{}
	dst.Run(t, func(w *dst.World) {
		n := 1 + int(w.Seed()%5)
		names := chatting(w, n, 200*time.Millisecond)
		w.Host("client")
		w.Host("server").Go(func() { _ = serve(echo)() })
		w.Host("a").Go(func() {
			for ; ; time.Sleep(time.Second) {
				if c, err := net.Dial("tcp", "server:7"); err == nil {
					go func() { _, _ = io.Copy(io.Discard, c) }()
					for range 10 {
						_, _ = fmt.Fprintln(c, "ping")
						time.Sleep(50 * time.Millisecond)
					}
				}
			}
		})
		w.Net().NAT("nat", simnet.NAT{}, "client")
		c := dst.Chaos{Until: 10 * time.Second, Kinds: everyKind, Down: int(w.Seed()/5) % (n + 1), Split: w.Seed()%3 == 0}
		limit := c.Down
		if limit == 0 {
			limit = max(1, (n-1)/2)
		}
		f := w.Chaos(c)
		w.Host("client").Go(func() { net.DefaultResolver.LookupHost(context.Background(), "b.sim.internal") })
		var most atomic.Int64
		w.Always("the limits", func() error {
			b := broken(w, names, c.Split)
			if most.Store(max(most.Load(), int64(b))); b > limit {
				return fmt.Errorf("%d hosts of %d are broken, and the limit is %d", b, n, limit)
			}
			return nil
		})
		f.Wait()
		if b := broken(w, names, false); b > 0 || w.Elapsed() < 10*time.Second {
			w.Failf("%d hosts are broken in the calm at %v", b, w.Elapsed())
		}
		for i := range 32 {
			counts[1<<i] += f.Count(1 << i)
		}
		worst[int(most.Load())]++
		runs++
	}, dst.Seeds(fewer(180)))
	t.Logf("hosts broken at once, in how many runs: %v", worst)
	for i := range 32 {
		if k := dst.Kinds(1 << i); k != dst.Stalls && k.String() != "" {
			t.Logf("%6d %v", counts[k], k)
			if runs >= 180 && counts[k] == 0 {
				t.Errorf("%v occurred in none of %d runs", k, runs)
			}
		}
	}
}

// faultsOf returns what the log of each seed tells of faults, without the time, which differs by a step or two.
// It leaves out the faults that are aimed at datagrams, and the numbers, which count those too.
func faultsOf(out string) (seeds []string) {
	var faults strings.Builder
	for line := range strings.Lines(out) {
		f := strings.Fields(line)
		switch {
		case strings.HasPrefix(line, "seed="): // it has ended
			seeds = append(seeds, faults.String())
			faults.Reset()
		case len(f) > 3 && (f[2] == "fault" || f[2] == "chaos:") && !slices.Contains(f, "datagram"):
			faults.WriteString(strings.Join(f[4:], " ") + "\n")
		}
	}
	return seeds
}

func init() {
	child.Tests["faults"] = func(t *testing.T) {
		pause, err := time.ParseDuration(os.Getenv("PAUSE"))
		if err != nil {
			t.Fatal(err)
		}
		dst.Run(t, func(w *dst.World) {
			chatting(w, 3, pause)
			w.Chaos(dst.Chaos{Down: 3, Split: true, Until: 5 * time.Second, Kinds: dst.Partitions | dst.Loss | dst.SlowLinks | dst.Clogging}).Wait()
		}, dst.Seeds(20))
	}
}

// Which timed faults a seed has does not depend on what hosts do.
func TestChaosIsTheSeeds(t *testing.T) {
	faults := func(pause string) []string {
		return faultsOf(child.RunEnv(t, "faults", []string{"PAUSE=" + pause}, "-dst.v=2").Passes(t).Out)
	}
	slow, fast := faults("1s"), faults("30ms")
	if len(slow) != 20 || len(fast) != 20 {
		t.Fatalf("%d and %d seeds ran, want 20", len(slow), len(fast))
	}
	for i := range slow {
		if slow[i] != fast[i] {
			t.Errorf("seed %d: with one workload there were these faults:\n%s\nwith another these:\n%s", i+1, slow[i], fast[i])
		}
	}
	slices.Sort(slow)
	if n := len(slices.Compact(slow)); n < 15 {
		t.Errorf("20 seeds have %d different runs", n)
	}
}

// A run of chaos is the same each time.
func TestChaosTwice(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	dst.Run(t, func(w *dst.World) {
		chatting(w, 5, 50*time.Millisecond)
		w.Chaos(dst.Chaos{Down: 5, Until: 5 * time.Second, Kinds: everyKind}).Wait()
	}, dst.Seeds(fewer(15)), dst.Twice())
}

// Degraded leaves a majority whole, and HealAll mends the rest.
func TestChaosDegraded(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		names := chatting(w, 5, 50*time.Millisecond)
		f := w.Chaos(dst.Chaos{Until: 2 * time.Second, Degraded: true})
		f.Wait()
		if b := broken(w, names, false); b != 2 || len(f.Broken()) != 2 {
			w.Failf("%d hosts are broken, and %v are said to be; want 2", b, f.Broken())
		}
		w.HealAll()
		if b := broken(w, names, false); b != 0 {
			w.Failf("%d hosts are broken after HealAll", b)
		}
	}, dst.Seeds(20))
}

// Chaos gets along with hosts whose main returns, that the test crashes and restarts, and that are
// declared later; with HealAll; and with a second chaos.
func TestChaosWithOthers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		chatting(w, 2, 50*time.Millisecond)
		w.Host("brief", func() error { time.Sleep(time.Second); return nil })
		f := w.Chaos(dst.Chaos{Down: 3, Until: time.Minute, Kinds: everyKind})
		w.Host("late", chatter("late", []string{"a", "b"}, 50*time.Millisecond))
		for range 10 {
			time.Sleep(time.Duration(w.Rand().IntN(1000)) * time.Millisecond)
			w.Host("a").Crash()
			time.Sleep(time.Duration(w.Rand().IntN(100)) * time.Millisecond)
			w.Host("a").Restart()
			w.HealAll()
			if b := broken(w, []string{"a", "b", "late"}, false); b != 0 {
				w.Failf("%d hosts are broken after HealAll", b)
			}
		}
		f.Stop()
		f.Wait()
		if w.Elapsed() > 20*time.Second {
			w.Failf("Stop has waited until %v", w.Elapsed())
		}
		w.Host("b").Boot(nil)
		w.Chaos(dst.Chaos{Hosts: []string{"a"}, Until: time.Second}).Wait()
	}, dst.Seeds(fewer(15)), dst.Twice())
}

// Limits that cannot be kept, and chaos without hosts, are refused with what to do instead.
func TestChaosRefuses(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		refused := func(c dst.Chaos, want string) {
			t.Helper()
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("Chaos(%+v) panics with %q, want %q", c, got, want)
				}
			}()
			w.Chaos(c)
		}
		refused(dst.Chaos{}, "declare hosts with w.Host(name, main) first")
		chatting(w, 3, time.Second)
		refused(dst.Chaos{Hosts: []string{"a", "d"}}, `no host "d"; declare it first`)
		refused(dst.Chaos{Hosts: []string{"a", "a"}}, "named twice")
		refused(dst.Chaos{NetworkOnly: []string{"d"}}, "leave NetworkOnly unset")
		refused(dst.Chaos{Hosts: []string{"a"}, NetworkOnly: []string{"a"}}, "in both Hosts and NetworkOnly")
		refused(dst.Chaos{NetworkOnly: []string{"a", "b", "c"}}, "list a target in Hosts")
		refused(dst.Chaos{Down: 4}, "there are 3 hosts")
		refused(dst.Chaos{Until: -1}, "must not be negative")
		refused(dst.Chaos{Down: 2, Degraded: true}, "Down must be at most 1")
		refused(dst.Chaos{Down: -1, Degraded: true}, "allows none")
		refused(dst.Chaos{Down: 2, Kinds: dst.AllAtOnce}, "(all at once) is possible with Down 2 of 3 hosts")
		w.Chaos(dst.Chaos{})
		refused(dst.Chaos{}, "injects faults until 30.0")
	}, dst.Seeds(1))
}
