//go:build dstsim

package supervision

import (
	"log"
	"net"
	"os"
	"regexp"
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
	exits   string // a host whose exit follows from the loop
}{
	"direct": {exits: "api", others: func(start func(string, func() error)) { start("api", dependent("db")) }},
	"slow":   {exits: "api", startup: 40 * time.Second, others: func(start func(string, func() error)) { start("api", dependent("db")) }},
	"chain": {exits: "web", others: func(start func(string, func() error)) {
		start("api", dependent("db"))
		start("web", dependent("api"))
	}},
	"through a running host": {exits: "web", others: func(start func(string, func() error)) {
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
				time.Sleep(time.Duration(w.Seed()) * 1300 * time.Millisecond) // decides whose excuse ends first
				w.Host("db").Restart()
				time.Sleep(5 * time.Minute)
			}, dst.Seeds(6), dst.AllowMissed())
		}
	}
	child.Tests["loop of an unrelated host"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			db := w.Host("db", lockingDatabase(0)).RestartPolicy(dst.RestartAlways).WaitTCP(5432)
			w.Host("api", func() error {
				time.Sleep(time.Minute)
				log.Fatal("giving up")
				return nil
			}).RestartPolicy(dst.RestartNever)
			w.Net().Down(w.Host("idle").Name()) // excuses the loop
			db.Crash()
			time.Sleep(90 * time.Second)
		}, dst.Seeds(1))
	}
}

func TestCrashLoopIsBlamedOnItsHost(t *testing.T) {
	for name, c := range crashLoops {
		t.Run(name, func(t *testing.T) {
			child.Run(t, "loop "+name).
				Has(t, "6 of 6 seeds failed", "of virtual time: main of host db failed", "host "+c.exits+" exited while host db was in a crash loop").
				HasNot(t, "of virtual time: main of host api", "of virtual time: main of host web", "no other host", "host db exited while")
		})
	}
}

func TestUnrelatedCrashLoopIsNotBlamed(t *testing.T) {
	child.Run(t, "loop of an unrelated host").Has(t, "of virtual time: main of host api failed").HasNot(t, "exited while", "host db failed")
}

// The dependents' messages differ in a host's name, so they share a line of the table.
func TestAdvisedPatternCoversAllExitsOfAChain(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	out := child.RunIn(t, t.TempDir(), "loop chain", nil, "-dst.seeds=2", "-dst.shrink=5m").Out
	flag := regexp.MustCompile(`'(-dst.known=[^']+)'`).FindStringSubmatch(out)
	if flag == nil {
		t.Fatalf("no pattern is advised:\n%s", out)
	}
	child.Run(t, "loop chain", flag[1]).Passes(t)
}
