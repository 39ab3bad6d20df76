package raft

import (
	"bytes"
	"io"

	"github.com/hashicorp/raft"
)

// A guard is a transport that does not let a node go back: a snapshot no newer than
// what it has applied is answered as if it were installed, since all that is in it is
// there. Raft itself would install it.
type guard struct {
	*raft.NetworkTransport
	rpcs chan raft.RPC
	flaw flaw
}

func newGuard(t *raft.NetworkTransport, f flaw) *guard { return &guard{t, make(chan raft.RPC), f} }

// SetHeartbeatHandler leaves heartbeats to the main loop. The handler would change the term while that
// loop still acts as the leader: https://github.com/hashicorp/raft/issues/695.
func (g *guard) SetHeartbeatHandler(handle func(raft.RPC)) {
	if g.flaw == fastHeartbeats {
		g.NetworkTransport.SetHeartbeatHandler(handle)
	}
}

// start lets a node receive. It is none if the node could not be made.
func (g *guard) start(node *raft.Raft) {
	if node == nil {
		return
	}
	go func() {
		for received := make(chan raft.RPC); ; {
			select {
			case rpc := <-received:
				g.install(rpc, rpc.Command.(*raft.InstallSnapshotRequest), node)
			case rpc := <-g.NetworkTransport.Consumer():
				if _, ok := rpc.Command.(*raft.InstallSnapshotRequest); ok {
					go receive(rpc, received)
					continue
				}
				g.rpcs <- rpc
			}
		}
	}()
}

// receive reads a whole snapshot. Raft would do that in its main loop, and without a deadline.
func receive(rpc raft.RPC, received chan<- raft.RPC) {
	data, _ := io.ReadAll(rpc.Reader) // Raft notices if it is short
	rpc.Reader = bytes.NewReader(data)
	received <- rpc
}

// Consumer returns what comes, for a node.
func (g *guard) Consumer() <-chan raft.RPC { return g.rpcs }

// install passes a snapshot on and waits until it is installed, since only then it
// is known whether the next is newer.
func (g *guard) install(rpc raft.RPC, q *raft.InstallSnapshotRequest, node *raft.Raft) {
	if q.LastLogIndex <= node.AppliedIndex() {
		io.Copy(io.Discard, rpc.Reader)
		rpc.Respond(&raft.InstallSnapshotResponse{Term: node.CurrentTerm(), Success: true}, nil)
		return
	}
	to, from := rpc.RespChan, make(chan raft.RPCResponse, 1)
	rpc.RespChan = from
	g.rpcs <- rpc
	to <- <-from
}
