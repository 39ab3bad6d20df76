//go:build dst

package memberlist

import (
	"fmt"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
	"github.com/hashicorp/memberlist"
)

// Bounds, of virtual time, on calm links.
const (
	probed  = 15 * time.Second // for someone to probe a host: each of the others probes one a second
	probing = 8 * time.Second  // the longest probe: a second, times the health score and one
	spread  = 10 * time.Second // for an end of a suspicion to reach all, by gossip five times a second

	// For a cluster to be whole again. Two that hold each other for dead need two
	// exchanges of state: by the first they hear it, and by the second that they are not.
	// One comes from rejoining or every 30 s by itself; the last one may have hung for ten.
	healed = 2 * time.Minute

	joined = time.Minute      // for all to find each other at the beginning
	back   = time.Minute      // for all to know that a host is back, and it what it missed
	peace  = 30 * time.Second // on rough links, without any other fault
)

// suspicion is the longest that n hosts suspect one of them before they declare it dead.
func suspicion(n int) time.Duration {
	const mult, maxMult = 4, 6 // memberlist.DefaultLANConfig
	t := mult * maxMult * time.Second
	if n >= 100 {
		t *= 2 // log10
	}
	return t
}

// noticed is within what time all of n hosts hold a dead one for dead.
func noticed(n int) time.Duration { return probed + probing + suspicion(n) + spread }

var (
	calm  = simnet.Link{Latency: simnet.Uniform(time.Millisecond, 5*time.Millisecond)}
	rough = simnet.Link{
		Latency:   simnet.Uniform(time.Millisecond, 50*time.Millisecond),
		Loss:      0.05,
		Duplicate: 0.03,
		Reorder:   0.1,
	}
)

// A plan says how large a run is.
type plan struct {
	hosts int
	lasts time.Duration // while there are faults
}

// A tally is what happened in the runs of a test, one after another.
type tally struct {
	runs    int
	faults  int
	notes   int
	deaths  int64 // of hosts that were up
	net     simnet.Counters
	virtual time.Duration
	longest map[string]time.Duration // that something took
}

func newTally() *tally { return &tally{longest: map[string]time.Duration{}} }

// disturb lets the network and the hosts fail, and hosts say something meanwhile.
func (c *cluster) disturb(p plan, s *tally) {
	// Notes are ordered by their author's clock, which must not go back.
	chaos := c.w.Chaos(dst.Chaos{Down: p.hosts / 2, Split: true, Until: p.lasts, Kinds: dst.DefaultKinds &^ dst.ClockSteps})
	for end := c.w.Elapsed() + p.lasts; c.w.Elapsed() < end; time.Sleep(time.Duration(c.w.Rand().Int64N(int64(p.lasts / 5)))) {
		c.talk()
		s.notes++
	}
	chaos.Wait()
	s.faults += chaos.Count(^dst.Kinds(0))
}

// run is one run: a cluster comes together, suffers, heals, is left in peace, and loses
// one host and gets it back. The error is the first thing that did not hold.
func (p plan) run(w *dst.World, ch change, s *tally) error {
	var broken error
	within := func(what string, bound time.Duration, f func() error) bool {
		for from := w.Elapsed(); ; time.Sleep(bound / 100) {
			err, took := f(), w.Elapsed()-from
			if err == nil {
				s.longest[what] = max(s.longest[what], took)
				return true
			}
			if took > bound {
				broken = fmt.Errorf("%s: not within %v: %w", what, bound, err)
				return false
			}
		}
	}
	w.Net().SetDefault(calm)
	c := newCluster(w, p.hosts, ch)
	if !within("all have joined", joined, c.agreed) {
		return broken
	}

	w.Net().SetDefault(rough)
	c.disturb(p, s)
	w.Net().SetDefault(calm)
	if !within("all agree after faults", healed, c.whole) {
		return broken
	}
	s.deaths += c.deaths.Load()

	time.Sleep(suspicion(p.hosts)) // what is still suspected is sorted out
	if !within("all still agree", time.Second, c.whole) {
		return broken
	}
	w.Net().SetDefault(rough)
	was := c.deaths.Load()
	time.Sleep(peace)
	if n := c.deaths.Load() - was; n > 0 {
		return fmt.Errorf("a host that is up is held for dead: %d times within %v, on a network that only loses a little", n, peace)
	}

	w.Net().SetDefault(calm)
	victim := c.names[w.Rand().IntN(len(c.names))]
	h, how := w.Host(victim), w.Rand().IntN(3)
	[]func(){h.Crash, h.PowerLoss, h.Pause}[how]()
	if !within("all notice a "+[]string{"crash", "loss of power", "pause"}[how], noticed(p.hosts), c.agreed) {
		return broken
	}
	c.talk()
	w.HealAll()
	if !within("all take a host back", back, c.whole) {
		return broken
	}

	s.runs++
	s.virtual += w.Elapsed()
	total := w.Net().Total()
	s.net.Sent += total.Sent
	s.net.Lost += total.Lost
	s.net.Duplicated += total.Duplicated
	s.net.Reordered += total.Reordered
	s.net.Cut += total.Cut
	return nil
}

