//go:build dst

package raft

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

// Bounds, of virtual time, on calm links.
const (
	elected  = 10 * time.Second // for the first leader
	progress = 20 * time.Second // for a put to succeed, once all is mended
	caughtUp = 30 * time.Second // for all to be voters again, and in one state
)

// A tally is what happened in the runs of a test, one after another.
type tally struct {
	runs                         int
	faults                       int
	asked, changed               [numChanges]int // of the cluster; those that came about
	puts, gets, unknown, refused int
	terms, commands              int
	net                          simnet.Counters
	virtual                      time.Duration
	longest                      map[string]time.Duration // that something took
}

// run is one run: a cluster elects a leader, suffers while clients use it, is mended and
// goes on; in the end all have what was acknowledged, in one order. The error is the
// first thing that did not hold.
func run(w *dst.World, hosts, members int, st storage, f flaw, s *tally) error {
	w.Net().SetDefault(calm)
	c := newCluster(w, hosts, members, st, f, s)
	if err := c.within("there is a leader", elected, func() error {
		if c.leader() < 0 {
			return errors.New("there is none")
		}
		return nil
	}); err != nil {
		return err
	}

	w.Net().SetDefault(rough)
	const clients, keys = 4, 3
	c.left = clients
	for id := range clients {
		w.Host(fmt.Sprint("client", id)).Go(func() { c.client(id, keys) })
	}
	c.disturb(40 * time.Second)
	w.Net().SetDefault(calm)

	user := client{hosts: c.names}
	h := w.Host("user")
	tries := 0
	if err := c.within("a put succeeds", progress, func() (err error) {
		tries++
		h.Do(func() { err = c.use(&user, request{Put: true, Key: "k0", Value: fmt.Sprint("last-", tries)}) })
		return err
	}); err != nil {
		return err
	}
	c.mu.Lock()
	c.stop = true
	c.mu.Unlock()
	if err := errors.Join(
		c.within("clients are done", progress, c.done),
		c.within("all are voters", caughtUp, c.settle),
		c.within("all machines are in one state", caughtUp, func() error {
			err := c.same()
			if err != nil { // see TestSuffix: in a cluster that is idle, it might never be so
				tries++
				h.Do(func() { c.use(&user, request{Put: true, Key: "k0", Value: fmt.Sprint("last-", tries)}) })
			}
			return err
		}),
	); err != nil {
		return err
	}

	for key := range keys { // what is there in the end is part of the history
		h.Do(func() { c.use(&user, request{Key: fmt.Sprint("k", key)}) })
	}
	s.count(c)
	return c.seen.Check()
}

// count adds a run to the tally.
func (s *tally) count(c *cluster) {
	s.runs++
	s.virtual += c.w.Elapsed()
	s.terms += len(c.leaders)
	s.commands += len(c.chains)
	total := c.w.Net().Total()
	s.net.Sent += total.Sent
	s.net.Lost += total.Lost
	s.net.Cut += total.Cut
}

func newTally() *tally { return &tally{longest: map[string]time.Duration{}} }

// report logs what happened, and fails the test if it was too little.
func (s *tally) report(t *testing.T) {
	t.Logf("%d runs of %v; packets: %d sent, %d lost, %d cut off", s.runs, s.virtual, s.net.Sent, s.net.Lost, s.net.Cut)
	t.Logf("%d leaders, %d commands; %d puts, %d gets, %d puts of unknown outcome, %d requests refused", s.terms, s.commands, s.puts, s.gets, s.unknown, s.refused)
	t.Logf("%d faults", s.faults)
	if s.runs >= 20 && s.faults < 10*s.runs {
		t.Errorf("%d faults in %d runs test too little", s.faults, s.runs)
	}
	for f := range numChanges {
		t.Logf("%d × %v, of which %d came about", s.asked[f], f, s.changed[f])
		if s.runs >= 20 && s.asked[f] < s.runs/2 {
			t.Errorf("%d times %v in %d runs test too little", s.asked[f], f, s.runs)
		}
	}
	for _, what := range slices.Sorted(maps.Keys(s.longest)) {
		t.Logf("%s: after %v at most", what, s.longest[what])
	}
}

// Three hosts keep what they acknowledged, in one order.
func TestThree(t *testing.T) { sweep(t, 3, 3, file) }

// So do five, of which two join later, while servers come and go.
func TestFive(t *testing.T) { sweep(t, 5, 3, file) }

// And so do both with their logs, votes and terms in databases of raft-boltdb.
func TestThreeOnBolt(t *testing.T) { sweep(t, 3, 3, bolt) }
func TestFiveOnBolt(t *testing.T)  { sweep(t, 5, 3, bolt) }

func sweep(t *testing.T, hosts, members int, st storage) {
	s := newTally()
	dst.Run(t, func(w *dst.World) {
		if err := run(w, hosts, members, st, none, s); err != nil {
			w.Fatalf("%v", err)
		}
	}, dst.Seeds(20))
	s.report(t)
}

// flaws lists the planted bugs, and the number of seeds within which each must be found.
// Zero marks a bug that is too rare for that: it runs as an ordinary test, which a long sweep may fail.
var flaws = []struct {
	storage
	flaw
	seeds int
}{
	{file, forgetsVote, 5},
	{file, forgetsLast, 20},
	{file, neverSyncs, 5},
	{file, trustsSnapshots, 5},
	{file, trustsInstalls, 0},
	{file, readsAny, 5},
	{file, readsState, 5},
	{file, readsVerify, 5},
	{bolt, forgetsVote, 20},
	{bolt, trustsPage, 0},
	{bolt, noDirSync, 0},
	{bolt, trustsSnapshots, 20},
}

// The oracle sees what it is there for: each flaw, under some of the seeds.
func TestFlaws(t *testing.T) {
	for _, f := range flaws {
		t.Run(fmt.Sprintf("%v/%v", f.storage, f.flaw), func(t *testing.T) {
			opts := []dst.Option{dst.Seeds(3)}
			if f.seeds > 0 {
				opts = []dst.Option{dst.Seeds(f.seeds), dst.ExpectFailure("violation: ")}
			}
			dst.Run(t, func(w *dst.World) {
				if err := run(w, 5, 3, f.storage, f.flaw, newTally()); err != nil {
					w.Failf("violation: %v", err)
				}
			}, opts...)
		})
	}
}
