package cluster

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

// A keySet holds the keys that a workload has used.
type keySet struct {
	mu   sync.Mutex
	keys map[string]bool
}

func (s *keySet) add(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.keys == nil {
		s.keys = map[string]bool{}
	}
	s.keys[key] = true
}

func (s *keySet) sorted() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.keys))
}

// A convergence waits for the replicas of an eventually consistent service, with values of type V.
type convergence[C any, V comparable] struct {
	driver[C]
	read    func(n *Node, key string) (V, error)
	compare func(nodes []*Node, values map[string]V) error // judges the values on which the nodes agree
	forget  func()                                         // excuses the loss of the writes so far
	keys    keySet

	mu        sync.Mutex
	forgotten time.Duration // the exit at the last call of forget
	newest    *landmark[V]
	awaited   *landmark[V] // by the latest wait
	anchor    *landmark[V] // that all nodes had before the faults, so that no crash excuses its loss
}

// A landmark is a key that a probe has written, and that never changes.
type landmark[V comparable] struct {
	key   string
	value V
}

// noteProbe is called when a write of [Plan.Write] has succeeded.
func (c *convergence[C, V]) noteProbe(key string, value V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.newest = &landmark[V]{key, value}
}

// begin implements [Plan.Begin].
func (c *convergence[C, V]) begin() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.anchor = c.awaited
}

// excuseLosses has to precede each write and comparison. Without Durable and Quorum, a node that
// goes down may have the only copy of a write.
func (c *convergence[C, V]) excuseLosses() {
	if spec := c.Spec(); spec.Durable || spec.Quorum {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if exit := c.lastExit(); exit != c.forgotten {
		c.forgotten = exit
		c.forget()
		c.newest = nil
	}
}

func (c *convergence[C, V]) catchUp(nodes []*Node) func() error {
	c.excuseLosses()
	c.mu.Lock()
	c.awaited = c.newest
	landmarks := []*landmark[V]{c.newest, c.anchor}
	c.mu.Unlock()
	hasAllWrites := len(nodes) == len(c.Nodes()) || c.Spec().Quorum

	steps := new(round)
	values := map[string]V{}
	var keys []string
	if c.Healed() {
		keys = c.keys.sorted()
	}
	var pause time.Duration // a failed comparison needs all reads again
	return func() error {
		sleep(pause)
		err := steps.run(len(nodes)+len(keys), func(i int) (err error) {
			if i < len(nodes) {
				return c.shows(nodes[i], landmarks)
			}
			key := keys[i-len(nodes)]
			values[key], err = c.agreed(nodes, key)
			return err
		})
		if err != nil || !hasAllWrites {
			return err
		}
		c.excuseLosses()
		err = c.compare(nodes, values)
		if err != nil && c.Healed() {
			pause = min(2*pause+time.Second, c.Spec().Load.Patience/8)
		}
		return err
	}
}

func (c *convergence[C, V]) shows(n *Node, landmarks []*landmark[V]) error {
	for i, which := range []string{"a new write", "a write from before the faults"} {
		want := landmarks[i]
		if want == nil {
			continue
		}
		got, err := c.read(n, want.key)
		if err != nil {
			return fmt.Errorf("every node has to serve reads: %w", err)
		}
		if got != want.value {
			return n.wrap(fmt.Errorf("it lacks %s: %q is %#v, not %#v", which, want.key, got, want.value))
		}
	}
	return nil
}

// agreed returns the value that all nodes have for a key.
func (c *convergence[C, V]) agreed(nodes []*Node, key string) (first V, err error) {
	for i, n := range nodes {
		value, err := c.read(n, key)
		switch {
		case err != nil:
			return first, err
		case i == 0:
			first = value
		case value != first:
			return first, violated("convergence", "%q is %#v on node %s, but %#v on node %s", key, first, nodes[0].Name(), value, n.Name())
		}
	}
	return first, nil
}
