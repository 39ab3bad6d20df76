//go:build dst

package memberlist

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/dstkit/dst"
)

type cluster []*dst.Embedded[*memberlist.Memberlist]

func name(i int) string { return fmt.Sprintf("m%03d", i) }

// newCluster starts n members. Each joins random hosts for as long as it lacks some members, or
// only until it has seen all once.
func newCluster(w *dst.World, n int, rejoin bool) (c cluster) {
	for i := range n {
		h := w.Host(name(i))
		c = append(c, dst.Embed(h, func() (*memberlist.Memberlist, error) {
			config := memberlist.DefaultLANConfig()
			config.BindAddr, config.LogOutput = h.Addr().String(), io.Discard
			m, err := memberlist.Create(config)
			go func() {
				for ; err == nil && (rejoin || m.NumMembers() < n); time.Sleep(5 * time.Second) {
					if m.NumMembers() < n {
						_, _ = m.Join([]string{name(rand.IntN(n))}) // the loop tries another
					}
				}
			}()
			return m, err
		}, (*memberlist.Memberlist).Shutdown))
	}
	return c
}

// complete returns an error unless every member sees all members.
func (c cluster) complete() error {
	for i, member := range c {
		if err := member.Do(func(m *memberlist.Memberlist) error {
			if n := m.NumMembers(); n != len(c) {
				return fmt.Errorf("%s has %d members", name(i), n)
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

func TestTen(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		const n = 10
		c := newCluster(w, n, true)
		w.Eventually("the cluster forms", 2*time.Minute, c.complete)
		const duration = time.Minute
		const checks = dst.AllChecks &^ dst.Deadlines // UpdateNode takes no context
		clients := w.Host("operator").Clients(dst.Workload{Until: duration, Interval: 5 * time.Second, Checks: checks}, dst.Op{
			Name: "gossip",
			Do: func(context.Context, dst.Call) error {
				return c[w.Rand().IntN(n)].Do(func(m *memberlist.Memberlist) error { return m.UpdateNode(5 * time.Second) })
			},
		})
		w.Chaos(dst.Chaos{Until: duration, Down: n / 2, Split: true})
		clients.Wait()
		w.Eventually("the cluster heals", 3*time.Minute, c.complete)
	})
}

func TestWithoutRejoining(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c := newCluster(w, 4, false)
		w.Eventually("the cluster forms", 2*time.Minute, c.complete)
		time.Sleep(10 * time.Second)
		w.Net().Partition([]string{name(0), name(1)})
		time.Sleep(3 * time.Minute)
		w.Net().Heal()
		w.Eventually("the cluster heals", time.Hour, c.complete)
	}, dst.ExpectFailure("the cluster heals"))
}
