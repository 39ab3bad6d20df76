//go:build dst

package points

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// share returns in how many of some seeds a run has returned true.
func share(t *testing.T, seeds int, run func(w *dst.World) bool) (n int) {
	dst.Run(t, func(w *dst.World) {
		if run(w) {
			n++
		}
	}, dst.Seeds(seeds))
	return n
}

// checkpoint reports whether a crash has left a state file empty. The window for that is a few
// microseconds long, and opens after every fiftieth write.
func checkpoint(w *dst.World) (empty bool) {
	saved, fixed := false, os.Getenv("FIXED") != ""
	save := func() error {
		if !fixed {
			return os.WriteFile("/state", []byte("checkpoint"), 0o600)
		}
		return errors.Join(os.WriteFile("/new", []byte("checkpoint"), 0o600), os.Rename("/new", "/state"))
	}
	w.Host("db", func() error {
		state, _ := os.ReadFile("/state")
		empty = empty || saved && len(state) == 0
		log, err := os.Create("/log")
		for n := 1; err == nil; n++ {
			time.Sleep(50 * time.Millisecond)
			if _, err = log.WriteString("entry\n"); err == nil && n%50 == 0 {
				err, saved = save(), true
			}
		}
		return err
	})
	w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
	return empty
}

func TestKillsHitRareWindows(t *testing.T) {
	if hits := share(t, 40, checkpoint); hits < 4 {
		t.Errorf("%d of 40 seeds left the file empty, want at least 4", hits)
	}
}

// lines is a server that responds to each line with that line.
func lines() error {
	l, err := net.Listen("tcp", ":7")
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			_ = os.WriteFile("/log", []byte("accepted"), 0o600) // so that disk faults have an effect
			go func() { _, _ = io.Copy(c, c); _ = c.Close() }()
		}
	}
	return err
}

// everySecond calls f on the host client for as long as Chaos injects faults.
func everySecond(w *dst.World, c dst.Chaos, f func()) *dst.Faults {
	w.Host("server", lines).WaitTCP(7)
	client := w.Host("client")
	faults := w.Chaos(c)
	client.Do(func() {
		for ; w.Elapsed() < 30*time.Second; time.Sleep(time.Second) {
			f()
		}
	})
	faults.Wait()
	return faults
}

// exchange sends a line on a new connection, and passes that to read.
func exchange(read func(net.Conn, *bufio.Reader)) error {
	c, err := net.DialTimeout("tcp", "server:7", 200*time.Millisecond)
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintln(c, "balance 1000000")
	_ = c.SetReadDeadline(time.Now().Add(300 * time.Millisecond))
	read(c, bufio.NewReader(c))
	return c.Close()
}

func TestHangupInsideMessage(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	const seeds = 200
	for kinds, want := range map[dst.Kinds]bool{dst.DefaultKinds: true, dst.DefaultKinds &^ dst.Hangups: false} {
		hits := share(t, seeds, func(w *dst.World) (cut bool) {
			everySecond(w, dst.Chaos{Kinds: kinds}, func() {
				_ = exchange(func(_ net.Conn, r *bufio.Reader) {
					line, err := r.ReadString('\n')
					cut = cut || line != "" && errors.Is(err, io.EOF)
				})
			})
			return cut
		})
		if (hits > 0) != want {
			t.Errorf("%v: %d of %d seeds ended a connection inside a line", kinds, hits, seeds)
		}
	}
}

func TestReplyJustAfterTimeout(t *testing.T) {
	hits := share(t, 20, func(w *dst.World) (late bool) {
		everySecond(w, dst.Chaos{Kinds: dst.LateReplies}, func() {
			_ = exchange(func(c net.Conn, r *bufio.Reader) {
				if _, err := r.ReadString('\n'); os.IsTimeout(err) {
					_ = c.SetReadDeadline(time.Now().Add(25 * time.Millisecond))
					_, err = r.ReadString('\n')
					late = late || err == nil
				}
			})
		})
		return late
	})
	if hits < 10 {
		t.Errorf("%d of 20 seeds had a response within 25ms of the timeout, want at least 10", hits)
	}
}

func TestNewAddresses(t *testing.T) {
	for kinds, want := range map[dst.Kinds]bool{dst.DefaultKinds: false, dst.NewAddresses: true} {
		hits := share(t, 10, func(w *dst.World) bool {
			seen := map[netip.Addr]bool{}
			everySecond(w, dst.Chaos{Kinds: kinds}, func() {
				if list, err := net.DefaultResolver.LookupNetIP(context.Background(), "ip4", "server"); err == nil {
					seen[list[0]] = true
				}
			})
			return len(seen) > 1
		})
		if (hits > 0) != want {
			t.Errorf("%v: the server had several addresses in %d of 10 seeds", kinds, hits)
		}
	}
}

func TestClientsOfAServer(t *testing.T) {
	var stalled, refused, restarts, diskFaults int
	dst.Run(t, func(w *dst.World) {
		faults := everySecond(w, dst.Chaos{Clients: []string{"client"}}, func() {
			for range 10 {
				start := time.Now()
				if time.Sleep(time.Millisecond); time.Since(start) > 2*time.Millisecond {
					stalled++
				}
			}
			if errors.Is(exchange(func(net.Conn, *bufio.Reader) {}), syscall.ECONNREFUSED) {
				refused++
			}
		})
		restarts, diskFaults = restarts+faults.Count(dst.Restarts), diskFaults+faults.Count(dst.FullDisks|dst.FailingDisks)
	}, dst.Seeds(60))
	if stalled == 0 || refused == 0 || restarts == 0 || diskFaults > 0 {
		t.Errorf("got %d stalls of the client, %d refused dials, %d restarts and %d disk faults; want all but the last", stalled, refused, restarts, diskFaults)
	}
}

// A service that tolerates only crashes may fail in a partition, even in one that ends with a crash.
func TestCrashesPartitionOnlyIfSelected(t *testing.T) {
	cut := share(t, 30, func(w *dst.World) (cut bool) {
		idle := func() error { select {} }
		w.Host("a", idle)
		w.Host("b", idle)
		w.Chaos(dst.Chaos{Kinds: dst.Crashes | dst.PowerLosses, Until: 5 * time.Second})
		for range 500 {
			time.Sleep(10 * time.Millisecond)
			bothUp := w.Host("a").Running() && w.Host("b").Running()
			cut = cut || bothUp && !w.Net().Reaches("a", "b")
		}
		return cut
	})
	if cut > 0 {
		t.Errorf("%d of 30 seeds had a partition", cut)
	}
}
