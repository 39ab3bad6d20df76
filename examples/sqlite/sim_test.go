//go:build dst

package sqlite

import (
	"context"
	"fmt"
	"net/http"
	"os/signal"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

const (
	customers = 3
	rounds    = 8 // each ends with the end of the server, in one way or another
)

// A site is the bank, its customers and what they know.
type site struct {
	w      *dst.World
	c      Config
	server *dst.Host

	mu    sync.Mutex // never held while waiting
	asked []Transfer // by ID
	known []bool     // which of them were acknowledged, or seen in a statement
	wrong error
	tally
}

// A tally is what happened.
type tally struct{ runs, acked, looks, crashes, losses, stops int }

func (t *tally) add(o tally) {
	t.runs++
	t.acked += o.acked
	t.looks += o.looks
	t.crashes += o.crashes
	t.losses += o.losses
	t.stops += o.stops
}

func newSite(w *dst.World, m simfs.Model, c Config) *site {
	c.Addr, c.Path = ":80", "/var/lib/bank/db"
	s := &site{w: w, c: c}
	w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 5*time.Millisecond), Loss: 0.01})
	s.server = w.Host("bank", func() error {
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer stop()
		if err := Run(ctx, s.c); err != nil && ctx.Err() == nil {
			s.found(err)
		}
		return nil
	})
	s.server.Disk().SetModel(m)
	s.server.Disk().SetFaults(simfs.Faults{
		ReadLatency:     simnet.Uniform(0, 20*time.Microsecond),
		WriteLatency:    simnet.Uniform(time.Microsecond, 50*time.Microsecond),
		SyncLatency:     simnet.Exponential(time.Duration(1+w.Rand().IntN(10)) * time.Millisecond),
		MetadataLatency: simnet.Uniform(time.Microsecond, 100*time.Microsecond),
	})
	if err := s.server.Disk().MkdirAll("/var/lib/bank"); err != nil {
		w.Fatalf("%v", err)
	}
	return s
}

// found keeps what is wrong.
func (s *site) found(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.wrong == nil {
		s.wrong = err
	}
}

func (s *site) violation() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.wrong
}

// use makes transfers, each until it is acknowledged, and looks at statements.
func (s *site) use() {
	rng, c := s.w.Rand(), &http.Client{Timeout: time.Second}
	for {
		if rng.IntN(5) == 0 {
			if err := s.look(c); err != nil {
				continue
			}
		}
		s.mu.Lock()
		t := Transfer{int64(len(s.asked)), fmt.Sprint("account ", rng.IntN(5)), fmt.Sprint("account ", rng.IntN(5)), rng.Int64N(100)}
		s.asked, s.known = append(s.asked, t), append(s.known, false)
		s.mu.Unlock()
		for ask(c, "PUT", "http://bank/transfer", t, nil) != nil {
			time.Sleep(time.Duration(rng.IntN(20)) * time.Millisecond)
		}
		s.mu.Lock()
		s.known[t.ID] = true
		s.acked++
		s.mu.Unlock()
	}
}

// look asks for a statement and compares it with what is known. The error is that
// of a request that failed.
func (s *site) look(c *http.Client) error {
	s.mu.Lock()
	known := append([]bool(nil), s.known...)
	s.mu.Unlock()
	var got Statement
	if err := ask(c, "GET", "http://bank/statement", nil, &got); err != nil {
		return err
	}
	s.mu.Lock()
	s.looks++
	err := got.check(s.asked, known)
	for _, t := range got.Transfers {
		if err == nil {
			s.known[t.ID] = true
		}
	}
	s.mu.Unlock()
	if err != nil {
		s.found(err)
	}
	return nil
}

// check returns what is wrong with a statement, if these transfers were asked for and
// those are known to be made.
func (s Statement) check(asked []Transfer, known []bool) error {
	if s.Integrity != "ok" {
		return fmt.Errorf("damaged: %s", s.Integrity)
	}
	there, balances := make([]bool, len(asked)), map[string]int64{}
	for _, t := range s.Transfers {
		if t.ID < 0 || t.ID >= int64(len(asked)) || t != asked[t.ID] {
			return fmt.Errorf("%+v was never asked for", t)
		}
		there[t.ID] = true
		balances[t.From] -= t.Amount
		balances[t.To] += t.Amount
	}
	for id, ok := range known {
		if ok && !there[id] {
			return fmt.Errorf("lost: %+v was acknowledged or seen", asked[id])
		}
	}
	if fmt.Sprint(balances) != fmt.Sprint(s.Balances) {
		return fmt.Errorf("balances are %v, the transfers make %v", s.Balances, balances)
	}
	return nil
}

