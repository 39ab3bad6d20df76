//go:build dst

// Package gubernator tests the rate limits and the peer discovery of github.com/gubernator-io/gubernator.
package gubernator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	guber "github.com/gubernator-io/gubernator/v2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const (
	service = "limits.sim.internal"
	day     = 24 * 60 * 60 * 1000 // in milliseconds
	plenty  = 1 << 40             // a limit that no counter reaches
)

// Faults may lose hits. After them, the nodes agree on the members, and enforce each limit together.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		config := drawConfig(w)
		members := &registry{w: w}
		c := cluster.New(w, cluster.Spec[*node]{
			Prepare: func(n *cluster.Node) { members.publish(n.Peers) },
			Open:    func(n *cluster.Node) (*node, error) { return open(n, config, members) },
			Sizes:   []int{2, 3, 3, 4},
			// After a failed lookup, DNS discovery waits for five minutes.
			Load: dst.Workload{Until: 15 * time.Second, Interval: 400 * time.Millisecond, Patience: 8 * time.Minute, Checks: dst.AllChecks},
			// A restarted node has no data to recover.
			Chaos: dst.Chaos{Ready: func() error { return nil }},
		})
		c.Run(
			cluster.Workload[*node]{Start: limits},
			cluster.Op("health", 10, pollHealth),
			cluster.Op("live", 3, fetch("/v1/LiveCheck")),
			cluster.Op("metrics", 1, fetch("/metrics")),
			cluster.Membership(members.join, members.leave),
			cluster.AfterFaults(cluster.Of(cluster.CounterCalls[*node]{Add: add, Read: read})),
		)
	})
}

// pick returns one of the values, as the seed chooses.
func pick[T any](w *dst.World, values ...T) T { return values[w.Rand().IntN(len(values))] }

// drawConfig returns the settings that all nodes share. Zero stands for a default.
func drawConfig(w *dst.World) guber.DaemonConfig {
	config := guber.DaemonConfig{
		PeerDiscoveryType:           pick(w, "none", "dns", "member-list"),
		Workers:                     pick(w, 0, 1, 2),
		CacheSize:                   pick(w, 0, 200),
		GRPCMaxConnectionAgeSeconds: pick(w, 0, 0, 10),
		Behaviors: guber.BehaviorConfig{
			BatchLimit:                    pick(w, 0, 1, 3),
			BatchWait:                     pick(w, 0, 50*time.Millisecond),
			DisableBatching:               pick(w, false, false, false, true),
			GlobalBatchLimit:              pick(w, 0, 1, 3),
			GlobalSyncWait:                pick(w, 0, time.Millisecond),
			GlobalPeerRequestsConcurrency: pick(w, 0, 1),
		},
	}
	w.Logf("discovery %s, %+v", config.PeerDiscoveryType, config.Behaviors)
	return config
}

// A registry is the operator's list of members, which it also publishes in DNS.
type registry struct {
	w     *dst.World
	nodes atomic.Pointer[[]*cluster.Node]
}

func (r *registry) list() []*cluster.Node { return slices.Clone(*r.nodes.Load()) }

func (r *registry) publish(nodes []*cluster.Node) {
	r.nodes.Store(&nodes)
	var records []string
	for _, n := range nodes {
		records = append(records, fmt.Sprintf("%s 5 A %s", service, n.Addr()))
	}
	r.w.Net().DNS().Replace(records...)
}

// join has nothing to do, since a node is published before its first boot.
func (r *registry) join(context.Context, *node, *cluster.Node) error { return nil }

func (r *registry) leave(_ context.Context, _ *node, leaver *cluster.Node) error {
	r.publish(slices.DeleteFunc(r.list(), func(n *cluster.Node) bool { return n == leaver }))
	return nil
}

// A node is a daemon, with a client on the same host.
type node struct {
	daemon   *guber.Daemon
	conn     *grpc.ClientConn
	unfollow chan struct{} // nil if the daemon discovers its peers by itself
}

func address(n *cluster.Node, port int) string { return fmt.Sprintf("%s:%d", n.Addr(), port) }

func info(n *cluster.Node) guber.PeerInfo {
	return guber.PeerInfo{GRPCAddress: address(n, 1051), HTTPAddress: address(n, 1050)}
}

