package dst

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Scenario scripts one fault at a [Point]. Its methods choose the fault, and return the scenario:
//
//	w.At(kv.AfterResponse("PUT /{key}")).PowerLoss().For(time.Second)
//
// Call them in one statement with [World.At], before the point can be reached. They panic if the
// fault does not fit the point, or if the scenario already has one.
type Scenario struct {
	w        *World
	host     *Host // of the point
	place    event.Frame
	previous *Scenario // of Then, or nil

	// These fields are used in kernel context.
	trigger point.Trigger
	fault   string // the name of the method that chose it, or ""
	do      func()
	others  []string // of Partition
	counts  bool     // its visits go to Outcome.Visits
	phase   phase
	latest  uint64 // the number of the last call at a point before the fault began
	misfit  string // why the fault could not happen, or ""
	over    chan struct{}
}

// A phase says how far a scenario has come.
type phase uint8

const (
	awaiting phase = iota // its point
	due                   // its fault has yet to begin
	begun
)

// At starts a scenario, which waits for the next time that a host gets to p. The host's call is
// suspended there until the fault has begun, so that the fault hits exactly that point.
//
// The seed fails if the body returns and p has not been reached. The failure lists the points that
// the host did reach. A scenario can run beside [World.Chaos], whose limits do not apply to it.
func (w *World) At(p Point) *Scenario { return w.newScenario(p, nil) }

// Then starts a further scenario, which waits for p from the moment that this one's fault begins.
func (s *Scenario) Then(p Point) *Scenario { return s.w.newScenario(p, s) }

func (w *World) newScenario(p Point, previous *Scenario) *Scenario {
	w.in()
	if p.host == nil || p.host.w != w {
		panic(`dst: At: expected a point of a host of this world, such as w.Host("kv").AfterResponse("PUT /{key}")`)
	}
	s := &Scenario{w: w, host: p.host, place: event.Innermost(event.Callers()), previous: previous, over: make(chan struct{})}
	sched.Enter()
	defer sched.Leave()
	s.trigger.Step = p.step
	w.trackPoints()
	w.scenarios = append(w.scenarios, s)
	return s
}

// edit changes the scenario's step for a method.
func (s *Scenario) edit(method string, change func(*point.Step)) *Scenario {
	s.w.in()
	sched.Enter()
	defer sched.Leave()
	if s.phase != awaiting {
		panic(fmt.Sprintf("dst: %s: the point %v has already been reached; call %s in the same statement as At", method, s.trigger.Place, method))
	}
	step := s.trigger.Step
	change(&step)
	if err := step.Check(); err != nil {
		panic(fmt.Sprintf("dst: %s: %v", method, err))
	}
	s.trigger.Step = step
	return s
}

// choose sets the scenario's fault.
func (s *Scenario) choose(method string, kind point.Kind, change func(*point.Step)) *Scenario {
	return s.edit(method, func(step *point.Step) {
		if s.fault != "" {
			panic(fmt.Sprintf("dst: %s: the scenario already has the fault %s; add another with Then, or combine several in Do", method, s.fault))
		}
		if !kind.OnCall() && !kind.OnConnection() { // it cannot wait for a stall under a lock to end
			s.w.sw.StallUnderLocks(false)
		}
		if s.fault, step.Kind = method, kind; change != nil {
			change(step)
		}
	})
}

// Crash kills the host's process, as [Host.Crash] does.
func (s *Scenario) Crash() *Scenario { return s.choose("Crash", point.Crash, nil) }

// PowerLoss cuts the host's power, as [Host.PowerLoss] does.
func (s *Scenario) PowerLoss() *Scenario { return s.choose("PowerLoss", point.PowerLoss, nil) }

// Stop starts a graceful stop of the host, as [Host.Stop] does.
func (s *Scenario) Stop() *Scenario { return s.choose("Stop", point.Stop, nil) }

// Pause pauses the host, as [Host.Pause] does.
func (s *Scenario) Pause() *Scenario { return s.choose("Pause", point.Pause, nil) }

// Partition cuts the links between the host and some others, or all others if none is given.
func (s *Scenario) Partition(from ...string) *Scenario {
	return s.choose("Partition", point.Partition, func(*point.Step) { s.others = s.w.mustExist("Partition", from) })
}

// Reset resets the connection of the point's message, as [simnet.Connection.Reset] does.
func (s *Scenario) Reset() *Scenario { return s.choose("Reset", point.Reset, nil) }

