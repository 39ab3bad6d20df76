//go:build dst

package main_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/udpservice/client"
	"github.com/dstkit/dst/examples/udpservice/reliable"
	"github.com/dstkit/dst/simnet"
)

const (
	writers = 2                // clients that put
	keys    = 4                // that they put to
	trouble = 10 * time.Second // virtual, of faults
	calmMax = time.Minute      // virtual, for all to be well again after the last fault
)

// reliableStore is the reliable store on three hosts, with its clients and what
// the oracle knows.
type reliableStore struct {
	w     *dst.World
	nodes [3]atomic.Pointer[reliable.Node] // nil while down

	stop atomic.Bool  // clients are to end
	left atomic.Int32 // clients that have not

	seen [3]seen // the check's own

	mu    sync.Mutex               // clients and checks are several; never held while waiting
	tried map[string]bool          // values that clients have put
	place map[string]uint64        // value -> its sequence number
	acked map[string]reliable.Item // newest acknowledged put, by key
	acks  int
}

// seen is what the oracle last saw of one incarnation of a node.
type seen struct {
	node    *reliable.Node
	changes uint64
	state   map[string]reliable.Item
}

func startReliable(w *dst.World, flaw reliable.Flaw) *reliableStore {
	s := &reliableStore{w: w, tried: map[string]bool{}, place: map[string]uint64{}, acked: map[string]reliable.Item{}}
	for id := range addrs {
		w.Host(hostOf(id), func() error {
			n, err := reliable.Listen(reliable.Config{Nodes: addrs, ID: id, Log: logger(w, hostOf(id)), Flaw: flaw})
			if err != nil {
				return err
			}
			s.nodes[id].Store(n)
			return n.Run(context.Background())
		}).OnDown(func() { s.nodes[id].Store(nil) })
	}
	return s
}

// write is a client: it puts new values until it is told to stop.
func (s *reliableStore) write(name int) {
	defer s.left.Add(-1)
	c := client.New(addrs[0])
	defer c.Close()
	for i := 0; !s.stop.Load(); i++ {
		key, value := fmt.Sprint("k", s.w.Rand().IntN(keys)), fmt.Sprint(name, "-", i)
		s.mu.Lock()
		s.tried[value] = true
		s.mu.Unlock()
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		v, err := c.Put(ctx, key, value)
		cancel()
		if err != nil {
			s.w.Logf("client %d: %v", name, err)
		} else {
			s.acknowledged(key, reliable.Item{Value: value, Seq: v.Seq, Epoch: v.Epoch})
		}
		time.Sleep(time.Duration(s.w.Rand().IntN(100)) * time.Millisecond)
	}
}

func (s *reliableStore) acknowledged(key string, it reliable.Item) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acks++
	if it.Seq > s.acked[key].Seq {
		s.acked[key] = it
	}
}

// check is what must hold after every step: at a replica, no key goes back or
// away, no value is one that no client put, and no put was carried out twice.
func (s *reliableStore) check() error {
	for id := range s.nodes {
		n, was := s.nodes[id].Load(), &s.seen[id]
		if n != was.node {
			*was = seen{node: n}
		}
		if n == nil || n.Changes() == was.changes {
			continue
		}
		changes, state := n.Changes(), n.State()
		for key, old := range was.state {
			if it := state[key]; it.Seq < old.Seq || it.Seq == old.Seq && it != old {
				return fmt.Errorf("%s: %s went from %v to %v", hostOf(id), key, old, it)
			}
		}
		if err := s.known(id, state); err != nil {
			return err
		}
		*was = seen{n, changes, state}
	}
	return nil
}

// known reports whether each value of a replica is one that was put, once.
func (s *reliableStore) known(id int, state map[string]reliable.Item) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, it := range state {
		if !s.tried[it.Value] {
			return fmt.Errorf("%s: %s is %v, which no client put", hostOf(id), key, it)
		}
		if seq, ok := s.place[it.Value]; ok && seq != it.Seq {
			return fmt.Errorf("%s: %q was put at %d and again at %d", hostOf(id), it.Value, seq, it.Seq)
		}
		s.place[it.Value] = it.Seq
	}
	return nil
}

// ready reports whether all three nodes are up and have caught up.
func (s *reliableStore) ready() error {
	for id := range s.nodes {
		if n := s.nodes[id].Load(); n == nil || !n.Ready() {
			return fmt.Errorf("%s is not ready", hostOf(id))
		}
	}
	return nil
}

// whole is what must hold in the end: the replicas agree, and every acknowledged
// put is there, or a newer one of its key is.
func (s *reliableStore) whole() error {
	if s.left.Load() > 0 {
		return errors.New("clients are not done")
	}
	if err := s.ready(); err != nil {
		return err
	}
	leader := s.nodes[0].Load().State()
	for id := range s.nodes {
		if state := s.nodes[id].Load().State(); !maps.Equal(state, leader) {
			return fmt.Errorf("%s has %v, the leader %v", hostOf(id), state, leader)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, it := range s.acked {
		if now := leader[key]; now.Seq < it.Seq || now.Seq == it.Seq && now != it {
			return fmt.Errorf("%s is %v, but %v was acknowledged", key, now, it)
		}
	}
	return nil
}

// run is a whole run: clients put while there are faults, and in the end all has to be well. It
// returns how many crashes there were.
func (s *reliableStore) run() (crashes int) {
	s.w.Always("no replica goes back", s.check)
	s.w.Net().SetDefault(simnet.Link{
		Latency:   simnet.Uniform(time.Millisecond, 50*time.Millisecond),
		Loss:      0.05,
		Duplicate: 0.02,
		Reorder:   0.1,
	})
	s.w.Eventually("all are ready", calmMax, s.ready)
	s.left.Store(writers)
	for i := range writers {
		s.w.Host(fmt.Sprint("client", i)).Go(func() { s.write(i) })
	}
	f := s.w.Chaos(dst.Chaos{Down: 1, Split: true, Ready: s.ready, Until: trouble}) // a node may forget only what all three remember
	f.Wait()

	s.stop.Store(true)
	s.w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 10*time.Millisecond)})
	s.w.Eventually("replicas agree and hold what was acknowledged", calmMax, s.whole)
	return f.Count(dst.Crashes | dst.PowerLosses | dst.RestartStorm)
}

// The reliable store keeps what it acknowledged, whatever the network does and
// whichever one node at a time forgets. All of it: DST_SEEDS=1000.
func TestReliable(t *testing.T) {
	runs, crashes, acks := 0, 0, 0
	dst.Run(t, func(w *dst.World) {
		s := startReliable(w, reliable.NoFlaw)
		crashes += s.run()
		runs++
		s.mu.Lock()
		acks += s.acks
		s.mu.Unlock()
	}, dst.Seeds(50))
	t.Logf("%d runs, %d crashes, %d acknowledged puts", runs, crashes, acks)
	if runs >= 20 && (crashes < runs || acks < 10*runs) {
		t.Errorf("%d crashes and %d acknowledged puts in %d runs test too little", crashes, acks, runs)
	}
}

// The oracle sees what it is there for: each flaw, under some of the seeds.
func TestFlaws(t *testing.T) {
	for _, flaw := range reliable.Flaws {
		t.Run(strings.ReplaceAll(string(flaw), " ", "_"), func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { startReliable(w, flaw).run() },
				dst.Seeds(500), dst.ExpectFailure("no replica goes back|replicas agree"))
		})
	}
}