// report logs what happened, and fails the test if it was too little.
func (s *tally) report(t *testing.T) {
	t.Logf("%d runs of %v; packets: %d sent, %d lost, %d repeated, %d out of order, %d cut off",
		s.runs, s.virtual, s.net.Sent, s.net.Lost, s.net.Duplicated, s.net.Reordered, s.net.Cut)
	t.Logf("%d faults, %d notes", s.faults, s.notes)
	if s.runs >= 20 && (s.faults < 10*s.runs || s.notes < 3*s.runs) {
		t.Errorf("%d faults and %d notes in %d runs test too little", s.faults, s.notes, s.runs)
	}
	t.Logf("hosts that were up were held for dead %d times while there were faults", s.deaths)
	for _, what := range slices.Sorted(maps.Keys(s.longest)) {
		t.Logf("%s: after %v at most", what, s.longest[what])
	}
}

var (
	ten     = plan{hosts: 10, lasts: 2 * time.Minute}
	hundred = plan{hosts: 100, lasts: 2 * time.Minute}
)

// Whatever has happened, ten agree on who is there.
func TestTen(t *testing.T) { ten.sweep(t, dst.Seeds(10)) }

// So do a hundred.
func TestHundred(t *testing.T) { hundred.sweep(t, dst.Seeds(1)) }

func (p plan) sweep(t *testing.T, seeds dst.Option) {
	s := newTally()
	dst.Run(t, func(w *dst.World) {
		if err := p.run(w, change{}, s); err != nil {
			w.Fatalf("%v", err)
		}
	}, seeds)
	s.report(t)
}

// The oracle sees what it is there for: changes for the worse, under some of the seeds.
func TestWorse(t *testing.T) {
	for _, c := range []struct {
		name  string
		seeds int // within which it must be found; 0: memberlist usually copes, and one seed must pass
		change
	}{
		{"no rejoin", 2, change{noRejoin: true}},
		{"no states merged", 1, change{boring: true}},
		{"no suspicion", 100, change{config: func(c *memberlist.Config) { c.SuspicionMult, c.SuspicionMaxTimeoutMult = 0, 0 }}},
		{"no second ways", 0, change{config: func(c *memberlist.Config) { c.DisableTcpPings, c.IndirectChecks = true, 0 }}},
		{"neither", 1, change{config: func(c *memberlist.Config) {
			c.SuspicionMult, c.SuspicionMaxTimeoutMult = 0, 0
			c.DisableTcpPings, c.IndirectChecks = true, 0
		}}},
		{"no gossip", 0, change{config: func(c *memberlist.Config) { c.GossipNodes = 0 }}},
		{"no exchange of states", 100, change{config: func(c *memberlist.Config) { c.PushPullInterval = 0 }}},
		{"no probes", 1, change{config: func(c *memberlist.Config) { c.ProbeInterval = 0 }}},
	} {
		t.Run(c.name, func(t *testing.T) {
			opts := []dst.Option{dst.Seeds(1)}
			if c.seeds > 0 {
				opts = []dst.Option{dst.Seeds(c.seeds), dst.ExpectFailure("violation: ")}
			}
			dst.Run(t, func(w *dst.World) {
				if err := ten.run(w, c.change, newTally()); err != nil {
					w.Failf("violation: %v", err)
				}
			}, opts...)
		})
	}
}

// A cluster's live heap is small and each packet is read into 64 KiB: collections would
// be half of the work.
func TestMain(m *testing.M) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(800)
	}
	os.Exit(m.Run())
}
