//go:build dst

package clusters

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A test shows that some seed does something by failing with this message.
const happened = "it has happened"

func happens(t *testing.T, body func(*dst.World) bool) {
	t.Helper()
	fails(t, happened, func(w *dst.World) {
		if body(w) {
			w.Failf(happened)
		}
	})
}

// never runs more seeds than passes does. It is for idle nodes, which cost little.
func never(t *testing.T, body func(*dst.World) bool) {
	t.Helper()
	seeds := 20
	if testing.Short() {
		seeds = 5
	}
	dst.Run(t, func(w *dst.World) {
		if body(w) {
			w.Failf(happened)
		}
	}, dst.Seeds(seeds), dst.AllowMissed())
}

// mostAtOnce runs a cluster, and returns for how many nodes a condition has held at the same time.
func mostAtOnce(w *dst.World, spec cluster.Spec[string], load cluster.Workload[string], holds func(*cluster.Node) bool) int {
	c := cluster.New(w, spec)
	var most atomic.Int64
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			most.Store(max(most.Load(), int64(count(c.Nodes(), holds))))
		}
	}()
	c.Run(load)
	return int(most.Load())
}

func TestPromisesLimitTheNodesThatAreDown(t *testing.T) {
	reaches := func(down int, quorum, durable bool) func(*dst.World) bool {
		return func(w *dst.World) bool {
			spec := idleSpec(5)
			spec.Quorum = quorum
			spec.Durable = durable
			spec.Load.Until = 20 * time.Second
			return mostAtOnce(w, spec, ping(works), isDown) >= down
		}
	}
	t.Run("quorum/a minority", func(t *testing.T) { happens(t, reaches(2, true, false)) })
	t.Run("quorum/no majority", func(t *testing.T) { never(t, reaches(3, true, false)) })
	t.Run("any node/a majority", func(t *testing.T) { happens(t, reaches(3, false, false)) })
	t.Run("any node/not all", func(t *testing.T) { never(t, reaches(5, false, false)) })
	t.Run("durable/a majority", func(t *testing.T) { happens(t, reaches(3, true, true)) })
	t.Run("durable/all", func(t *testing.T) { happens(t, reaches(5, true, true)) })
}

// A node without durable state may still write files, and loses its state if it exits at an error.
func TestDiskErrorsSpareAMajority(t *testing.T) {
	never(t, func(w *dst.World) bool {
		spec := idleSpec(3)
		spec.Quorum = true
		spec.Load.Until = 20 * time.Second
		spec.Main = func() error {
			for {
				if err := os.WriteFile("/state", []byte("state"), 0o600); err != nil {
					return err
				}
				time.Sleep(200 * time.Millisecond)
			}
		}
		return mostAtOnce(w, spec, ping(works), isDown) >= 2
	})
}

func TestFaultsSpareOtherHosts(t *testing.T) {
	never(t, func(w *dst.World) bool {
		nodes := &census{w: w}
		spec := idleSpec(3)
		spec.Main = nodes.main
		spec.Durable = true
		spec.Chaos.Hosts = []string{"b"}
		cluster.New(w, spec).Run(ping(works))
		return nodes.restarts("a")+nodes.restarts("c") > 0
	})
}

func TestOnlyDurableNodesLosePower(t *testing.T) {
	losesFile := func(durable bool) func(*dst.World) bool {
		return func(w *dst.World) bool {
			var written [3]atomic.Bool
			var lost atomic.Bool
			spec := idleSpec(len(written))
			spec.Durable = durable
			spec.Main = func() error {
				i := indexOf(hostname())
				_, err := os.Stat("/unsynced")
				if errors.Is(err, fs.ErrNotExist) && written[i].Load() {
					lost.Store(true)
				}
				written[i].Store(os.WriteFile("/unsynced", nil, 0o600) == nil)
				return idle()
			}
			cluster.New(w, spec).Run(ping(works))
			return lost.Load()
		}
	}
	t.Run("durable", func(t *testing.T) { happens(t, losesFile(true)) })
	t.Run("volatile", func(t *testing.T) { never(t, losesFile(false)) })
}

func TestNodeCountsAsDownUntilItHasCaughtUp(t *testing.T) {
	const recovery = 4 * time.Second
	twoAreEmpty := func(ready func() error) func(*dst.World) bool {
		return func(w *dst.World) bool {
			nodes := &census{w: w}
			catchingUp := func(node string) bool { return nodes.restarts(node) > 0 && nodes.uptime(node) < recovery }
			spec := idleSpec(3)
			spec.Main = nodes.main
			spec.Quorum = true
			spec.Chaos = dst.Chaos{Kinds: dst.Crashes | dst.Restarts, Ready: ready}
			spec.Load.Until = 20 * time.Second
			load := ping(func(node string) error {
				if catchingUp(node) {
					return errDown
				}
				return nil
			})
			return mostAtOnce(w, spec, load, func(n *cluster.Node) bool { return isDown(n) || catchingUp(n.Name()) }) >= 2
		}
	}
	t.Run("default", func(t *testing.T) { never(t, twoAreEmpty(nil)) })
	t.Run("the test's own Ready", func(t *testing.T) { happens(t, twoAreEmpty(func() error { return nil })) })
}

