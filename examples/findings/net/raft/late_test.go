//go:build dst

package raft

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

// startServer starts a member of a new cluster.
func startServer(n *cluster.Node, fsm raft.FSM) (*raft.Raft, error) {
	var servers []raft.Server
	for _, peer := range n.Peers {
		address := raft.ServerAddress(peer.Addr().String() + ":8300")
		servers = append(servers, raft.Server{ID: raft.ServerID(peer.Name()), Address: address})
	}
	config := raft.DefaultConfig()
	config.LocalID = servers[n.Index].ID
	config.TrailingLogs = 5
	logs := raft.NewInmemStore()
	snapshots, snapshotErr := raft.NewFileSnapshotStore("/var/lib/raft", 2, os.Stderr)
	transport, transportErr := raft.NewTCPTransport(string(servers[n.Index].Address), nil, 3, 10*time.Second, io.Discard)
	if err := errors.Join(snapshotErr, transportErr); err != nil {
		return nil, err
	}
	if err := raft.BootstrapCluster(config, logs, logs, snapshots, transport, raft.Configuration{Servers: servers}); err != nil {
		return nil, err
	}
	return raft.NewRaft(config, fsm, logs, logs, snapshots, transport)
}

// write commits more commands than the log keeps after a snapshot.
func write(_ context.Context, r *raft.Raft) error {
	for range 20 {
		if err := r.Apply([]byte("command"), 0).Error(); err != nil {
			return err
		}
	}
	return nil
}

// awaitCommit waits until one of the nodes leads and has committed commands, and returns that node.
func awaitCommit(w *dst.World, c *cluster.Cluster[*raft.Raft], nodes []*cluster.Node) (leader *cluster.Node) {
	w.Eventually("a leader commits", time.Minute, func() (err error) {
		for _, leader = range nodes {
			if err = c.Do(leader, write); err == nil {
				break
			}
		}
		return err
	})
	return leader
}

func snapshot(_ context.Context, r *raft.Raft) error { return r.Snapshot().Error() }

// describe names the one request that the scenario aims at. The first byte is a request's type.
func describe(payload []byte) string {
	const installSnapshot = 2
	if bytes.HasPrefix(payload, []byte{installSnapshot}) {
		return "InstallSnapshot"
	}
	return "other"
}

// TCP delivers a snapshot that the leader has given up on, after the follower has installed a newer one.
func TestLateSnapshot(t *testing.T) {
	finding.Shows(t, 20, func(w *dst.World) error {
		w.Net().Describe(8300, describe)
		open := func(n *cluster.Node) (*raft.Raft, error) { return startServer(n, &raft.MockFSM{}) }
		c := cluster.New(w, cluster.Spec[*raft.Raft]{Open: open, Sizes: []int{3}})
		leader := awaitCommit(w, c, c.Nodes())
		onLeader := func(calls ...func(context.Context, *raft.Raft) error) {
			for _, call := range calls {
				if err := c.Do(leader, call); err != nil {
					w.Fatalf("%v", err)
				}
			}
		}
		follower := c.Nodes()[(leader.Index+1)%3]

		follower.Pause()
		partition := w.At(leader.BeforeRequest("InstallSnapshot").To(follower.Name())).Partition(follower.Name())
		onLeader(write, snapshot)
		partition.Wait()
		follower.Resume()

		onLeader(write, snapshot, write)
		time.Sleep(15 * time.Second) // beyond the transport's timeout
		w.Net().Heal()
		time.Sleep(time.Minute) // for the next retransmission
		onLeader(write)
		time.Sleep(time.Second)
		for _, line := range follower.Output() {
			if strings.HasPrefix(line.Text, "panic: ") {
				return fmt.Errorf("follower %s: %s", follower.Name(), line.Text)
			}
		}
		return nil
	}, dst.AllowPanics())
}
