//go:build dst

package seaweedraft

import (
	"context"
	"encoding/json"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/seaweedfs/raft"
	"github.com/seaweedfs/raft/protobuf"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

const (
	dir       = "/var/lib/raft"
	heartbeat = 150 * time.Millisecond // SeaweedFS has 300 ms
	election  = time.Second            // SeaweedFS has 10 s
)

// A node is one replica of the store. Like a SeaweedFS master, it exits without calling Stop.
type node struct {
	server raft.Server
	model  *oracle.Machine

	mu    sync.Mutex
	state state
}

type state struct {
	Index  uint64 // counts the commands
	Values map[string]string
}

func addressOf(n *cluster.Node) string { return n.Addr().String() + ":19333" }

// open makes the calls of a SeaweedFS master, in the same order.
func open(host *cluster.Node, model *oracle.Machine) (*node, error) {
	raft.RegisterCommand(&command{})
	if err := os.MkdirAll(dir+"/snapshot", 0o755); err != nil {
		return nil, err
	}
	n := &node{model: model, state: state{Values: map[string]string{}}}
	transport := raft.NewGrpcTransporter(grpc.WithTransportCredentials(insecure.NewCredentials()))
	server, err := raft.NewServer(host.Name(), dir, transport, n, n, addressOf(host))
	if err != nil {
		return nil, err
	}
	n.server = server
	server.SetHeartbeatInterval(heartbeat + rand.N(heartbeat/4))
	server.SetElectionTimeout(election)
	server.AddEventListener(raft.StateChangeEventType, func(e raft.Event) { log.Println("state:", e.Value()) })
	if err := server.LoadSnapshot(); err != nil {
		return nil, err
	}
	if err := server.Start(); err != nil {
		return nil, err
	}
	for _, peer := range host.Peers {
		if err := server.AddPeer(peer.Name(), addressOf(peer)); err != nil {
			return nil, err
		}
	}
	listener, err := net.Listen("tcp", addressOf(host))
	if err != nil {
		return nil, err
	}
	rpc := grpc.NewServer()
	protobuf.RegisterRaftServer(rpc, raft.NewGrpcServer(server))
	go func() { log.Fatal(rpc.Serve(listener)) }()
	if host.Index == 0 {
		go n.bootstrap(host)
	}
	return n, nil
}

// bootstrap creates the cluster, unless it exists.
func (n *node) bootstrap(host *cluster.Node) {
	time.Sleep(1500 * time.Millisecond)
	if n.server.IsLogEmpty() && n.server.Leader() == "" {
		_, err := n.server.Do(&raft.DefaultJoinCommand{Name: host.Name(), ConnectionString: addressOf(host)})
		log.Println("bootstrap:", err)
	}
}

func (n *node) Save() ([]byte, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return json.Marshal(n.state)
}

func (n *node) Recovery(data []byte) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.model.Restore()
	clear(n.state.Values)
	return json.Unmarshal(data, &n.state)
}

// A command of the form key=value sets a key. Any other text reads that key.
type command struct{ Text string }

func (*command) CommandName() string { return "command" }

func (c *command) Apply(ctx raft.Context) (any, error) {
	n := ctx.Server().Context().(*node)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.state.Index++
	n.model.Apply(n.state.Index, c.Text)
	key, value, ok := strings.Cut(c.Text, "=")
	if ok {
		n.state.Values[key] = value
	}
	return n.state.Values[key], nil
}

// get goes through the log, since the library has no other linearizable read.
func get(_ context.Context, n *node, text string) (string, error) {
	if n.server.State() != raft.Leader {
		return "", oracle.NotDone(raft.NotLeaderError)
	}
	value, err := n.server.Do(&command{text})
	if err != nil {
		return "", err
	}
	return value.(string), nil
}

func submit(ctx context.Context, n *node, text string) error {
	_, err := get(ctx, n, text)
	return err
}

func put(ctx context.Context, n *node, key, value string) error { return submit(ctx, n, key+"="+value) }

func snapshot(_ context.Context, n *node) error { return n.server.TakeSnapshot() }