// run lets the server go and come back, at moments that the seed draws, and returns
// the first thing that must not be.
func (s *site) run() error {
	for i := range customers {
		s.w.Host(fmt.Sprint("customer", i)).Go(s.use)
	}
	rng := s.w.Rand()
	for i := 0; i < rounds && s.violation() == nil; i++ {
		time.Sleep(time.Duration(rng.IntN(300)) * time.Millisecond)
		switch rng.IntN(5) {
		case 0:
			s.server.Crash()
			s.crashes++
		case 1: // and the power goes before the next process has done much
			s.server.Crash()
			s.crashes++
			s.server.Restart()
			time.Sleep(time.Duration(rng.IntN(50)) * time.Millisecond)
			fallthrough
		case 2, 3:
			s.server.PowerLoss()
			s.losses++
		case 4:
			s.server.Stop()
			s.stops++
		}
		time.Sleep(time.Duration(rng.IntN(20)) * time.Millisecond)
		s.server.Restart()
	}
	s.server.Disk().SetFaults(simfs.Faults{})
	for end := s.w.Elapsed() + 10*time.Second; s.violation() == nil; time.Sleep(100 * time.Millisecond) {
		var err error
		s.w.Host("auditor").Do(func() { err = s.look(&http.Client{Timeout: 5 * time.Second}) })
		if err == nil {
			break
		}
		if s.w.Elapsed() > end {
			return fmt.Errorf("no statement at the end: %w", err)
		}
	}
	return s.violation()
}

// plan is how the bank uses SQLite, and what a loss of power leaves of a disk.
type plan struct {
	Config
	model simfs.Model
}

func (p plan) String() string {
	name := fmt.Sprintf("%v/%s/%s", p.model, p.Journal, p.Sync)
	if p.trusts {
		name += "/trusts"
	}
	return name
}

// sweep runs a plan under each seed.
func (p plan) sweep(t *testing.T, opts ...dst.Option) (sum tally) {
	dst.Run(t, func(w *dst.World) {
		s := newSite(w, p.model, p.Config)
		if err := s.run(); err != nil {
			w.Fatalf("violation: %v", err)
		}
		sum.add(s.tally)
	}, opts...)
	return sum
}

// All that was acknowledged, or seen, is there, whatever happens to the server.
func TestBank(t *testing.T) {
	for _, m := range []simfs.Model{simfs.Ordered, simfs.Any} {
		for _, c := range []Config{{Journal: "WAL", Sync: "FULL"}, {Journal: "DELETE", Sync: "EXTRA"}, {Journal: "TRUNCATE", Sync: "FULL"}, {Journal: "PERSIST", Sync: "FULL"}} {
			p := plan{c, m}
			t.Run(p.String(), func(t *testing.T) {
				sum := p.sweep(t, dst.Seeds(3))
				t.Logf("%+v", sum)
				if n := sum.runs; n >= 20 && (sum.crashes < n || sum.losses < n || sum.stops < n/2 || sum.acked < 10*n || sum.looks < n) {
					t.Errorf("that is too little")
				}
			})
		}
	}
}

// The tests see what they are there for.
func TestFlaws(t *testing.T) {
	for _, m := range []simfs.Model{simfs.Ordered, simfs.Any} {
		for _, c := range []Config{{Journal: "DELETE", Sync: "FULL"}, {Journal: "DELETE", Sync: "OFF"}, {Journal: "WAL", Sync: "NORMAL"}, {Journal: "WAL", Sync: "FULL", trusts: true}} {
			p := plan{c, m}
			t.Run(p.String(), func(t *testing.T) {
				seeds := 20
				if c.trusts {
					seeds = 500
				}
				p.sweep(t, dst.Seeds(seeds), dst.ExpectFailure("violation: "))
			})
		}
	}
}
