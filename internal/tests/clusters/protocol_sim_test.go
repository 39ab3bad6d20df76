//go:build dst

package clusters

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// ownWorkload returns a test with one operation, and the rest of a plan.
func ownWorkload(complete func(*cluster.Cluster[string], *cluster.Plan)) func(*dst.World) {
	start := func(_ *dst.World, c *cluster.Cluster[string]) cluster.Plan {
		write := func(ctx context.Context, client int, _ string) error {
			return c.Call(ctx, client, func(context.Context, string) error { return nil })
		}
		do := func(ctx context.Context, call dst.Call) error { return write(ctx, call.Client, "") }
		plan := cluster.Plan{Ops: []dst.Op{{Name: "own", Do: do}}, Write: write}
		complete(c, &plan)
		return plan
	}
	return func(w *dst.World) { cluster.New(w, idleSpec(3)).Run(cluster.Workload[string]{Start: start}) }
}

// verdicts returns a function with one result until the faults have healed, and another afterward.
func verdicts(c *cluster.Cluster[string], before, after error) func() error {
	return func() error {
		if c.Healed() {
			return after
		}
		return before
	}
}

func TestOwnWorkload(t *testing.T) {
	checking := func(before, after error) func(*dst.World) {
		return ownWorkload(func(c *cluster.Cluster[string], p *cluster.Plan) { p.Check = verdicts(c, before, after) })
	}
	undecided := fmt.Errorf("%w: too few reads", cluster.ErrUndecided)
	t.Run("violated", func(t *testing.T) { fails(t, "no answer", checking(nil, errDown)) })
	t.Run("decided in the end", func(t *testing.T) { passes(t, checking(undecided, nil)) })
	t.Run("undecided", func(t *testing.T) {
		testbin.ExpectNotice(t, "[workload-undecided]")
		passes(t, checking(nil, undecided))
	})
	t.Run("behind", func(t *testing.T) {
		fails(t, "after the faults, the nodes catch up.*no answer", ownWorkload(func(c *cluster.Cluster[string], p *cluster.Plan) {
			p.CatchUp = func([]*cluster.Node) func() error { return verdicts(c, nil, errDown) }
		}))
	})
	t.Run("only operations", func(t *testing.T) {
		fails(t, "set Plan.CatchUp or Plan.Write", ownWorkload(func(_ *cluster.Cluster[string], p *cluster.Plan) { p.Write = nil }))
	})
	t.Run("missing call", func(t *testing.T) {
		fails(t, "IDCalls: expected a function for Next", func(w *dst.World) {
			cluster.New(w, idleSpec(1)).Run(cluster.Of(cluster.IDCalls[string]{}))
		})
	})
}

func TestAfterFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	stable := func(load func(*service) cluster.Workload[string], b bug) func(*dst.World) {
		return func(w *dst.World) {
			s := newService(w, b)
			cluster.New(w, s.spec()).Run(s.mapLoad(), cluster.AfterFaults(load(s)))
		}
	}
	t.Run("wrong during faults", func(t *testing.T) { sweep(t, stable((*service).idLoad, forgetsSerial)) })
	t.Run("always wrong", func(t *testing.T) {
		fails(t, "protocol_sim_test.go.*in a stable cluster.*at least once violated", stable((*service).queueLoad, neverExpires))
	})
}

func TestNodeOpNamesAFormerMemberAfterTheFaults(t *testing.T) {
	fails(t, "evicted again", func(w *dst.World) {
		c := cluster.New(w, idleSpec(3))
		change := func(context.Context, string, *cluster.Node) error { return nil }
		evict := func(_ context.Context, _ string, n *cluster.Node) error {
			if c.Healed() && !slices.Contains(c.Nodes(), n) {
				w.Failf("evicted again")
			}
			return nil
		}
		c.Run(ping(works), cluster.Membership(change, change), cluster.NodeOp("evict", 1, evict))
	})
}

func TestFailoverWaitsForAnEvictedNodeToVote(t *testing.T) {
	promotedAfter := func(delay time.Duration) func(*dst.World) {
		return func(w *dst.World) {
			c := cluster.New(w, quorumSpec(3))
			var missing atomic.Int64 // the time that node a still needs in a whole cluster
			isWhole := func() bool { return count(c.Nodes(), func(n *cluster.Node) bool { return reaches(w, "a", n) }) == 3 }
			go func() {
				for range time.Tick(time.Second) {
					if isWhole() {
						missing.Add(-int64(time.Second))
					}
				}
			}()
			evict := func(context.Context, string, *cluster.Node) error {
				missing.Store(int64(delay))
				return nil
			}
			gate := failsIf(func(string) bool { return missing.Load() > 0 && !isWhole() })
			c.Run(newIdeal(gate, gate).mapLoad(), cluster.NodeOp("evict", 50, evict))
		}
	}
	t.Run("soon", func(t *testing.T) { sweep(t, promotedAfter(20*time.Second)) })
	t.Run("never", func(t *testing.T) { fails(t, "failover violated", promotedAfter(time.Hour)) })
}

