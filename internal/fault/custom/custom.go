// Package custom holds the faults that a test adds with dst.World.AddFault. Chaos and scenarios
// decide when they happen. Everything here runs in kernel context, except the test's functions.
package custom

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Fault is a dst.Fault, which documents the first fields.
type Fault struct {
	Name         string
	Hosts        []string
	Down         bool
	Inject, Heal func(host string) // both are nil if stand-ins ask about the fault

	World *sched.World
	Go    func(func()) // starts a goroutine of the test's body

	active []*episode
	calls  int // of Inject and Heal, in progress
}

// An episode lasts from the beginning of a fault until it has healed.
type episode struct {
	place point.Place // of the requests that it applies to
	end   func()
}

// InRequests reports whether stand-ins ask about f.
func (f *Fault) InRequests() bool { return f.Inject == nil }

// Active reports whether f has begun, and has yet to heal.
func (f *Fault) Active() bool { return len(f.active) > 0 }

// longestHold limits how long a call stays at its point for Inject, which may need that host.
const longestHold = time.Millisecond

// Start calls Inject, and then releases the call that the fault is aimed at. Its result ends the fault: once
// Inject has returned, that calls Heal and then healed.
func (f *Fault) Start(host string, release, healed func()) (end func()) {
	release = sync.OnceFunc(release)
	f.World.After(longestHold, release)
	e := new(episode)
	pending := 2 // Inject, and the call of end
	advance := func() {
		pending--
		if pending > 0 {
			return
		}
		f.call(f.Heal, host, func() {
			f.remove(e)
			healed()
		})
	}
	e.end = sync.OnceFunc(advance)
	f.active = append(f.active, e)
	f.call(f.Inject, host, func() {
		release()
		advance()
	})
	return e.end
}

func (f *Fault) call(function func(string), host string, then func()) {
	f.calls++
	f.Go(func() {
		defer func() { // even if the function calls t.FailNow
			sched.Enter()
			defer sched.Leave()
			f.calls--
			then()
		}()
		function(host)
	})
}

// Cover applies f to all requests at a place, until end is called.
func (f *Fault) Cover(place point.Place) (end func()) {
	e := &episode{place: place}
	e.end = func() { f.remove(e) }
	f.active = append(f.active, e)
	return e.end
}

// Covers reports whether a call of Cover applies to v.
func (f *Fault) Covers(v *point.Visit) bool {
	return slices.ContainsFunc(f.active, func(e *episode) bool { return e.place.Matches(v) })
}

func (f *Fault) remove(e *episode) {
	f.active = slices.DeleteFunc(f.active, func(other *episode) bool { return other == e })
}

// HitHost returns a past-tense clause for a call of Start.
func (f *Fault) HitHost(host string) string { return fmt.Sprintf("the fault %q hit %s", f.Name, host) }

// HitRequest returns a past-tense clause for a request that f applies to.
func (f *Fault) HitRequest(v *point.Visit) string {
	return fmt.Sprintf("the fault %q hit %q on %s", f.Name, v.Subject, v.Host)
}

func (f *Fault) String() string { return f.Name }

// Faults are those of one world, in the order in which they were added.
type Faults []*Fault

// Find returns the fault with a name.
func (list Faults) Find(name string) (*Fault, error) {
	for _, f := range list {
		if f.Name == name {
			return f, nil
		}
	}
	return nil, fmt.Errorf("there is no fault %q; the test and its servers have added %q", name, list)
}

// Heal ends all faults.
func (list Faults) Heal() {
	for _, f := range list {
		for _, e := range slices.Clone(f.active) {
			e.end()
		}
	}
}

// Busy reports whether a function of the test is running.
func (list Faults) Busy() bool {
	return slices.ContainsFunc(list, func(f *Fault) bool { return f.calls > 0 })
}
