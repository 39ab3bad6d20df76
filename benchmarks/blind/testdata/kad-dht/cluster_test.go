//go:build dst

// Package kaddht tests the value, content and peer routing of github.com/libp2p/go-libp2p-kad-dht.
package kaddht

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ipfs/go-cid"
	dht "github.com/libp2p/go-libp2p-kad-dht"
	"github.com/libp2p/go-libp2p-kad-dht/provider/keystore"
	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multihash"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// Faults may lose records. After them, each node finds its peers, new records and reprovided keys.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		options := drawOptions(w)
		c := cluster.New(w, cluster.Spec[*node]{
			Open:  func(n *cluster.Node) (*node, error) { return open(w, n, options) },
			Sizes: []int{3, 4, 5},
			Load:  dst.Workload{Clients: 3, Until: 20 * time.Second, Interval: 500 * time.Millisecond, Patience: 8 * time.Minute, Checks: dst.AllChecks},
			Chaos: dst.Chaos{Ready: func() error { return nil }}, // a restarted node fetches no data
			Noisy: true,                                          // reproviding causes traffic for as long as there are keys
		})
		u := user{w, c}
		unannounced := func(context.Context, *node, *cluster.Node) error { return nil }
		c.Run(
			cluster.Workload[*node]{Start: u.plan},
			cluster.Op("put", 20, u.put),
			cluster.Op("search", 20, u.search),
			cluster.Op("provide", 15, u.provide),
			cluster.Op("find providers", 15, u.findProviders),
			cluster.Op("sweep", 15, u.sweep),
			cluster.Op("reset keys", 3, u.resetKeys),
			cluster.Op("refresh", 2, refresh),
			cluster.Op("switch mode", 2, u.switchMode),
			cluster.NodeOp("find peer", 5, u.findPeer),
			cluster.Getters[*node](stats),
			cluster.Membership(unannounced, unannounced),
		)
	})
}

// A user makes calls with random arguments, and checks their results.
type user struct {
	w *dst.World
	c *cluster.Cluster[*node]
}

func contentID(name string) cid.Cid {
	return cid.NewCidV1(cid.Raw, must(multihash.Sum([]byte(name), multihash.SHA2_256, -1)))
}

func (u user) content() cid.Cid { return contentID(fmt.Sprint(u.w.Rand().IntN(8))) }

func (u user) key() string { return pick(u.w, "/v/x", "/v/y", "/v/z") }

// value returns a value that names its key, and is better than all earlier ones.
func (u user) value(key string) []byte { return fmt.Appendf(nil, "%s %020d", key, u.w.Elapsed()) }

// impatient returns a context that sometimes ends in the middle of a lookup.
func (u user) impatient(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, pick(u.w, 300*time.Microsecond, time.Millisecond, time.Hour, time.Hour, time.Hour))
}

func (u user) put(ctx context.Context, n *node) error {
	key := u.key()
	return n.PutValue(ctx, key, u.value(key))
}

// search checks that a search yields better and better values of its key.
func (u user) search(ctx context.Context, n *node) error {
	ctx, cancel := u.impatient(ctx)
	defer cancel()
	key := u.key()
	values, err := n.SearchValue(ctx, key, dht.Quorum(pick(u.w, 0, 1, 2)))
	if err != nil {
		return err
	}
	var last string
	for value := range values {
		if !strings.HasPrefix(string(value), key) || string(value) <= last {
			u.w.Failf("a search for %q yields %q after %q", key, value, last)
		}
		last = string(value)
	}
	return nil
}

func (u user) provide(ctx context.Context, n *node) error { return n.Provide(ctx, u.content(), true) }

// findProviders checks that a search keeps to the requested number of providers.
func (u user) findProviders(ctx context.Context, n *node) error {
	ctx, cancel := u.impatient(ctx)
	defer cancel()
	count := pick(u.w, 0, 1, 2)
	found := map[peer.ID]bool{}
	for info := range n.FindProvidersAsync(ctx, u.content(), count) {
		found[info.ID] = true
	}
	if count > 0 && len(found) > count {
		u.w.Failf("a search for %d providers yields %d", count, len(found))
	}
	return nil
}

// findPeer looks for a node that may be gone, so the lookup may fail.
func (u user) findPeer(ctx context.Context, n *node, target *cluster.Node) error {
	_, want := identity(u.w, target)
	got, err := n.FindPeer(ctx, want.ID)
	if err == nil && got.ID != want.ID {
		u.w.Failf("a search for the peer %q yields %q", want.ID, got.ID)
	}
	return nil
}

