//go:build dst

package dragonboat

import (
	"context"
	"errors"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/plugin/tan"
	"github.com/lni/dragonboat/v4/raftio"
	"github.com/lni/dragonboat/v4/statemachine"

	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

const shard = 1

var errNoHost = errors.New("NewNodeHost returned nil, nil")

// The settings are the same on all nodes of a run.
type settings struct {
	tan             bool // the log is in Tan instead of Pebble
	onDisk          bool // the state machine is an IOnDiskStateMachine
	preVote         bool
	snapshotEntries uint64
	keptEntries     uint64 // of the log before a snapshot
}

// A node is one replica of the store.
type node struct {
	host  *dragonboat.NodeHost
	id    uint64
	model *oracle.Machine
}

func idOf(n *cluster.Node) uint64      { return uint64(n.Index + 1) }
func addressOf(n *cluster.Node) string { return n.Addr().String() + ":7000" }

// hostConfig has few workers and small buffers, since the defaults are for thousands of shards.
func (s settings) hostConfig(n *cluster.Node) config.NodeHostConfig {
	e := config.ExpertConfig{
		Engine: config.EngineConfig{ExecShards: 1, CommitShards: 1, ApplyShards: 1, SnapshotShards: 2, CloseShards: 1},
		LogDB:  config.GetTinyMemLogDBConfig(),
	}
	e.LogDB.Shards = 1
	e.LogDB.KVWriteBufferSize = 256 << 10
	if s.tan {
		e.LogDBFactory = tan.Factory
	}
	return config.NodeHostConfig{NodeHostDir: "/var/lib/dragonboat", RTTMillisecond: 50, RaftAddress: addressOf(n), Expert: e}
}

func open(n *cluster.Node, model *oracle.Machine, s settings) (*node, error) {
	self := &node{id: idOf(n), model: model}
	hostConfig := s.hostConfig(n)
	hostConfig.RaftEventListener = self
	host, err := dragonboat.NewNodeHost(hostConfig)
	if err != nil {
		return nil, err
	}
	if host == nil {
		return nil, errNoHost
	}
	self.host = host

	members := map[uint64]string{}
	if !n.Joining {
		for _, peer := range n.Peers {
			members[idOf(peer)] = addressOf(peer)
		}
	}
	c := config.Config{
		ShardID:            shard,
		ReplicaID:          self.id,
		ElectionRTT:        10,
		HeartbeatRTT:       1,
		CheckQuorum:        true,
		PreVote:            s.preVote,
		SnapshotEntries:    s.snapshotEntries,
		CompactionOverhead: s.keptEntries,
	}
	m := &diskMachine{model: model, state: state{Values: map[string]string{}}}
	if s.onDisk {
		create := func(_, _ uint64) statemachine.IOnDiskStateMachine { return m }
		return self, host.StartOnDiskReplica(members, n.Joining, create, c)
	}
	create := func(_, _ uint64) statemachine.IStateMachine { return memoryMachine{m} }
	return self, host.StartReplica(members, n.Joining, create, c)
}

func (n *node) LeaderUpdated(info raftio.LeaderInfo) {
	if info.LeaderID == n.id {
		n.model.Lead(info.Term)
	}
}

func (n *node) Close() error {
	n.host.Close()
	return nil
}

func submit(ctx context.Context, n *node, command string) error {
	_, err := n.host.SyncPropose(ctx, n.host.GetNoOPSession(shard), []byte(command))
	return err
}

func put(ctx context.Context, n *node, key, value string) error { return submit(ctx, n, key+"="+value) }

func get(ctx context.Context, n *node, key string) (string, error) {
	value, err := n.host.SyncRead(ctx, shard, key)
	if err != nil {
		return "", err
	}
	return value.(string), nil
}

func snapshot(ctx context.Context, n *node) error {
	_, err := n.host.SyncRequestSnapshot(ctx, shard, dragonboat.DefaultSnapshotOption)
	if errors.Is(err, dragonboat.ErrRejected) { // nothing was applied since the last one
		return nil
	}
	return err
}

func transfer(_ context.Context, n *node) error { return n.host.RequestLeaderTransfer(shard, n.id) }

func join(ctx context.Context, via *node, n *cluster.Node) error {
	members, err := via.host.SyncGetShardMembership(ctx, shard)
	if err != nil || members.Nodes[idOf(n)] != "" {
		return err
	}
	return via.host.SyncRequestAddReplica(ctx, shard, idOf(n), addressOf(n), members.ConfigChangeID)
}

func leave(ctx context.Context, via *node, n *cluster.Node) error {
	members, err := via.host.SyncGetShardMembership(ctx, shard)
	if err != nil || members.Nodes[idOf(n)] == "" {
		return err
	}
	return via.host.SyncRequestDeleteReplica(ctx, shard, idOf(n), members.ConfigChangeID)
}
