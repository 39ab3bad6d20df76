//go:build dst

package clusters

import (
	"context"
	"errors"
	"log"
	"maps"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// Each of these tests plants a bug that something which the package does for the user would repair.

const revived = "[node-revived]"

func TestRevivalDoesNotHideADeadlock(t *testing.T) {
	run := func(unlocks bool) func(*dst.World) {
		return func(w *dst.World) {
			s := newIdeal(works, works)
			add := func(ctx context.Context, mu *sync.Mutex, entry string) error {
				mu.Lock()
				err := os.WriteFile("/wal", []byte(entry), 0o600)
				if err == nil || unlocks {
					mu.Unlock()
				}
				return errors.Join(err, s.add(ctx, "", entry))
			}
			read := func(ctx context.Context, _ *sync.Mutex) ([]string, error) { return s.read(ctx, "") }
			cluster.New(w, cluster.Spec[*sync.Mutex]{
				Open:    func(*cluster.Node) (*sync.Mutex, error) { return new(sync.Mutex), nil },
				Durable: true, Load: shortLoad, Chaos: dst.Chaos{Kinds: dst.FailingDisks},
			}).Run(cluster.Log(add, read))
		}
	}
	t.Run("bug", func(t *testing.T) { notices(t, revived, run(false)) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(true)) })
}

func TestOtherNodesDoNotHideOneThatCannotWrite(t *testing.T) {
	run := func(before, after error) func(*dst.World) {
		return func(w *dst.World) {
			mayWrite := func(node string) error {
				switch {
				case node != "c":
					return nil
				case w.Elapsed() < 3*time.Second:
					return before
				}
				return after
			}
			cluster.New(w, idleSpec(3)).Run(newIdeal(mayWrite, works).mapLoad())
		}
	}
	const want = "every node handles a write.* through node c"
	t.Run("fails", func(t *testing.T) { fails(t, want, run(errRefused, errDown)) })
	t.Run("refuses", func(t *testing.T) { fails(t, want, run(nil, errRefused)) })
	t.Run("follower", func(t *testing.T) { passes(t, run(errRefused, errRefused)) })
	t.Run("follower without NotDone", func(t *testing.T) { passes(t, run(errDown, errDown)) })
}

func TestLateWriteDoesNotHideALag(t *testing.T) {
	// A write copies the log to the nodes that it reaches. The twin's nodes also fetch it.
	run := func(fetches bool) func(*dst.World) {
		return func(w *dst.World) {
			spec := idleSpec(3)
			spec.Load.Until = 3 * time.Second
			spec.Chaos = dst.Chaos{Kinds: dst.Partitions, Until: 6 * time.Second}
			c := cluster.New(w, spec)
			s := newIdeal(works, works)
			var behind [3]atomic.Bool
			add := func(ctx context.Context, node, entry string) error {
				for _, n := range c.Nodes() {
					behind[n.Index].Store(!reaches(w, node, n))
				}
				return s.add(ctx, node, entry)
			}
			read := func(ctx context.Context, node string) ([]string, error) {
				entries, err := s.read(ctx, node)
				if behind[indexOf(node)].Load() && !fetches {
					return entries[:1], err
				}
				return entries, err
			}
			c.Run(cluster.Log(add, read))
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "catch up only after a new write", run(false)) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(true)) })
}

func TestProbeDoesNotHideAForgottenValue(t *testing.T) {
	// Node c restarts once, after the clients have ended. Only the twin learns its value again.
	run := func(learns bool) func(*dst.World) {
		return func(w *dst.World) {
			var mu sync.Mutex
			var forgot atomic.Bool
			values := map[string]string{}
			announce := func(_ context.Context, _, node, value string) error {
				mu.Lock()
				defer mu.Unlock()
				values[node] = value
				forgot.CompareAndSwap(node == "c", false)
				return nil
			}
			view := func(_ context.Context, node string) (map[string]string, error) {
				mu.Lock()
				defer mu.Unlock()
				own := maps.Clone(values)
				if node == "c" && forgot.Load() {
					delete(own, node)
				}
				return own, nil
			}
			spec := idleSpec(3)
			spec.Chaos = dst.Chaos{Kinds: dst.ClockDrift, Until: 20 * time.Second}
			c := cluster.New(w, spec)
			time.AfterFunc(10*time.Second, func() {
				forgot.Store(!learns)
				c.Nodes()[2].Restart()
			})
			c.Run(cluster.Gossip(announce, view))
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "node c has no such entry", run(false)) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(true)) })
}

func TestClientsCallNodesThatAreDown(t *testing.T) {
	run := func(result error) func(*dst.World) {
		return func(w *dst.World) {
			s := newIdeal(works, works)
			put := func(ctx context.Context, node, key, value string) error {
				if !w.Host(node).Running() {
					return result
				}
				return s.put(ctx, node, key, value)
			}
			spec := idleSpec(3)
			spec.Chaos.Kinds = dst.Crashes
			cluster.New(w, spec).Run(cluster.Map(put, s.get, nil))
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "linearizability violated", run(nil)) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(errDown)) })
}

