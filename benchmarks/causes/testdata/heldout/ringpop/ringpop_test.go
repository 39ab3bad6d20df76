//go:build dst

// Package ringpop tests the membership and the hash ring of github.com/temporalio/ringpop-go.
package ringpop

import (
	"context"
	"fmt"
	"log"
	"maps"
	"testing"
	"time"

	"github.com/temporalio/ringpop-go"
	"github.com/temporalio/ringpop-go/discovery/statichosts"
	"github.com/temporalio/ringpop-go/swim"
	"github.com/temporalio/tchannel-go"
	"github.com/temporalio/tchannel-go/json"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// All nodes agree on the members, on their labels, and on the owners of keys.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var options []ringpop.Option
		if w.Rand().IntN(2) == 0 {
			w.Logf("faulty members are soon forgotten")
			options = []ringpop.Option{ringpop.FaultyPeriod(5 * time.Second), ringpop.TombstonePeriod(10 * time.Second)}
		}
		c := cluster.New(w, cluster.Spec[*node]{
			Open: func(n *cluster.Node) (*node, error) { return open(n, options) },
			Load: dst.Workload{Interval: time.Second, Checks: dst.AllChecks},
		})
		c.Run(
			cluster.Gossip(announce, view),
			cluster.Op("reap", 3, admin("/admin/reap")),
			cluster.Op("heal", 3, admin("/admin/healpartition/disco")),
		)
	})
}

// A node is one member of the ring.
type node struct {
	address string
	channel *tchannel.Channel
	ring    *ringpop.Ringpop
}

func addressOf(n *cluster.Node) string { return n.Addr().String() + ":3000" }

func open(host *cluster.Node, options []ringpop.Option) (*node, error) {
	channel, err := tchannel.NewChannel("shop", nil)
	if err != nil {
		return nil, err
	}
	n := &node{address: addressOf(host), channel: channel}
	if err := channel.ListenAndServe(n.address); err != nil {
		return nil, err
	}
	n.ring, err = ringpop.New("shop", append([]ringpop.Option{ringpop.Channel(channel)}, options...)...)
	if err != nil {
		return nil, err
	}
	var peers []string
	for _, peer := range host.Peers {
		peers = append(peers, addressOf(peer))
	}
	for {
		_, err := n.ring.Bootstrap(&swim.BootstrapOptions{DiscoverProvider: statichosts.New(peers...), JoinSize: 1})
		if err == nil {
			return n, nil
		}
		log.Println("bootstrap:", err)
		time.Sleep(time.Second)
	}
}

// Close leaves the ring. The node joins again at its next boot.
func (n *node) Close() error {
	err := n.ring.SelfEvict()
	n.ring.Destroy()
	n.channel.Close()
	return err
}

// announce sets a label that has the node's name.
func announce(_ context.Context, n *node, name, value string) error {
	labels, err := n.ring.Labels()
	if err != nil {
		return err
	}
	return labels.Set(name, value)
}

// view returns the announced values, and everything else on which the nodes have to agree.
func view(_ context.Context, n *node) (map[string]string, error) {
	members, err := n.ring.GetReachableMemberObjects()
	if err != nil {
		return nil, err
	}
	checksum, err := n.ring.Checksum()
	if err != nil {
		return nil, err
	}
	values := map[string]string{"ring checksum": fmt.Sprint(checksum)}
	for _, member := range members {
		values["member "+member.Address] = member.Status
		maps.Copy(values, member.Labels)
	}
	for _, key := range []string{"cart", "order", "stock"} {
		owner, err := n.ring.Lookup(key)
		if err != nil {
			return nil, err
		}
		values["owner of "+key] = owner
	}
	return values, nil
}

// admin returns a call of one of the node's own maintenance endpoints.
func admin(endpoint string) func(context.Context, *node) error {
	return func(ctx context.Context, n *node) error {
		var reply any
		return json.CallPeer(json.Wrap(ctx), n.channel.RootPeers().GetOrAdd(n.address), "ringpop", endpoint, struct{}{}, &reply)
	}
}
