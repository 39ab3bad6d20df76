//go:build dst

package networkdb_test

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst/cluster"
	"github.com/moby/moby/v2/daemon/libnetwork/networkdb"
)

const (
	table   = "endpoints"
	ingress = "ingress" // a network that nodes never leave, with the announced values
	overlay = "overlay" // a network that nodes leave and rejoin
)

type settings struct {
	port     int // 0, as in Docker, also means 7946
	managers int // how many nodes' addresses are passed to Join
}

// A node uses NetworkDB as Docker does: it has a new ID at each boot, changes only its own entries,
// and learns the others from a watch. An entry in the overlay has its owner's prefix as its value.
type node struct {
	db      *networkdb.NetworkDB
	prefix  string   // of this process's keys: "host-ID-"
	watched sync.Map // the overlay's entries, according to the watch

	mu      sync.Mutex // orders the writes
	keys    []string   // this node's entries in the overlay
	created int
}

func (s settings) open(host *cluster.Node) (*node, error) {
	config := networkdb.DefaultConfig()
	config.BindPort = s.port
	config.AdvertiseAddr = host.Addr().String()
	config.Keys = [][]byte{[]byte("0123456789abcdef")}
	db, err := networkdb.New(config)
	if err != nil {
		return nil, err
	}
	n := &node{db: db, prefix: host.Name() + "-" + config.NodeID + "-"}
	go n.watch()

	var managers []string
	for _, peer := range host.Peers[:s.managers] {
		managers = append(managers, peer.Addr().String())
	}
	if err := db.Join(managers); err != nil {
		log.Print(err) // NetworkDB retries
	}
	if err := db.JoinNetwork(ingress); err != nil {
		return nil, err
	}
	if err := db.JoinNetwork(overlay); err != nil {
		return nil, err
	}
	return n, db.CreateEntry(table, ingress, n.prefix, []byte("booted"))
}

func (n *node) Close() error {
	n.db.Close()
	return nil
}

func (n *node) watch() {
	events, cancel := n.db.Watch(table, overlay)
	defer cancel()
	for e := range events.C {
		event := e.(networkdb.WatchEvent)
		if event.IsDelete() {
			n.watched.Delete(event.Key)
		} else {
			n.watched.Store(event.Key, string(event.Value))
		}
	}
}

func announce(_ context.Context, n *node, _, value string) error {
	return n.db.UpdateEntry(table, ingress, n.prefix, []byte(value))
}

func create(_ context.Context, n *node) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.created++
	key := fmt.Sprint(n.prefix, n.created)
	n.keys = append(n.keys, key)
	return n.db.CreateEntry(table, overlay, key, []byte(n.prefix))
}

func remove(_ context.Context, n *node) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.keys) == 0 {
		return nil
	}
	key := n.keys[0]
	n.keys = n.keys[1:]
	return n.db.DeleteEntry(table, overlay, key)
}

// claim creates a key that any node may create, if this node does not see it. Docker has no such
// keys, but CreateEntry allows them.
func claim(_ context.Context, n *node) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	key := fmt.Sprint("shared", rand.N(4))
	if _, err := n.db.GetEntry(table, overlay, key); err == nil {
		return nil
	}
	return n.db.CreateEntry(table, overlay, key, []byte(n.prefix))
}

// rejoin does what Docker does when a node's last container on a network is replaced.
func rejoin(_ context.Context, n *node) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, key := range n.keys {
		if err := n.db.DeleteEntry(table, overlay, key); err != nil {
			return err
		}
	}
	n.keys = nil
	if err := n.db.LeaveNetwork(overlay); err != nil {
		return err
	}
	time.Sleep(rand.N(time.Second))
	return n.db.JoinNetwork(overlay)
}

// view returns the announced values, and everything else on which the nodes have to agree.
func view(_ context.Context, n *node) (map[string]string, error) {
	lists := map[string][]string{}
	for key, entry := range n.db.GetTableByNetwork(table, ingress) {
		host, _, _ := strings.Cut(key, "-")
		lists[host] = append(lists[host], string(entry.Value))
	}
	for _, network := range []string{ingress, overlay} {
		for _, peer := range n.db.Peers(network) {
			lists["peers of "+network] = append(lists["peers of "+network], peer.Name)
		}
	}
	values := map[string]string{}
	for name, list := range lists {
		slices.Sort(list)
		values[name] = strings.Join(list, ",")
	}
	for key, entry := range n.db.GetTableByNetwork(table, overlay) {
		values["entry "+key] = string(entry.Value)
		if string(entry.Value) == n.prefix { // a watch omits the node's own entries
			values["watched "+key] = string(entry.Value)
		}
	}
	for key, value := range n.watched.Range {
		values["watched "+key.(string)] = value.(string)
	}
	return values, nil
}
