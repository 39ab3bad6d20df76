//go:build dst

package dskit_test

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/dstkit/dst/cluster"
	"github.com/go-kit/log"
	"github.com/go-kit/log/level"
	"github.com/grafana/dskit/dns"
	"github.com/grafana/dskit/flagext"
	"github.com/grafana/dskit/kv/codec"
	"github.com/grafana/dskit/kv/memberlist"
	"github.com/grafana/dskit/ring"
	"github.com/grafana/dskit/services"
	"github.com/prometheus/client_golang/prometheus"
)

const (
	instancesKey  = "instances"
	partitionsKey = "partitions"
	tokenCount    = 4
)

// settings are the flags that differ from their defaults.
type settings struct {
	rejoin time.Duration // -memberlist.rejoin-interval
	notify time.Duration // -memberlist.notify-interval
}

// A node is like an ingester: it registers in both rings, and watches them.
type node struct {
	names   []string // of all nodes
	kv      *memberlist.KV
	running []services.Service // in the order of their start

	store     *memberlist.Client // for instancesKey
	instance  *ring.BasicLifecycler
	instances *ring.Ring

	owner      *ring.PartitionInstanceLifecycler
	partitions *ring.PartitionRingWatcher
}

func (s settings) open(host *cluster.Node) (*node, error) {
	logger := level.NewFilter(log.NewLogfmtLogger(os.Stderr), level.AllowInfo())
	n := &node{}
	var config memberlist.KVConfig
	flagext.DefaultValues(&config)
	config.AdvertiseAddr = host.Addr().String()
	config.Codecs = []codec.Codec{ring.GetCodec(), ring.GetPartitionRingCodec()}
	config.RejoinInterval = cmp.Or(s.rejoin, config.RejoinInterval)
	config.NotifyInterval = s.notify
	for _, peer := range host.Peers {
		n.names = append(n.names, peer.Name())
		config.JoinMembers = append(config.JoinMembers, "dns+"+peer.Name()+":7946")
	}
	resolver := dns.NewProvider(dns.GolangResolverType, 0, logger, nil)
	n.kv = memberlist.NewKV(config, logger, resolver, prometheus.NewRegistry())
	if err := n.start(n.kv); err != nil {
		return nil, err
	}
	if err := n.joinInstances(host, logger); err != nil {
		return nil, err
	}
	return n, n.joinPartitions(host, logger)
}

func (n *node) joinInstances(host *cluster.Node, logger log.Logger) error {
	var err error
	n.store, err = memberlist.NewClient(n.kv, ring.GetCodec())
	if err != nil {
		return err
	}
	config := ring.BasicLifecyclerConfig{
		ID:               host.Name(),
		Addr:             host.Name(),
		HeartbeatPeriod:  15 * time.Second,
		HeartbeatTimeout: time.Minute,
		NumTokens:        tokenCount,
	}
	register := ring.NewInstanceRegisterDelegate(ring.ACTIVE, tokenCount)
	delegate := ring.NewLeaveOnStoppingDelegate(register, logger)
	n.instance, err = ring.NewBasicLifecycler(config, "ingester", instancesKey, n.store, delegate, logger, nil)
	if err != nil {
		return err
	}
	n.instances, err = ring.NewWithStoreClientAndStrategy(
		ring.Config{HeartbeatTimeout: time.Minute, ReplicationFactor: 3},
		"ingester", instancesKey, n.store, ring.NewDefaultReplicationStrategy(), nil, logger)
	if err != nil {
		return err
	}
	return n.start(n.instances, n.instance)
}

func (n *node) joinPartitions(host *cluster.Node, logger log.Logger) error {
	store, err := memberlist.NewClient(n.kv, ring.GetPartitionRingCodec())
	if err != nil {
		return err
	}
	config := ring.PartitionInstanceLifecyclerConfig{
		PartitionID:                 int32(host.Index / 3), // an owner in each of three zones
		InstanceID:                  host.Name(),
		WaitOwnersCountOnPending:    1,
		WaitOwnersDurationOnPending: 10 * time.Second,
	}
	n.owner = ring.NewPartitionInstanceLifecycler(config, "ingester", partitionsKey, store, logger, nil)
	n.partitions = ring.NewPartitionRingWatcher("ingester", partitionsKey, store, logger, nil)
	return n.start(n.partitions, n.owner)
}

func (n *node) start(list ...services.Service) error {
	for _, s := range list {
		if err := services.StartAndAwaitRunning(context.Background(), s); err != nil {
			return err
		}
		n.running = append(n.running, s)
	}
	return nil
}

func (n *node) Close() error {
	var errs []error
	for _, s := range slices.Backward(n.running) {
		errs = append(errs, services.StopAndAwaitTerminated(context.Background(), s))
	}
	return errors.Join(errs...)
}