func open(host *cluster.Node, config guber.DaemonConfig, members *registry) (*node, error) {
	self := info(host)
	config.InstanceID = host.Name()
	config.GRPCListenAddress = self.GRPCAddress
	config.AdvertiseAddress = self.GRPCAddress
	config.HTTPListenAddress = self.HTTPAddress
	config.Picker = guber.NewReplicatedConsistentHash(nil, 16)
	config.DNSPoolConf = guber.DNSPoolConfig{FQDN: service, ResolvConf: "/etc/resolv.conf", OwnAddress: self.GRPCAddress}
	config.MemberListPoolConf = guber.MemberListPoolConfig{Advertise: self, MemberListAddress: address(host, 7946)}
	for _, peer := range members.list() {
		if peer != host {
			config.MemberListPoolConf.KnownNodes = append(config.MemberListPoolConf.KnownNodes, address(peer, 7946))
		}
	}
	daemon, err := guber.SpawnDaemon(context.Background(), config)
	if err != nil {
		return nil, err
	}
	n := &node{daemon: daemon}
	if config.PeerDiscoveryType == "none" {
		n.unfollow = make(chan struct{})
		go n.follow(members)
	}
	n.conn, err = grpc.Dial(self.GRPCAddress, grpc.WithTransportCredentials(insecure.NewCredentials()))
	return n, err
}

// follow tells the daemon which members are running, as an orchestrator would.
func (n *node) follow(members *registry) {
	var last []guber.PeerInfo
	for {
		var peers []guber.PeerInfo
		for _, member := range members.list() {
			if member.Running() {
				peers = append(peers, info(member))
			}
		}
		if !slices.Equal(peers, last) {
			n.daemon.SetPeers(peers)
			last = peers
		}
		select {
		case <-n.unfollow:
			return
		case <-time.After(400 * time.Millisecond):
		}
	}
}

// Close stops the daemon, perhaps during calls.
func (n *node) Close() error {
	if n.unfollow != nil {
		n.unfollow <- struct{}{}
	}
	n.daemon.Close()
	return n.conn.Close()
}

// ask makes one call, which fails if any of its requests does.
func (n *node) ask(ctx context.Context, requests ...*guber.RateLimitReq) ([]*guber.RateLimitResp, error) {
	reply, err := guber.NewV1Client(n.conn).GetRateLimits(ctx, &guber.GetRateLimitsReq{Requests: requests})
	for _, response := range reply.GetResponses() {
		if response.Error != "" {
			return nil, errors.New(response.Error)
		}
	}
	return reply.GetResponses(), err
}

// limits is the main workload.
func limits(w *dst.World, c *cluster.Cluster[*node]) cluster.Plan {
	batch := func(ctx context.Context, call dst.Call) error {
		return c.Call(ctx, call.Client, func(ctx context.Context, n *node) error { return askBatch(ctx, w, n) })
	}
	settle := func(nodes []*cluster.Node) func() error {
		return func() error {
			if c.Healed() {
				if err := checkMembers(c, nodes); err != nil {
					return err
				}
			}
			for _, behavior := range []guber.Behavior{guber.Behavior_BATCHING, guber.Behavior_NO_BATCHING, guber.Behavior_GLOBAL} {
				if err := checkShared(w, c, nodes, behavior); err != nil {
					return err
				}
			}
			return nil
		}
	}
	end := func() {
		if pick(w, true, false, false, false) {
			member := pick(w, c.Nodes()...)
			w.Eventually("an idle node is healthy", 20*time.Minute, func() error { return c.Do(member, fetch("/v1/HealthCheck")) })
		}
	}
	return cluster.Plan{Ops: []dst.Op{{Name: "batch", Weight: 100, Do: batch}}, Settle: settle, End: end, Goal: "the nodes share their limits"}
}