func onlyLeader(node string) error {
	if node != primary {
		return errRefused
	}
	return nil
}

// A restarted node must also cease to count as down, or the faults end with the first. A follower's
// refusal does not show that it has caught up, so such a service has to say when it has.
func TestCrashesContinue(t *testing.T) {
	for _, c := range []struct {
		name   string
		result func(string) error
		ready  func() error
	}{{"all serve", works, nil}, {"leader only", onlyLeader, func() error { return nil }}} {
		t.Run(c.name, func(t *testing.T) {
			happens(t, func(w *dst.World) bool {
				nodes := &census{w: w}
				spec := idleSpec(3)
				spec.Main = nodes.main
				spec.Quorum = true
				spec.Chaos = dst.Chaos{Kinds: dst.Crashes, Ready: c.ready, Hosts: []string{"b", "c"}}
				spec.Load.Until = 20 * time.Second
				cluster.New(w, spec).Run(ping(c.result))
				return nodes.restarts("b") > 0 && nodes.restarts("c") > 0
			})
		})
	}
}

func TestRestartOfAllNodes(t *testing.T) {
	// The faults end before they can restart a node.
	runLoad := func(load storeLoad, b bug, kinds dst.Kinds, down int) func(*dst.World) {
		return func(w *dst.World) {
			d := design{bug: b}
			spec := d.library()
			spec.Sizes = []int{2}
			spec.Load.Until = time.Second
			spec.Chaos = dst.Chaos{Kinds: kinds, Down: down, Until: time.Nanosecond}
			cluster.New(w, spec).Run(load(&d))
		}
	}
	run := func(b bug, kinds dst.Kinds, down int) func(*dst.World) { return runLoad(logLoad, b, kinds, down) }
	excluded := func(kinds dst.Kinds, down int) func(*dst.World) bool {
		return func(w *dst.World) bool {
			run(ignoresLog, kinds, down)(w)
			return false
		}
	}
	t.Run("finds an unreadable log", func(t *testing.T) { fails(t, "durability violated", run(ignoresLog, 0, 0)) })
	t.Run("finds an unsynced log", func(t *testing.T) { fails(t, "durability violated", run(noSync, 0, 0)) })
	t.Run("twin", func(t *testing.T) { passes(t, run(noBug, 0, 0)) })
	t.Run("finds a forgotten revision", func(t *testing.T) {
		fails(t, "revisions violated", runLoad(feedLoad, forgetsRevision, 0, 0))
	})
	t.Run("finds a feed's late sync", func(t *testing.T) {
		dst.Run(t, runLoad(feedLoad, lateSync, 0, 0), dst.Seeds(60), dst.ExpectFailure("violated"))
	})
	t.Run("twin of a feed", func(t *testing.T) {
		dst.Run(t, runLoad(feedLoad, noBug, 0, 0), dst.Seeds(20), dst.AllowMissed())
	})
	t.Run("respects Down", func(t *testing.T) { never(t, excluded(0, 1)) })
	t.Run("respects Kinds", func(t *testing.T) { never(t, excluded(dst.Partitions, 0)) })
}

func TestNodeThatGivesUpIsRestarted(t *testing.T) {
	recovers := func(w *dst.World) bool {
		d := design{gaveUp: new(atomic.Bool)}
		spec := d.program()
		spec.Sizes = []int{1}
		spec.Chaos.Kinds = dst.FullDisks | dst.FailingDisks
		cluster.New(w, spec).Run(cluster.Map(put, get, swap))
		return d.gaveUp.Load()
	}
	testbin.ExpectNotice(t, revived)
	t.Run("happens", func(t *testing.T) { happens(t, recovers) })
	t.Run("twin", func(t *testing.T) { sweep(t, func(w *dst.World) { recovers(w) }) })
}

