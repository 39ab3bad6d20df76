//go:build dst

package nats

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/nats-io/nats.go/jetstream"
)

var (
	servers = []string{"a", "b", "c"}
	shops   = []string{"x", "y"}

	calm  = simnet.Link{Latency: simnet.Uniform(time.Millisecond, 5*time.Millisecond)}
	rough = simnet.Link{Latency: simnet.Uniform(time.Millisecond, 30*time.Millisecond), Loss: 0.01}
)

const urls = "nats://a:4222,nats://b:4222,nats://c:4222"

// Bounds, of virtual time, on calm links.
const (
	created = time.Minute     // for the stream, from the first boot
	healed  = 2 * time.Minute // TCP tries again that late, after a cut as long as the disturbance
)

// A cluster is three servers and their users.
type cluster struct {
	w      *dst.World
	user   *dst.Host
	js     jetstream.JetStream // the user's
	ledger *ledger
	tally  *tally

	open  atomic.Int32 // shops
	close atomic.Bool  // is set to close them
}

// A tally is what happened in the runs of a test.
type tally struct {
	runs, orders, packed int
	faults               [numFaults]int
	virtual              time.Duration
	longest              map[string]time.Duration // that something took
}

func newTally() *tally { return &tally{longest: map[string]time.Duration{}} }

// run is one run: shops send orders and a packer packs them while hosts and network fail;
// then all is mended, and each server has what was acknowledged. The error is the first
// thing that did not hold.
func run(w *dst.World, f flaw, s *tally) error {
	w.Net().SetDefault(calm)
	c := &cluster{w: w, user: w.Host("user"), ledger: newLedger(), tally: s}
	c.boot(f)
	var err error
	if c.user.Do(func() { c.js, err = dial(urls) }); err != nil {
		return err
	}
	if err := c.within("the stream is there", created, func() error { return create(c.js, len(servers), f) }); err != nil {
		return err
	}

	w.Net().SetDefault(rough)
	for _, name := range shops {
		c.open.Add(1)
		w.Host("shop-"+name, func() error { return c.shop(name, f) })
	}
	w.Host("packer", func() error {
		js, err := dial(urls)
		if err == nil {
			pack(c.ledger, js)
		}
		return err
	})
	c.disturb(15, 8*time.Second)
	w.HealAll()
	w.Net().SetDefault(calm)
	c.close.Store(true)

	defer s.count(c)
	if err := c.within("all orders are acknowledged", healed, func() error {
		if n := c.open.Load(); n > 0 {
			return fmt.Errorf("stuck: %d shops wait for an acknowledgement", n)
		}
		return nil
	}); err != nil {
		return err
	}
	if err := c.within("all servers have all orders", healed, c.same); err != nil {
		return err
	}
	return c.within("all orders are packed", healed, c.ledger.done)
}

// boot boots the servers.
func (c *cluster) boot(f flaw) {
	sync := "always"
	if f == lazySync {
		sync = "2m"
	}
	for _, name := range servers {
		h := c.w.Host(name)
		if f == anyDisk {
			h.Disk().SetModel(simfs.Any)
		}
		file := config(name, "0.0.0.0:4222", "/var/lib/nats", sync) + clustered("0.0.0.0:6222", servers)
		if err := h.Disk().WriteFile("/etc/nats.conf", []byte(file)); err != nil {
			c.w.Fatalf("%v", err)
		}
		h.Args("nats-server", "-c", "/etc/nats.conf")
		h.Boot(func() error {
			s, err := start(os.Args[1:], true)
			if err == nil {
				s.WaitForShutdown()
			}
			return err
		})
	}
}

// shop is the main function of a shop.
func (c *cluster) shop(name string, f flaw) error {
	js, err := dial(urls)
	if err != nil {
		return err
	}
	rng := c.w.Stream(name)
	shop(c.ledger, js, name, f, func() bool {
		time.Sleep(time.Duration(rng.IntN(1000)) * time.Millisecond)
		return !c.close.Load()
	})
	c.open.Add(-1)
	js.Conn().Close()
	return nil
}

// same returns an error unless each server, as the leader, has what the ledger says.
func (c *cluster) same() error {
	var first []order
	for i, name := range servers {
		if err := lead(c.js, name); err != nil {
			return fmt.Errorf("no answer: %s does not lead: %w", name, err)
		}
		all, err := read(c.js)
		if err != nil {
			return fmt.Errorf("no answer: %s: %w", name, err)
		}
		if err := c.ledger.fits(all); err != nil {
			return fmt.Errorf("%w (server %s)", err, name)
		}
		if i == 0 {
			first = all
		} else if !slices.Equal(first, all) {
			return fmt.Errorf("servers differ: %s has %d orders, %s has %d", servers[0], len(first), name, len(all))
		}
	}
	return nil
}

// within calls f on the user's host until it returns nil, and returns the error of its
// last call. It waits longer and longer.
func (c *cluster) within(what string, bound time.Duration, f func() error) (err error) {
	for from := c.w.Elapsed(); ; {
		c.user.Do(func() { err = f() })
		took := c.w.Elapsed() - from
		if err == nil {
			c.tally.longest[what] = max(c.tally.longest[what], took)
			return nil
		}
		if took > bound {
			return fmt.Errorf("%w: not within %v: %q", err, bound, what)
		}
		time.Sleep(max(time.Second, took/5))
	}
}

// count adds a run to the tally.
func (s *tally) count(c *cluster) {
	s.runs++
	s.virtual += c.w.Elapsed()
	s.orders += len(c.ledger.acked)
	for _, n := range c.ledger.packed {
		s.packed += n
	}
}

// report logs what happened, and fails the test if it was too little.
func (s *tally) report(t *testing.T) {
	t.Logf("%d runs of %v: %d orders, packed %d times", s.runs, s.virtual, s.orders, s.packed)
	if s.orders < 20*s.runs {
		t.Errorf("%d orders in %d runs test too little", s.orders, s.runs)
	}
	for f := range numFaults {
		t.Logf("%d × %v", s.faults[f], f)
		if s.runs >= 20 && s.faults[f] < s.runs/2 {
			t.Errorf("%d times %v in %d runs test too little", s.faults[f], f, s.runs)
		}
	}
	for _, what := range slices.Sorted(maps.Keys(s.longest)) {
		t.Logf("%s: after %v at most", what, s.longest[what].Round(time.Millisecond))
	}
}

// What was acknowledged is there, on each server, once and in order, and is packed.
func TestOrders(t *testing.T) {
	s := newTally()
	dst.Run(t, func(w *dst.World) {
		if err := run(w, none, s); err != nil {
			w.Fatalf("%v", err)
		}
	}, dst.Seeds(3))
	s.report(t)
}

// The oracle sees what it is there for.
func TestFlaws(t *testing.T) {
	for f := none + 1; f < numFlaws; f++ {
		t.Run(f.String(), func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				if err := run(w, f, newTally()); err != nil {
					w.Failf("violation: %v", err)
				}
			}, dst.Seeds(4), dst.ExpectFailure("violation: "))
		})
	}
}
