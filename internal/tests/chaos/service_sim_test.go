//go:build dst

package chaos

import (
	"errors"
	"net"
	"os"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// The window is 0.05% of the time, and follows 1% of the messages.
func TestCrashesFindRareMessages(t *testing.T) {
	var crashes, hits atomic.Int32
	dst.Run(t, func(w *dst.World) {
		var committing atomic.Bool
		w.Host("server", serve(echo))
		time.Sleep(time.Second)
		w.Host("worker", func() error {
			c := dial(w)
			for i := 1; ; i++ {
				_ = call(c, "heartbeat")
				if time.Sleep(10 * time.Millisecond); i%100 == 0 {
					committing.Store(true)
					_ = call(c, "commit")
					committing.Store(false)
					time.Sleep(10 * time.Millisecond)
				}
			}
		}).OnDown(func() {
			if crashes.Add(1); committing.Swap(false) {
				hits.Add(1)
			}
		})
		w.Chaos(dst.Chaos{Hosts: []string{"worker"}, Kinds: dst.Crashes}).Wait()
	}, dst.Seeds(20))
	t.Logf("%d of %d crashes interrupted a commit", hits.Load(), crashes.Load())
	if hits.Load() < 6 {
		t.Error("want at least 6")
	}
}

func TestRestartsGrantTheGracePeriod(t *testing.T) {
	for _, needs := range []time.Duration{0, 3 * time.Second, time.Hour} {
		var got outcomes
		dst.Run(t, func(w *dst.World) {
			var signaled, shutdowns atomic.Int64
			h := w.Host("a", func() error {
				signaled.Store(0)
				term := make(chan os.Signal, 1)
				if needs > 0 {
					signal.Notify(term, syscall.SIGTERM)
				}
				<-term
				signaled.Store(int64(w.Elapsed()))
				time.Sleep(needs)
				return errors.New("terminated")
			}).OnDown(func() {
				if at := signaled.Load(); needs == 0 || (w.Elapsed()-time.Duration(at)).Round(time.Second) == min(needs, 10*time.Second) {
					shutdowns.Add(1)
				}
			})
			f := w.Chaos(dst.Chaos{Kinds: dst.Restarts})
			time.Sleep(15 * time.Second)
			w.HealAll()
			f.Wait()
			if n := f.Count(dst.Restarts); !h.Running() || int(shutdowns.Load()) != n {
				w.Failf("%d of %d shutdowns took the expected time; running: %v", shutdowns.Load(), n, h.Running())
			} else if n > 1 {
				got.add("restarted twice")
			}
		}, dst.Seeds(10), dst.Twice())
		got.require(t, "restarted twice")
	}
}

func TestConfigurationsWithoutRestarts(t *testing.T) {
	for _, c := range []dst.Chaos{{Down: -1}, {Kinds: (dst.LyingDisks - 1) &^ (dst.Crashes | dst.PowerLosses | dst.RestartStorm)}, {Kinds: dst.Stalls}} {
		dst.Run(t, func(w *dst.World) {
			var down atomic.Bool
			w.Host("server", serve(echo)).OnDown(func() { down.Store(true) })
			if w.Chaos(c).Wait(); down.Load() {
				w.Failf("%+v restarted the host", c)
			}
		}, dst.Seeds(20))
	}
}

func TestNetworkOnly(t *testing.T) {
	for _, tc := range []struct {
		name       string
		mains, cut []string
		config     dst.Chaos
	}{
		{"dependency", []string{"server", "db"}, []string{"db"}, dst.Chaos{Hosts: []string{"server"}}},
		{"lone target", []string{"server"}, []string{"db", "client"}, dst.Chaos{Down: -1}},
		{"listed", []string{"server", "db"}, []string{"db", "client"}, dst.Chaos{NetworkOnly: []string{"db", "client"}}},
		{"empty", []string{"server"}, nil, dst.Chaos{NetworkOnly: []string{}}},
		{"replicas", []string{"server", "replica"}, nil, dst.Chaos{}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var got outcomes
			tc.config.Kinds = dst.Partitions | dst.Flapping | dst.Crashes | dst.Restarts | dst.Pauses
			dst.Run(t, func(w *dst.World) {
				for _, name := range tc.mains {
					w.Host(name, serve(echo))
				}
				others := []*dst.Host{w.Host("db"), w.Host("client")}
				for w.Chaos(tc.config); w.Elapsed() < 30*time.Second; time.Sleep(100 * time.Millisecond) {
					for _, h := range others {
						cut := !w.Net().Reaches("server", h.Name())
						if !h.Running() || h.Paused() || cut && !slices.Contains(tc.cut, h.Name()) {
							w.Fatalf("%s: running %v, paused %v, partitioned %v", h.Name(), h.Running(), h.Paused(), cut)
						} else if cut {
							got.add(h.Name())
						}
					}
				}
			}, dst.Seeds(15))
			got.require(t, tc.cut...)
		})
	}
}

func TestInterfaceOutagesFailSends(t *testing.T) {
	var got outcomes
	dst.Run(t, func(w *dst.World) {
		w.Host("server", serve(echo))
		w.Host("client")
		f := w.Chaos(dst.Chaos{Kinds: dst.InterfaceOutages})
		w.Host("server").Do(func() {
			for lastUp := w.Elapsed(); w.Elapsed() < 30*time.Second; time.Sleep(200 * time.Millisecond) {
				if _, err := net.Dial("udp4", "client:7"); !errors.Is(err, syscall.ENETUNREACH) {
					lastUp = w.Elapsed()
				} else if w.Elapsed()-lastUp > 11*time.Second {
					got.add("long outage")
				}
			}
		})
		f.Wait()
		w.Host("client").Do(func() { dial(w) })
	}, dst.Seeds(40))
	got.require(t, "long outage")
}

func TestUnlistedHostKeepsItsConnections(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("server", serve(echo))
		time.Sleep(time.Second)
		w.Chaos(dst.Chaos{Down: -1, NetworkOnly: []string{}})
		w.Host("checker").Do(func() {
			for c := dial(w); w.Elapsed() < 30*time.Second; time.Sleep(time.Second) {
				if err := call(c, "x"); err != nil {
					w.Fatalf("%v", err)
				}
			}
		})
	}, dst.Seeds(10))
}

func TestMixSkipsUnusedFacilities(t *testing.T) {
	useless, all := 0, 0
	dst.Run(t, func(w *dst.World) {
		w.Host("server", serve(func(net.Conn) {}))
		time.Sleep(time.Second)
		w.Host("client").Do(func() { dial(w) })
		const unused = dst.SlowDisks | dst.FullDisks | dst.FailingDisks | dst.Duplication
		f := w.Chaos(dst.Chaos{Kinds: unused | dst.Loss})
		f.Wait()
		useless, all = useless+f.Count(unused), all+f.Count(dst.DefaultKinds)
	}, dst.Seeds(40))
	if 5*useless >= all {
		t.Errorf("%d of %d faults could have no effect", useless, all)
	}
}