// askBatch sends random requests. Each key has a limit of its own, which identifies its responses.
func askBatch(ctx context.Context, w *dst.World, n *node) error {
	var requests []*guber.RateLimitReq
	for range pick(w, 1, 2, 5) {
		key := w.Rand().Int64N(12)
		request := &guber.RateLimitReq{
			Name:      "batch",
			UniqueKey: fmt.Sprint(key, " of the accounts"),
			Hits:      pick[int64](w, 0, 1, 1, 3, 20),
			Limit:     5 + key,
			Duration:  pick[int64](w, 2000, 2000, 2000, 500),
			Algorithm: guber.Algorithm(pick(w, key, key, key, key, key+1) % 2),
			Behavior:  guber.Behavior(key % 3), // batching, no batching or global
		}
		request.Behavior |= pick(w, 0, 0, 0, guber.Behavior_RESET_REMAINING, guber.Behavior_DRAIN_OVER_LIMIT)
		if key >= 9 {
			request.Behavior |= guber.Behavior_DURATION_IS_GREGORIAN
			request.Duration = guber.GregorianMinutes
		}
		requests = append(requests, request)
	}
	if w.Rand().IntN(10) == 0 { // an impatient client gives up, and tries again
		short, cancel := context.WithTimeout(ctx, pick(w, 300*time.Microsecond, time.Millisecond, 20*time.Millisecond))
		_, _ = n.ask(short, requests...)
		cancel()
	}
	responses, err := n.ask(ctx, requests...)
	if err != nil {
		return err
	}
	if len(responses) != len(requests) {
		w.Fatalf("%d requests got %d responses", len(requests), len(responses))
	}
	for i, got := range responses {
		if got.Limit != requests[i].Limit || got.Remaining < 0 || got.Remaining > got.Limit {
			w.Fatalf("request %q got the impossible response %q", requests[i], got)
		}
	}
	return nil
}

// checkMembers returns nil if the peers of each node are the members.
func checkMembers(c *cluster.Cluster[*node], nodes []*cluster.Node) error {
	want := len(c.Nodes())
	for _, member := range nodes {
		err := c.Do(member, func(_ context.Context, n *node) error {
			if got := len(n.daemon.Peers()); got != want {
				return fmt.Errorf("%s discovery has %d peers, want %d", n.daemon.Config().PeerDiscoveryType, got, want)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checkShared uses up a new limit with a hit at each node, after which each has to refuse a further one.
func checkShared(w *dst.World, c *cluster.Cluster[*node], nodes []*cluster.Node, behavior guber.Behavior) error {
	request := &guber.RateLimitReq{
		Name:      "shared",
		UniqueKey: fmt.Sprint(w.Rand().Uint64()),
		Hits:      1,
		Limit:     int64(len(nodes)),
		Duration:  day,
		Algorithm: guber.Algorithm(w.Seed() % 2),
		Behavior:  behavior,
	}
	for _, want := range []guber.Status{guber.Status_UNDER_LIMIT, guber.Status_OVER_LIMIT} {
		if behavior == guber.Behavior_GLOBAL && want == guber.Status_OVER_LIMIT {
			time.Sleep(time.Second) // global hits spread in the background
		}
		for _, member := range nodes {
			err := c.Do(member, func(ctx context.Context, n *node) error {
				responses, err := n.ask(ctx, request)
				if err == nil && responses[0].Status != want {
					return fmt.Errorf("a %v limit is %v, want %v", behavior, responses[0].Status, want)
				}
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// counter returns a request that uses a token bucket as a counter.
func counter(key string, hits int) *guber.RateLimitReq {
	return &guber.RateLimitReq{Name: key, UniqueKey: "counter", Hits: int64(hits), Limit: plenty, Duration: day}
}

func add(ctx context.Context, n *node, key string, delta int) error {
	_, err := n.ask(ctx, counter(key, delta))
	return err
}

func read(ctx context.Context, n *node, key string) (int, error) {
	responses, err := n.ask(ctx, counter(key, 0))
	if err != nil {
		return 0, err
	}
	return int(plenty - responses[0].Remaining), nil
}

// pollHealth accepts any verdict, since a node stays unhealthy for minutes after one canceled call to a peer.
func pollHealth(ctx context.Context, n *node) error {
	_, _ = guber.NewV1Client(n.conn).HealthCheck(ctx, &guber.HealthCheckReq{})
	return ctx.Err()
}

// fetch returns a call of one of the node's HTTP endpoints.
func fetch(path string) func(context.Context, *node) error {
	return func(ctx context.Context, n *node) error {
		request, err := http.NewRequestWithContext(ctx, "GET", "http://"+n.daemon.Config().HTTPListenAddress+path, nil)
		if err != nil {
			return err
		}
		request.Header.Set("Accept-Encoding", "identity")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s: %.200q", response.Status, body)
		}
		return err
	}
}