func TestGetters(t *testing.T) {
	t.Run("signatures", func(t *testing.T) {
		passes(t, func(w *dst.World) {
			var called atomic.Int64
			spec := idleSpec(3)
			spec.Load = shortLoad
			cluster.New(w, spec).Run(cluster.Getters[string](
				func(string) int64 { return called.Or(1) },
				func(context.Context, string) (int64, error) { return called.Or(2), nil },
				func(string, context.Context, ...int) { called.Or(4) },
			))
			if called.Load() != 7 {
				w.Failf("called %03b, want all three getters", called.Load())
			}
		})
	})
	t.Run("error", func(t *testing.T) {
		fails(t, "every node serves getters.*errors.New: a", func(w *dst.World) {
			cluster.New(w, idleSpec(1)).Run(cluster.Getters[string](errors.New))
		})
	})
	t.Run("hangs", func(t *testing.T) {
		fails(t, "every getter returns.*still running", func(w *dst.World) {
			c := cluster.New(w, idleSpec(1))
			c.Run(ping(works), cluster.Getters[string](func(string) {
				if c.Healed() {
					_ = idle()
				}
			}))
		})
	})
	t.Run("no getter", func(t *testing.T) {
		fails(t, `expected a function of string and optionally a context, found func\(time.Duration\)`, func(*dst.World) {
			cluster.Getters[string](time.Sleep)
		})
	})
}

func TestQuiet(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	// storm returns a test in which an operation makes a node begin something, without any fault.
	storm := func(spec cluster.Spec[*replica], begin func(*replica)) func(*dst.World) {
		spec.Chaos.Kinds = dst.Stalls
		spec.Sizes = []int{2}
		return func(w *dst.World) {
			var once sync.Once
			provoke := func(_ context.Context, r *replica) error {
				once.Do(func() { go begin(r) })
				return nil
			}
			cluster.New(w, spec).Run(cluster.Of(storeCalls()), cluster.Op("provoke", 50, provoke))
		}
	}
	chatter := func(r *replica) { r.sendEvery(100 * time.Millisecond) }
	usual := replicaDesign{}.spec()

	t.Run("endless gossip", func(t *testing.T) { fails(t, "becomes quiet.*idle nodes send", storm(usual, chatter)) })
	t.Run("to a former member", func(t *testing.T) {
		join := func(_ context.Context, _ *replica, _ *cluster.Node) error { return nil }
		leave := func(_ context.Context, r *replica, n *cluster.Node) error {
			former := &net.UDPAddr{IP: n.Addr().AsSlice(), Port: 1}
			go func() {
				for range time.Tick(time.Second) {
					for range 30 {
						_, _ = r.conn.WriteTo([]byte("retry"), former)
					}
				}
			}()
			return nil
		}
		fails(t, "becomes quiet", func(w *dst.World) {
			cluster.New(w, usual).Run(cluster.Getters[*replica]((*replica).values), cluster.Membership(join, leave))
		})
	})
	t.Run("keepalives of a pool", func(t *testing.T) {
		sweep(t, func(w *dst.World) {
			spec := design{}.library()
			spec.Sizes = []int{2}
			spec.Chaos.Kinds = dst.Stalls
			spec.Load.Until = 15 * time.Second
			pool := make(chan net.Conn, 1000)
			connect := func(context.Context, caller) error {
				conn, err := net.Dial("tcp4", primary+port)
				pool <- conn
				return err
			}
			cluster.New(w, spec).Run(mapLoad(nil), cluster.Op("connect", 1000, connect))
		})
	})
	t.Run("rare rounds that are out of step", func(t *testing.T) {
		sweep(t, func(w *dst.World) {
			spec := usual
			spec.Sizes = []int{3}
			spec.Chaos.Kinds = dst.Stalls
			spec.Open = func(n *cluster.Node) (*replica, error) {
				r, err := usual.Open(n)
				time.AfterFunc(time.Duration(n.Index)*7*time.Second, func() {
					for range 100 {
						time.AfterFunc(time.Duration(w.Rand().Int64N(int64(time.Second))), func() { r.sendEvery(21 * time.Second) })
					}
				})
				return r, err
			}
			cluster.New(w, spec).Run(cluster.Of(storeCalls()))
		})
	})
	t.Run("turned off", func(t *testing.T) {
		noisy := usual
		noisy.Noisy = true
		sweep(t, storm(noisy, chatter))
	})
	repeat := func(r *replica, times int) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.repeats = times
	}
	t.Run("growing", func(t *testing.T) {
		fails(t, "growing traffic", storm(usual, func(r *replica) {
			for times := 1; ; times++ {
				repeat(r, times)
				time.Sleep(time.Second)
			}
		}))
	})
	t.Run("dying down", func(t *testing.T) {
		sweep(t, storm(usual, func(r *replica) {
			repeat(r, 20)
			time.Sleep(45 * time.Second)
			repeat(r, 0)
		}))
	})
	t.Run("in proportion to the data", func(t *testing.T) {
		sweep(t, storm(replicaDesign{packetPerKey: true}.spec(), func(*replica) {}))
	})
}