// sweep changes what the sweeping provider announces.
func (u user) sweep(_ context.Context, n *node) error {
	switch u.w.Rand().IntN(4) {
	case 0:
		return n.sweeper.StopProviding(u.content().Hash())
	case 1:
		return n.sweeper.ProvideOnce(u.content().Hash())
	default:
		return n.sweeper.StartProviding(pick(u.w, false, true), u.content().Hash(), u.content().Hash())
	}
}

// resetKeys replaces the keys that the node reprovides.
func (u user) resetKeys(ctx context.Context, n *node) error {
	keys := make(chan cid.Cid, 3)
	for range cap(keys) {
		keys <- u.content()
	}
	close(keys)
	err := n.keys.ResetCids(ctx, keys)
	if errors.Is(err, keystore.ErrResetInProgress) {
		return nil
	}
	return errors.Join(err, n.sweeper.RefreshSchedule())
}

func refresh(ctx context.Context, n *node) error {
	select {
	case err := <-n.ForceRefresh():
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// switchMode makes the node a client for a moment during the faults, as a change of reachability does.
func (u user) switchMode(_ context.Context, n *node) error {
	if u.c.Healed() {
		return nil
	}
	emitter := must(n.Host().EventBus().Emitter(new(event.EvtLocalReachabilityChanged)))
	defer emitter.Close()
	err := emitter.Emit(event.EvtLocalReachabilityChanged{Reachability: network.ReachabilityPrivate})
	time.Sleep(100 * time.Millisecond)
	return errors.Join(err, emitter.Emit(event.EvtLocalReachabilityChanged{Reachability: network.ReachabilityPublic}))
}

func stats(ctx context.Context, n *node) error {
	_, _ = n.NetworkSize() // a small network may have no estimate
	_, err := n.sweeper.Stats(ctx)
	return err
}

// plan says what a healthy network has to do.
func (u user) plan(*dst.World, *cluster.Cluster[*node]) cluster.Plan {
	settle := func(nodes []*cluster.Node) func() error {
		writer := pick(u.w, nodes...)
		return func() error { return u.checkRouting(writer, nodes) }
	}
	end := func() {
		if pick(u.w, true, false, false) {
			time.Sleep(validity + time.Minute) // only reprovided records are left
			u.w.Eventually("stored keys are reprovided", validity, u.checkReprovided)
		}
	}
	return cluster.Plan{Settle: settle, End: end, Goal: "each node finds new records"}
}

// checkRouting publishes a value and a provider record. The readers have to find both, and their writer.
func (u user) checkRouting(writer *cluster.Node, readers []*cluster.Node) error {
	key := fmt.Sprint("/v/probe", u.w.Rand().Uint64())
	value := u.value(key)
	_, origin := identity(u.w, writer)
	err := u.c.Do(writer, func(ctx context.Context, n *node) error {
		if err := n.PutValue(ctx, key, value); err != nil {
			return fmt.Errorf("put, connected to %d known DHT servers: %w", n.servers(), err)
		}
		return n.Provide(ctx, contentID(key), true)
	})
	find := func(ctx context.Context, n *node) error {
		got, err := n.GetValue(ctx, key)
		if err != nil || !slices.Equal(got, value) {
			return fmt.Errorf("got the value %q, want %q: %v", got, value, err)
		}
		if _, err := n.FindPeer(ctx, origin.ID); err != nil {
			return fmt.Errorf("find the writer: %w", err)
		}
		return checkProvider(ctx, n, contentID(key), origin.ID)
	}
	for _, reader := range readers {
		if err == nil && reader != writer {
			err = u.c.Do(reader, find)
		}
	}
	return err
}

// checkReprovided returns nil if the next node finds each node as a provider of the keys in its keystore.
func (u user) checkReprovided() error {
	nodes := u.c.Nodes()
	for i, owner := range nodes {
		var keys []multihash.Multihash
		err := u.c.Do(owner, func(ctx context.Context, n *node) (err error) {
			keys, err = n.keys.Get(ctx, "")
			return err
		})
		if err != nil {
			return err
		}
		_, origin := identity(u.w, owner)
		for _, key := range keys {
			err := u.c.Do(nodes[(i+1)%len(nodes)], func(ctx context.Context, n *node) error {
				return checkProvider(ctx, n, cid.NewCidV1(cid.Raw, key), origin.ID)
			})
			if err != nil {
				return fmt.Errorf("a key of %s: %w", owner.Name(), err)
			}
		}
	}
	return nil
}

func checkProvider(ctx context.Context, n *node, content cid.Cid, want peer.ID) error {
	found := false
	for info := range n.FindProvidersAsync(ctx, content, 0) {
		found = found || info.ID == want
	}
	if !found {
		return errors.New("the provider is not found")
	}
	return nil
}
