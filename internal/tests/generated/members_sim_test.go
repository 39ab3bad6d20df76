//go:build dst

package generated_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

// A Member is an embedded library that keeps a list of its peers.
type Member struct {
	bug   bug
	name  string
	stop  chan struct{}
	mu    sync.Mutex
	peers map[string]*peer
	count int // of the peers
}

type peer struct{ greetings int }

func openMember(b bug, name string) *Member {
	m := &Member{bug: b, name: name, stop: make(chan struct{}), peers: map[string]*peer{}}
	go serve(map[string]handler{"Ping": pong}, m.stop) //nolint:errcheck // its port is free
	return m
}

// Join adds a peer that responds.
func (m *Member) Join(ctx context.Context, name string) error {
	m.mu.Lock()
	if m.peers[name] == nil {
		m.peers[name] = new(peer)
		m.count++
	}
	m.mu.Unlock()

	err := send(ctx, name, "Ping", nothing{})
	m.mu.Lock()
	defer m.mu.Unlock()
	if p := m.peers[name]; p != nil && err == nil {
		p.greetings++
	} else if p != nil {
		delete(m.peers, name)
		m.count--
	}
	return err
}

func (m *Member) Evict(name string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.peers[name] == nil {
		return errNotFound
	}
	if name == m.name && m.bug == evictSelf {
		panic("the node is not its own peer")
	}
	delete(m.peers, name)
	if m.bug != miscountAfterEvict {
		m.count--
	}
	return nil
}

func (m *Member) Peers() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Sorted(maps.Keys(m.peers))
}

// Wait blocks until the member is closed.
func (m *Member) Wait() { <-m.stop }

// Format erases the member's disk.
func (m *Member) Format() error { panic("the test has said to skip this method") }

func (m *Member) Close() error {
	close(m.stop)
	return nil
}

func (m *Member) checkCount() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.count != len(m.peers) {
		return fmt.Errorf("it counts %d peers, and has %d", m.count, len(m.peers))
	}
	return nil
}

func testMembers(w *dst.World, b bug) {
	c := cluster.New(w, cluster.Spec[*Member]{
		Open:  func(n *cluster.Node) (*Member, error) { return openMember(b, n.Name()), nil },
		Sizes: []int{3},
		Load:  load,
	})
	c.Run(autocall.API[*Member]{
		Ready:     func(ctx context.Context, m *Member) error { return send(ctx, m.name, "Ping", nothing{}) },
		Skip:      []string{"Format"},
		Invariant: func(_ context.Context, m *Member) error { return m.checkCount() },
	}.Workload())
}
