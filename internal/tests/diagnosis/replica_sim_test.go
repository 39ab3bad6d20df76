//go:build dst

package diagnosis

import (
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A leader appends entries in its term, until a message deposes it.
type leader struct {
	w       *dst.World
	term    atomic.Int64
	appends atomic.Int64
}

func (l *leader) append() {
	if l.term.Load() != 0 {
		return
	}
	l.appends.Add(1)        // @held
	if l.term.Load() != 0 { // @reread
		l.w.Failf("an entry has the term of another leader")
	}
}

func (l *leader) run() error {
	requests := make(chan string)
	go func() {
		c := must(net.ListenPacket("udp", ":7"))
		for buffer := make([]byte, 64); ; {
			n, _, err := c.ReadFrom(buffer)
			check(err)
			requests <- string(buffer[:n])
		}
	}()
	go func() {
		for request := range requests {
			l.appends.Load()
			if request == "step down" {
				time.Sleep(time.Millisecond)
				l.term.Store(1) // @depose
			}
		}
	}()
	for ; ; time.Sleep(100 * time.Millisecond) {
		l.append()
	}
}

func lateLeader(w *dst.World) {
	a := w.Host("a", (&leader{w: w}).run)
	w.At(a.BeforeLine("append+4").Nth(3)).Stall(30 * time.Millisecond).Pause().For(time.Second)
	time.Sleep(500 * time.Millisecond)
	w.Host("b").Do(func() {
		c := must(net.Dial("udp", "a:7"))
		for _, request := range []string{"hello", "step down", "goodbye"} {
			must(c.Write([]byte(request)))
		}
	})
	time.Sleep(2 * time.Second)
}

// needlessStall fails by the pause alone.
func needlessStall(w *dst.World) {
	l := &leader{w: w}
	a := w.Host("a", l.run)
	w.At(a.BeforeLine("append+4").Nth(3)).Stall(30 * time.Millisecond).Pause().For(time.Second)
	time.Sleep(2 * time.Second)
	if l.appends.Load() < 15 {
		w.Failf("too few entries")
	}
}

// emptyLeader has a host that makes its peer delete a file when it restarts.
func emptyLeader(w *dst.World) {
	b := w.Host("b", func() error {
		check(os.WriteFile("/orders", nil, 0o600))
		go func() {
			for i := 0; ; i++ {
				fmt.Println("heartbeat", i)
				time.Sleep(300 * time.Millisecond)
			}
		}()
		_, _, err := must(net.ListenPacket("udp", ":7")).ReadFrom(make([]byte, 64))
		check(err)
		check(os.Remove("/orders")) // @wipe
		select {}
	})
	a := w.Host("a", func() error {
		if os.Mkdir("/started", 0o700) != nil {
			fmt.Println("elected with 0 streams")
			must(must(net.Dial("udp", "b:7")).Write([]byte("snapshot")))
		}
		select {}
	})
	time.Sleep(time.Second)
	a.Crash()
	w.HealAll()
	time.Sleep(time.Minute)
	if _, err := b.Disk().ReadFile("/orders"); err != nil {
		w.Failf("the stream is gone")
	}
}

// rotatingLeader loses data if the leader crashes between two writes. Each restart of any host moves the
// leadership, so without an earlier fault, the last one meets a follower. SHIFT stands for an edit that
// does the same, and FIXED for the fix.
func rotatingLeader(w *dst.World) {
	names := []string{"a", "b", "c", "d", "e"}
	boots := len(os.Getenv("SHIFT"))
	fixed := os.Getenv("FIXED") != ""
	torn := false
	for i, name := range names {
		w.Host(name, func() error {
			boots++
			data, sum := appendTo("/data"), appendTo("/sum")
			torn = torn || must(data.Stat()).Size() != must(sum.Stat()).Size()
			go noise(50 * time.Millisecond)
			for {
				time.Sleep(time.Second)
				if boots%len(names) == i {
					must(data.WriteString("x"))
					must(sum.WriteString("x"))
				}
			}
		})
	}
	w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
	if torn && !fixed {
		w.Failf("checksum mismatch")
	} else if torn && os.Getenv("FIXED") == "badly" {
		w.Failf("the repair has lost a record")
	}
}

// hiddenPanic fails after a crash. Its service panics only in the reruns that leave the crash out.
func hiddenPanic(w *dst.World) {
	var boots atomic.Int64
	w.Host("a", func() error {
		boots.Add(1)
		time.Sleep(time.Minute)
		if boots.Load() == 1 {
			panic("the first lease has expired")
		}
		return nil
	})
	w.Chaos(dst.Chaos{Kinds: dst.Crashes}).Wait()
	time.Sleep(time.Minute)
	if boots.Load() > 1 {
		w.Failf("a has restarted")
	}
}

func init() {
	add("late-leader", scenario{body: lateLeader, want: []string{
		"because goroutine … of a woke 30ms late from a pause, in … at @held…; meanwhile goroutine … at @depose",
		"changed an atomic variable in …@depose…; the late one then used it in …@reread",
		`was woken by "step down" from b`,
		"the test passes with the same fault, but without that delay",
		"late: goroutine …(*leader).append (@held) ← (*leader).run",
	}})
	add("needless-stall", scenario{body: needlessStall, want: []string{"because a was paused"}, not: []string{"meanwhile", "late from"}})
	add("empty-leader", scenario{
		body: emptyLeader,
		want: []string{"only in the failing run:\n… a logs: elected with 0 streams\n… b removes /orders, in … (@wipe)"},
		not:  []string{"heartbeat"},
	})
	addChild("rotating-leader", rotatingLeader)
	addChild("hidden-panic", hiddenPanic)
}

func TestMinimizesWhenLeaderMoves(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	failed := 0
	for seed := 1; failed < 8 && seed < 100; seed++ {
		r := child.RunIn(t, t.TempDir(), "rotating-leader", nil, fmt.Sprint("-dst.seed=", seed), "-dst.shrink=5m")
		if strings.Contains(r.Out, "checksum mismatch") {
			failed++
			r.Has(t, "w.At(").HasNot(t, "Then(")
		}
	}
	if failed == 0 {
		t.Error("no seed has failed")
	}
}

func TestVerifySearchesAtPoints(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	dir := t.TempDir()
	child.RunIn(t, dir, "rotating-leader", nil, "-dst.seeds=30", "-test.failfast", "-dst.shrink=5m").Has(t, "w.At(")
	verify := func(env ...string) child.Result {
		return child.RunIn(t, dir, "rotating-leader", env, "-dst.verify", "-test.run=TestChild/kept")
	}
	verify("SHIFT=1").Has(t, "a search at the points of its faults found its failure again")
	verify("FIXED=1").Passes(t)
}

func TestSearchAtPointsReportsAnotherFailure(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	dir := t.TempDir()
	child.RunIn(t, dir, "rotating-leader", nil, "-dst.seeds=30", "-test.failfast", "-dst.shrink=5m").Has(t, "w.At(")
	r := child.RunIn(t, dir, "rotating-leader", []string{"SHIFT=1", "FIXED=badly"}, "-dst.verify", "-test.run=TestChild/kept")
	r.Has(t, "the repair has lost a record", "a search at the points of its faults found this other failure")
}

func TestReportMentionsPanicOfRerun(t *testing.T) {
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "hidden-panic", nil, "-dst.seed=1", "-dst.shrink=1m")
	r.Has(t, "a has restarted", "a rerun with fewer faults or operations has another failure", "the first lease has expired")
}
