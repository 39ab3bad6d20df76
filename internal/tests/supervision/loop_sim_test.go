//go:build dstsim

package supervision

import (
	"log"
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// lockingDatabase never starts again after a crash. Each attempt takes the given time.
func lockingDatabase(startup time.Duration) func() error {
	return func() error {
		time.Sleep(startup)
		if err := os.Mkdir("/lock", 0o777); err != nil {
			log.Fatal("stale lock")
		}
		return database(0)()
	}
}

// dependent is a server that exits whenever it cannot reach another host.
func dependent(peer string) func() error {
	return func() error {
		for serving := false; ; serving = true {
			c, err := net.DialTimeout("tcp", peer+":5432", time.Second)
			if err != nil {
				log.Fatal("cannot reach ", peer)
			}
			_ = c.Close()
			if !serving {
				go func() { _ = database(0)() }()
			}
			time.Sleep(time.Second)
		}
	}
}

// relay stays up, but listens only while it can reach another host.
func relay(peer string) func() error {
	return func() error {
		for ; ; time.Sleep(time.Millisecond) {
			upstream, err := net.DialTimeout("tcp", peer+":5432", time.Second)
			if err != nil {
				time.Sleep(time.Second)
				continue
			}
			l, err := net.Listen("tcp", ":5432")
			if err != nil {
				return err
			}
			_, _ = upstream.Read(make([]byte, 1))
			_, _ = l.Close(), upstream.Close()
		}
	}
}

// In each of these, host db is restarted after an outage, and then loops.
var crashLoops = map[string]struct {
	startup time.Duration
	others  func(start func(name string, main func() error))
}{
	"direct": {others: func(start func(string, func() error)) { start("api", dependent("db")) }},
	"slow":   {startup: 40 * time.Second, others: func(start func(string, func() error)) { start("api", dependent("db")) }},
	"chain": {others: func(start func(string, func() error)) {
		start("api", dependent("db"))
		start("web", dependent("api"))
	}},
	"through a running host": {others: func(start func(string, func() error)) {
		start("proxy", relay("db"))
		start("web", dependent("proxy"))
	}},
}

func init() {
	for name, c := range crashLoops {
		child.Tests["loop "+name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				start := func(name string, main func() error) {
					w.Host(name, main).RestartPolicy(dst.RestartOnFailure).WaitTCP(5432)
				}
				w.Chaos(dst.Chaos{Hosts: []string{w.Host("idle").Name()}, Kinds: dst.Duplication, Until: time.Nanosecond}).Wait()
				start("db", lockingDatabase(c.startup))
				c.others(start)
				w.Host("db").Crash()
				time.Sleep(time.Duration(w.Seed()) * 1300 * time.Millisecond)
				w.Host("db").Restart()
				time.Sleep(5 * time.Minute)
			}, dst.Seeds(6), dst.AllowMissed())
		}
	}
}

func TestCrashLoopIsBlamedOnItsHost(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for name := range crashLoops {
		t.Run(name, func(t *testing.T) {
			child.Run(t, "loop "+name).
				Has(t, "6 of 6 seeds failed", "of virtual time: main of host db failed").
				HasNot(t, "main of host api failed", "main of host web failed")
		})
	}
}

// Peers excuse each other's exits, so only the duty to come back shows their loop.
func TestPeersMustComeBack(t *testing.T) {
	peers := func(keepsLock bool) func(*dst.World) {
		peer := func(other string) func() error {
			return func() error {
				go func() { _ = database(0)() }()
				time.Sleep(time.Second)
				reaches(other)
				if err := os.Mkdir("/lock", 0o777); err != nil && keepsLock {
					log.Fatal("stale lock")
				}
				select {}
			}
		}
		return func(w *dst.World) {
			a, b := w.Host("a", peer("b")), w.Host("b", peer("a"))
			time.Sleep(2 * time.Second)
			a.Restart()
			b.Restart()
			time.Sleep(2 * time.Second)
		}
	}
	dst.Run(t, peers(false), dst.Seeds(1))
	dst.Run(t, peers(true), dst.Seeds(1), dst.ExpectFailure("main of host a failed.*stale lock"))
}

func TestServerMustListenAgain(t *testing.T) {
	restartsIn := func(startup string, wait func(*dst.Faults)) func(*dst.World) {
		return func(w *dst.World) {
			h := w.Host("api", service()).WaitTCP(80)
			faults := w.Chaos(dst.Chaos{Kinds: dst.Stalls, Until: time.Second})
			wait(faults)
			h.Args("service", "-startup="+startup).Restart()
			faults.Wait()
		}
	}
	for _, wait := range []func(*dst.Faults){(*dst.Faults).Wait, func(*dst.Faults) {}} {
		dst.Run(t, restartsIn("4m", wait), dst.Seeds(1))
		dst.Run(t, restartsIn("1h", wait), dst.Seeds(1), dst.ExpectFailure("host api has restarted, and never listens again"))
	}
}

// A server often opens a port for metrics or profiles first, and the one that it serves last.
func TestAwaitedPortTellsWhetherAServerIsBack(t *testing.T) {
	restartsWith := func(start func()) func(*dst.World) {
		return func(w *dst.World) {
			db := w.Host("db", database(0)).WaitTCP(5432)
			prepare := func() {}
			api := w.Host("api", func() error {
				metrics, err := net.Listen("tcp", ":9090") //nolint:noctx // a simulated host
				if err != nil {
					return err
				}
				defer func() { _ = metrics.Close() }()
				prepare()
				return database(0)()
			}).WaitTCP(5432)
			faults := w.Chaos(dst.Chaos{Kinds: dst.Stalls, Until: 10 * time.Second})
			db.Crash()
			prepare = start
			api.Restart()
			time.Sleep(5 * time.Second)
			db.Restart()
			faults.Wait()
		}
	}
	mustDial := func() {
		if !reaches("db") {
			panic("no database")
		}
	}
	dst.Run(t, restartsWith(mustDial), dst.Seeds(1))
	dst.Run(t, restartsWith(func() { time.Sleep(time.Hour) }), dst.Seeds(1), dst.ExpectFailure("never listens again"))
}