func TestRestartDoesNotHideTheExitOfANewNode(t *testing.T) {
	run := func(lifetime time.Duration) func(*dst.World) {
		return func(w *dst.World) {
			var exited atomic.Bool
			spec := idleSpec(3)
			spec.Chaos.Kinds = dst.ClockDrift
			spec.Main = func() error {
				time.Sleep(lifetime)
				if hostname() == "d" && !exited.Swap(true) {
					log.Fatal("no snapshot")
				}
				return idle()
			}
			join := func(context.Context, string, *cluster.Node) error {
				time.Sleep(time.Second)
				return nil
			}
			gate := failsIf(func(node string) bool { return node == "d" && (!exited.Load() || !w.Host(node).Running()) })
			cluster.New(w, spec).Run(ping(gate), cluster.Membership(join, accept))
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "no snapshot", run(2*time.Second)) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(0)) })
}

type closeFunc func() error

func (f closeFunc) Close() error { return f() }

func TestNodeThatHasLeftStopsGracefully(t *testing.T) {
	run := func(stop closeFunc) func(*dst.World) {
		return func(w *dst.World) {
			var hasLeft [6]atomic.Bool
			open := func(n *cluster.Node) (closeFunc, error) {
				return func() error {
					if hasLeft[n.Index].Load() {
						return stop()
					}
					return nil
				}, nil
			}
			leave := func(_ context.Context, _ closeFunc, n *cluster.Node) error {
				hasLeft[n.Index].Store(true)
				return nil
			}
			load := shortLoad
			load.Checks = dst.Stops
			c := cluster.New(w, cluster.Spec[closeFunc]{Open: open, Load: load, Chaos: dst.Chaos{Kinds: dst.ClockDrift}})
			c.Run(cluster.Op("ping", 1, func(context.Context, closeFunc) error { return nil }), cluster.Membership(accept, leave))
		}
	}
	t.Run("panics", func(t *testing.T) { fails(t, "closed twice", run(func() error { panic("closed twice") })) })
	t.Run("hangs", func(t *testing.T) { fails(t, "still running 10s after SIGTERM", run(idle)) })
	t.Run("exits", func(t *testing.T) {
		fails(t, "status 1", run(func() error {
			log.Fatal("close failed")
			return nil
		}))
	})
	t.Run("fails", func(t *testing.T) { fails(t, errDown.Error(), run(func() error { return errDown })) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(func() error { return nil })) })
}

func TestLastReadsNeedNoLuck(t *testing.T) {
	run := func(lost string) func(*dst.World) {
		return func(w *dst.World) {
			lossy := func(string) error {
				if w.Rand().IntN(4) > 0 {
					return nil
				}
				time.Sleep(2 * time.Second)
				return errDown
			}
			s := newIdeal(lossy, lossy)
			get := func(ctx context.Context, node, key string) (string, error) {
				if node == "e" && key == lost {
					return "", errDown
				}
				return s.get(ctx, node, key)
			}
			cluster.New(w, cluster.Spec[string]{Main: idle, Sizes: []int{5}}).Run(cluster.Map(s.put, get, nil))
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "after the faults, the nodes serve every key.*node e", run("k5")) })
	t.Run("twin", func(t *testing.T) { sweep(t, run("")) })
}

func TestLastUpgradeDoesNotHideIncompatibleVersions(t *testing.T) {
	run := func(compatible bool) func(*dst.World) {
		return func(w *dst.World) {
			upgraded := &census{w: w}
			spec := idleSpec(3)
			spec.Upgrade = upgraded.main
			spec.Chaos.Kinds = dst.ClockDrift
			c := cluster.New(w, spec)
			isNew := func(n *cluster.Node) bool { return upgraded.boots[n.Index].Load() > 0 }
			c.Run(ping(failsIf(func(string) bool { return !compatible && count(c.Nodes(), isNew)%3 != 0 })))
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "during the upgrade", run(false)) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(true)) })
}

func TestFailedChangeIsRetried(t *testing.T) {
	sweep(t, func(w *dst.World) {
		var tried sync.Map
		change := func(_ context.Context, _ string, n *cluster.Node) error {
			if _, again := tried.LoadOrStore(n, true); again {
				return nil
			}
			return errDown
		}
		cluster.New(w, idleSpec(3)).Run(ping(works), cluster.Membership(change, change))
	})
}

func TestNewNodeMayExitUntilItHasJoined(t *testing.T) {
	sweep(t, func(w *dst.World) {
		var joined atomic.Bool
		spec := idleSpec(3)
		spec.Chaos.Kinds = dst.ClockDrift
		spec.Main = func() error {
			if hostname() == "d" && !joined.Load() {
				log.Fatal("not a member")
			}
			return idle()
		}
		join := func(context.Context, string, *cluster.Node) error {
			time.Sleep(100 * time.Millisecond)
			joined.Store(true)
			return nil
		}
		gate := failsIf(func(node string) bool { return !w.Host(node).Running() })
		cluster.New(w, spec).Run(ping(gate), cluster.Membership(join, accept))
	})
}

func TestNodeThatRemovesItselfNeedNotRespond(t *testing.T) {
	sweep(t, func(w *dst.World) {
		leave := func(_ context.Context, via string, n *cluster.Node) error {
			if via == n.Name() {
				return errDown
			}
			return nil
		}
		cluster.New(w, idleSpec(3)).Run(ping(works), cluster.Membership(accept, leave))
	})
}
