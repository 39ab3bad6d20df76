package raft

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/dstkit/dst/examples/internal/durable"
)

// A flaw is a mistake in the use of the library.
type flaw string

const (
	none            flaw = ""
	forgetsVote     flaw = "forgetsVote"     // term and vote are kept in memory
	neverSyncs      flaw = "neverSyncs"      // the log is not synced
	trustsSnapshots flaw = "trustsSnapshots" // raft.FileSnapshotStore gets no extra syncs
	readsVerify     flaw = "readsVerify"     // reads rely on VerifyLeader alone
)

const dir = "/var/lib/raft"

// A node is one replica of a key-value store, and its state machine.
type node struct {
	*raft.Raft
	flaw flaw

	mu     sync.Mutex
	values values
}

type values map[string]string

// openNode starts one of the servers with the state on its disk, or else as a new cluster.
func openNode(self raft.Server, servers []raft.Server, f flaw) (*node, error) {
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
	n, transport := &node{flaw: f, values: values{}}, newGuard(tcp)
	err := raft.BootstrapCluster(c, logs, stable, snapshots, transport, raft.Configuration{Servers: servers})
	if err == nil || errors.Is(err, raft.ErrCantBootstrap) {
		n.Raft, err = raft.NewRaft(c, (*machine)(n), logs, stable, snapshots, transport)
		transport.start(n.Raft)
	}
	return n, err
}

func (n *node) put(key, value string) error {
	return n.Apply([]byte(key+"="+value), time.Second).Error()
}

func (n *node) get(key string) (string, error) {
	confirm := func() raft.Future { return n.Barrier(time.Second) }
	if n.flaw == readsVerify {
		confirm = n.VerifyLeader
	}
	err := confirm().Error()
	return n.state()[key], err
}

func (n *node) state() values {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.values)
}

// A machine is a node as a [raft.FSM].
type machine node

func (m *machine) Apply(l *raft.Log) any {
	m.mu.Lock()
	defer m.mu.Unlock()
	key, value, _ := strings.Cut(string(l.Data), "=")
	m.values[key] = value
	return nil
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) { return (*node)(m).state(), nil }

func (m *machine) Restore(r io.ReadCloser) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.values)
	return errors.Join(json.NewDecoder(r).Decode(&m.values), r.Close())
}

func (values) Release() {}

func (v values) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(v); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
