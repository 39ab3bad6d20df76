//go:build dst

package serf_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/hashicorp/serf/client"
)

// Tags set during random partitions reach every agent, and both sides detect a lasting partition.
func TestPartitions(t *testing.T) {
	agents, tags := []string{"a", "b", "c", "d", "e"}, map[string]string{"role": "web"}
	dst.Run(t, func(w *dst.World) {
		rpc := func(agent string, call func(*client.RPCClient) error) (err error) {
			w.Host(agent).Do(func() { // over loopback, like the serf command
				var c *client.RPCClient
				if c, err = client.NewRPCClient("127.0.0.1:7373"); err == nil {
					err = errors.Join(call(c), c.Close())
				}
			})
			return err
		}
		expectAlive := func(what string, side []string, tags map[string]string) {
			for _, agent := range side {
				w.Eventually(what, 10*time.Minute, func() error {
					return rpc(agent, func(c *client.RPCClient) error {
						if alive, err := c.MembersFiltered(tags, "alive", ""); len(alive) != len(side) {
							return fmt.Errorf("%s sees %d members, want %v (error: %v)", agent, len(alive), side, err)
						}
						return nil
					})
				})
			}
		}
		for _, agent := range agents {
			w.Host(agent, dst.Main("github.com/hashicorp/serf/cmd/serf@v0.11.0", "agent", "-retry-join=a")).WaitUDP(7946)
		}
		expectAlive("the cluster forms", agents, nil)
		const network = dst.Partitions | dst.Flapping | dst.Clogging | dst.Loss | dst.Duplication | dst.Reordering
		faults := w.Chaos(dst.Chaos{Kinds: network, Split: true, Until: time.Minute})
		for _, agent := range agents {
			time.Sleep(10 * time.Second)
			// The broadcast may time out, but the agent keeps the tags.
			w.Logf("tagging %s: %v", agent, rpc(agent, func(c *client.RPCClient) error { return c.UpdateTags(tags, nil) }))
		}
		faults.Wait()
		expectAlive("the tags spread", agents, tags)
		w.Net().Partition(agents[:2], agents[2:])
		expectAlive("the minority detects the partition", agents[:2], tags)
		expectAlive("the majority detects the partition", agents[2:], tags)
		w.HealAll()
		expectAlive("the sides merge", agents, tags)
	})
}