func TestBrokenNode(t *testing.T) {
	const (
		neverForms    = "the cluster forms, so that every node serves ping(?s:.*)node c"
		neverRecovers = "after the faults, every node serves ping(?s:.*)node c"
	)
	for _, c := range []struct {
		name     string
		restarts int // after which node c is broken
		err      error
		want     string
	}{
		{"never answers", 0, errDown, neverForms},
		{"refuses", 0, errRefused, neverForms},
		{"does not answer after a restart", 1, errDown, neverRecovers},
		{"refuses after a restart", 1, errRefused, neverRecovers},
	} {
		t.Run(c.name, func(t *testing.T) {
			fails(t, c.want, func(w *dst.World) {
				nodes := &census{w: w}
				spec := idleSpec(3)
				spec.Main = nodes.main
				spec.Chaos.Kinds = dst.Crashes
				cluster.New(w, spec).Run(ping(func(node string) error {
					if node == "c" && nodes.restarts(node) >= c.restarts {
						return c.err
					}
					return nil
				}))
			})
		})
	}
	t.Run("all refuse", func(t *testing.T) {
		fails(t, "the cluster forms", func(w *dst.World) {
			cluster.New(w, idleSpec(3)).Run(ping(func(string) error { return errRefused }))
		})
	})
	t.Run("its client never opens", func(t *testing.T) {
		fails(t, "a client of each node opens(?s:.*)node a: no answer", func(w *dst.World) {
			spec := idleSpec(3)
			spec.Open = func(*cluster.Node) (string, error) { return "", errDown }
			cluster.New(w, spec)
		})
	})
	t.Run("it does not listen", func(t *testing.T) {
		for i, load := range []storeLoad{mapLoad, feedLoad, logLoad, machineLoad} {
			t.Run(fmt.Sprint(i), func(t *testing.T) {
				fails(t, "the cluster forms(?s:.*)node b", func(w *dst.World) {
					var d design
					workload := load(&d)
					spec := d.program()
					spec.Sizes = []int{2}
					spec.Load.Patience = 5 * time.Second
					spec.Main = func() error {
						if hostname() == "b" {
							return idle()
						}
						return d.main()
					}
					cluster.New(w, spec).Run(workload)
				})
			})
		}
	})
}

func TestNodeThatExits(t *testing.T) {
	exits := func(times int64) func(*dst.World) {
		return func(w *dst.World) {
			var boots atomic.Int64
			spec := idleSpec(3)
			spec.Main = func() error {
				if hostname() == "c" && boots.Add(1) <= times {
					fmt.Println("no peer answers")
					os.Exit(1)
				}
				return idle()
			}
			c := cluster.New(w, spec)
			time.Sleep(time.Second)
			c.Run(ping(works))
		}
	}
	t.Run("while the cluster forms", func(t *testing.T) { fails(t, "no peer answers", exits(1)) })
	t.Run("always", func(t *testing.T) { fails(t, "no peer answers", exits(math.MaxInt64)) })
	t.Run("with status 0", func(t *testing.T) {
		fails(t, "stopped node: c does not stay up", func(w *dst.World) {
			spec := idleSpec(3)
			spec.Chaos.Kinds = dst.Partitions
			spec.Main = func() error {
				if hostname() != "c" {
					return idle()
				}
				time.Sleep(3 * time.Second)
				return nil
			}
			cluster.New(w, spec).Run(ping(works))
		})
	})
}

func TestLeaderOnly(t *testing.T) {
	t.Run("followers that have not joined", func(t *testing.T) {
		body := func(w *dst.World) { cluster.New(w, idleSpec(3)).Run(ping(onlyLeader)) }
		dst.Run(t, body, dst.Seeds(1), dst.ExpectFailure("never joined the cluster"))
	})
	t.Run("followers that hear from the leader", func(t *testing.T) {
		notices(t, noFailover, func(w *dst.World) {
			spec := design{leaderOnly: true}.library()
			spec.Sizes = []int{3}
			spec.Quorum = false
			cluster.New(w, spec).Run(cluster.Map(put, get, nil))
		})
	})
	t.Run("advises NotDone", func(t *testing.T) {
		fails(t, "wrap the response of a follower with oracle.NotDone", func(w *dst.World) {
			cluster.New(w, idleSpec(3)).Run(ping(func(node string) error { return errors.Unwrap(onlyLeader(node)) }))
		})
	})
	t.Run("needs a leader after the faults", func(t *testing.T) {
		fails(t, "after the faults(?s:.*)no leader", func(w *dst.World) {
			nodes := &census{w: w}
			spec := idleSpec(3)
			spec.Main = nodes.main
			spec.Chaos.Kinds = dst.Crashes
			cluster.New(w, spec).Run(ping(func(node string) error {
				if nodes.restarts(primary) > 0 {
					return errRefused
				}
				return onlyLeader(node)
			}))
		})
	})
}

func TestDegraded(t *testing.T) {
	t.Run("a fixed primary", func(t *testing.T) {
		fails(t, "without the broken nodes", func(w *dst.World) {
			spec := design{}.library()
			spec.Sizes = []int{3}
			spec.Chaos = dst.Chaos{Kinds: dst.Crashes, Degraded: true}
			cluster.New(w, spec).Run(cluster.Map(put, get, nil))
		})
	})
	t.Run("twin", func(t *testing.T) {
		passes(t, func(w *dst.World) {
			spec := noBug.gossip()
			spec.Chaos.Degraded = true
			cluster.New(w, spec).Run(gossipLoad)
		})
	})
}
