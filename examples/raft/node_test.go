package raft

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/durable"
	"github.com/dstkit/dst/oracle"
)

// A flaw is a mistake in the use of the library.
type flaw string

const (
	none            flaw = ""
	forgetsVote     flaw = "forgetsVote"     // term and vote are kept in memory
	neverSyncs      flaw = "neverSyncs"      // the log is not synced
	trustsSnapshots flaw = "trustsSnapshots" // raft.FileSnapshotStore gets no extra syncs
	readsVerify     flaw = "readsVerify"     // reads rely on VerifyLeader alone
	fastHeartbeats  flaw = "fastHeartbeats"  // the transport handles heartbeats, as it does by default
)

const dir = "/var/lib/raft"

// A node is one replica of a key-value store.
type node struct {
	*raft.Raft
	machine *machine
	flaw    flaw
}

func serverOf(n *cluster.Node) raft.Server {
	return raft.Server{ID: raft.ServerID(n.Name()), Address: raft.ServerAddress(n.Addr().String() + ":8300")}
}

// openNode starts a server with the state on its disk, or else as one of a new cluster.
func openNode(host *cluster.Node, model *oracle.Machine, f flaw) (*node, error) {
	self := serverOf(host)
	var servers []raft.Server
	for _, peer := range host.Peers {
		servers = append(servers, serverOf(peer))
	}
	c := raft.DefaultConfig()
	c.LocalID, c.Logger, c.ShutdownOnRemove = self.ID, hclog.NewNullLogger(), false
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = 300*time.Millisecond, 300*time.Millisecond, 300*time.Millisecond
	c.SnapshotInterval, c.SnapshotThreshold, c.TrailingLogs = 3*time.Second, 16, 8
	if err := errors.Join(os.MkdirAll(dir, 0o755), durable.Sync("/var/lib", dir+"/raft.db")); err != nil {
		return nil, err
	}
	logs, logErr := raftboltdb.New(raftboltdb.Options{Path: dir + "/raft.db", NoSync: f == neverSyncs})
	snapshots, snapshotErr := openSnapshots(dir, f)
	tcp, tcpErr := raft.NewTCPTransport(string(self.Address), nil, 3, 2*time.Second, io.Discard)
	if err := errors.Join(logErr, snapshotErr, tcpErr, durable.Sync(dir)); err != nil {
		return nil, err
	}
	var stable raft.StableStore = logs
	if f == forgetsVote {
		stable = raft.NewInmemStore()
	}
	n, transport := &node{flaw: f, machine: &machine{model: model, values: values{}}}, newGuard(tcp, f)
	err := raft.BootstrapCluster(c, logs, stable, snapshots, transport, raft.Configuration{Servers: servers})
	if err == nil || errors.Is(err, raft.ErrCantBootstrap) {
		n.Raft, err = raft.NewRaft(c, n.machine, reportingLog{logs, model}, stable, snapshots, transport)
	}
	if err != nil {
		return nil, err
	}
	transport.start(n.Raft)
	return n, nil
}

// result waits for a call. A follower refuses it without any effect.
func result(f raft.Future) error {
	err := f.Error()
	if errors.Is(err, raft.ErrNotLeader) {
		return oracle.NotDone(err)
	}
	return err
}

func submit(_ context.Context, n *node, command string) error {
	return result(n.Apply([]byte(command), time.Second))
}

func put(ctx context.Context, n *node, key, value string) error { return submit(ctx, n, key+"="+value) }

func get(_ context.Context, n *node, key string) (string, error) {
	confirm := func() raft.Future { return n.Barrier(time.Second) }
	if n.flaw == readsVerify {
		confirm = n.VerifyLeader
	}
	err := result(confirm())
	return n.machine.value(key), err
}

func transfer(_ context.Context, n *node) error { return result(n.LeadershipTransfer()) }