// Expire makes a firewall forget the message's connection, as [simnet.Connection.Expire] does.
func (s *Scenario) Expire() *Scenario { return s.choose("Expire", point.Expire, nil) }

// BlackHole drops all packets of the message's connection, as [simnet.Connection.BlackHole] does.
func (s *Scenario) BlackHole() *Scenario { return s.choose("BlackHole", point.BlackHole, nil) }

// Truncate closes the connection cleanly inside the message that is about to be sent, as when a
// proxy goes away. The receiver gets the first keep bytes, but never all, and then EOF.
func (s *Scenario) Truncate(keep int) *Scenario {
	return s.choose("Truncate", point.Cutoff, func(step *point.Step) { step.Keep = keep })
}

// Delay holds back the message that is about to be sent, and those behind it on its connection, for d.
func (s *Scenario) Delay(d time.Duration) *Scenario {
	return s.choose("Delay", point.Delay, func(step *point.Step) { step.For = d })
}

// EndSession makes a ready-made server end the session on the message's connection, as an operator
// does with pg_terminate_backend, CLIENT KILL or KILL CONNECTION.
func (s *Scenario) EndSession() *Scenario { return s.choose("EndSession", point.EndSession, nil) }

// Drop loses the datagram that is about to be sent.
func (s *Scenario) Drop() *Scenario { return s.choose("Drop", point.Drop, nil) }

// Fail makes the call at a point of [Host.BeforeFile] fail with an error such as [syscall.ENOSPC].
// A failed fsync has Linux's effect: a power loss can take the data, even after a later fsync.
func (s *Scenario) Fail(err syscall.Errno) *Scenario {
	if err == 0 {
		panic("dst: Fail: expected an error such as syscall.EIO, found 0")
	}
	return s.choose("Fail", point.Fail, func(step *point.Step) { step.Err = err })
}

// Do calls f on a goroutine of the test's body, for any other fault. The host's call is suspended
// until f returns, while all other goroutines keep running. Use [time.AfterFunc] for what is to
// happen later. The test gets a notice if its body returns before f does.
func (s *Scenario) Do(f func()) *Scenario {
	if f == nil {
		panic("dst: Do: expected a function, found nil")
	}
	return s.choose("Do", point.Custom, func(*point.Step) { s.do = f })
}

// For ends a crash, power loss, stop, pause or partition after d: the host boots or resumes, or the
// links are restored. Without it the fault lasts until the test ends it, as with [World.HealAll].
func (s *Scenario) For(d time.Duration) *Scenario {
	if d <= 0 {
		panic(fmt.Sprintf("dst: For(%v): expected a positive duration", d))
	}
	return s.edit("For", func(step *point.Step) { step.For = d })
}

// On applies a crash, power loss, stop, pause or partition to these hosts, instead of the point's.
func (s *Scenario) On(hosts ...string) *Scenario {
	return s.edit("On", func(step *point.Step) { step.Hosts = s.w.mustExist("On", hosts) })
}

// Later lets the host continue at the point, and begins the fault d after it.
func (s *Scenario) Later(d time.Duration) *Scenario {
	return s.edit("Later", func(step *point.Step) { step.Later = d })
}

// mustExist returns a copy of some names, and panics unless they are those of hosts.
func (w *World) mustExist(method string, names []string) []string {
	for _, name := range names {
		if w.lookup(name) == nil {
			panic(fmt.Sprintf("dst: %s: there is no host %q; declare it first", method, name))
		}
	}
	return slices.Clone(names)
}

// lookup returns the host with a name, or nil.
func (w *World) lookup(name string) *Host {
	if i := slices.IndexFunc(w.hosts, func(h *Host) bool { return h.name == name }); i >= 0 {
		return w.hosts[i]
	}
	return nil
}

// scenarioPatience is how long Scenario.Wait waits for a point, in virtual time.
const scenarioPatience = 10 * time.Minute

// Wait blocks until the fault has happened, and has ended if it has a duration; likewise for the
// scenarios before it. It then waits for restarted hosts as [Faults.Wait] does. If the point is not
// reached within ten minutes of virtual time, the seed ends as with [World.Fatalf].
func (s *Scenario) Wait() {
	s.w.in()
	if s.previous != nil {
		s.previous.Wait()
	}
	select {
	case <-s.over:
	case <-time.After(scenarioPatience): //dst:ignore wallclock virtual: it runs in a world
		f, failed, reached := s.verdict()
		if !reached && failed {
			s.w.fatal(f)
		} else if !reached {
			return
		}
		<-s.over
	}
	s.w.awaitRecovery()
}
