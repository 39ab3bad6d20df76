package dst

import (
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/world"
)

// A Scenario scripts one fault at a [Point]. Its methods choose the fault, and return the scenario:
//
//	w.At(kv.AfterResponse("PUT /{key}")).PowerLoss().For(time.Second)
//
// Call them in one statement with [World.At], before the point can be reached. They panic if the
// fault does not fit the point, or if the scenario already has one.
type Scenario world.Scenario

func (s *Scenario) impl() *world.Scenario { return (*world.Scenario)(s) }

// At starts a scenario, which waits for the next time that a host gets to p. The host's call is
// suspended there until the fault has begun, so that the fault hits exactly that point.
//
// The seed fails if the body returns and p has not been reached. The failure lists the points that
// the host did reach. A scenario can run beside [World.Chaos], whose limits do not apply to it.
func (w *World) At(p Point) *Scenario { return (*Scenario)(w.impl().At(p.host.impl(), p.step)) }

// Then starts a further scenario, which waits for p from the moment that this one's fault begins.
func (s *Scenario) Then(p Point) *Scenario {
	return (*Scenario)(s.impl().Then(p.host.impl(), p.step))
}

// choose sets the scenario's fault.
func (s *Scenario) choose(method string, kind point.Kind, change func(*point.Step)) *Scenario {
	return (*Scenario)(s.impl().Choose(method, kind, change))
}

// Crash kills the host's process, as [Host.Crash] does.
func (s *Scenario) Crash() *Scenario { return s.choose("Crash", point.Crash, nil) }

// PowerLoss cuts the host's power, as [Host.PowerLoss] does.
func (s *Scenario) PowerLoss() *Scenario { return s.choose("PowerLoss", point.PowerLoss, nil) }

// LoseDisk replaces the host's disk, as [Host.LoseDisk] does.
func (s *Scenario) LoseDisk() *Scenario { return s.choose("LoseDisk", point.LoseDisk, nil) }

// Stop starts a graceful stop of the host, as [Host.Stop] does.
func (s *Scenario) Stop() *Scenario { return s.choose("Stop", point.Stop, nil) }

// Pause pauses the host, as [Host.Pause] does.
func (s *Scenario) Pause() *Scenario { return s.choose("Pause", point.Pause, nil) }

// Partition cuts the links between the host and some others, or all others if none is given.
func (s *Scenario) Partition(from ...string) *Scenario {
	return (*Scenario)(s.impl().Partition(from...))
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

// Delay holds back the message that is about to be sent for d. On a TCP connection, those behind it
// wait too. A datagram is overtaken by those that follow.
func (s *Scenario) Delay(d time.Duration) *Scenario { return (*Scenario)(s.impl().Delay(d)) }

// EndSession makes a ready-made server end the session on the message's connection, as an operator
// does with pg_terminate_backend, CLIENT KILL or KILL CONNECTION.
func (s *Scenario) EndSession() *Scenario { return s.choose("EndSession", point.EndSession, nil) }

// Drop loses the datagram that is about to be sent.
func (s *Scenario) Drop() *Scenario { return s.choose("Drop", point.Drop, nil) }

// Duplicate makes the datagram that is about to be sent arrive twice. The copy takes d longer, which
// may be zero.
func (s *Scenario) Duplicate(d time.Duration) *Scenario {
	return s.choose("Duplicate", point.Duplicate, func(step *point.Step) { step.For = d })
}

// Fail makes the call at a point of [Host.BeforeFile] fail with an error such as [syscall.ENOSPC].
// A failed fsync has Linux's effect: a power loss can take the data, even after a later fsync.
// With ENOSPC, a write that extends a file across a multiple of 4 KiB stores the bytes before it.
func (s *Scenario) Fail(err syscall.Errno) *Scenario {
	if err == 0 {
		panic("dst: Fail: expected an error such as syscall.EIO, found 0")
	}
	return s.choose("Fail", point.Fail, func(step *point.Step) { step.Err = err })
}

// An SQLError is an error that PostgreSQL or MySQL returns for a statement. In PostgreSQL it aborts
// the transaction, which the client must still roll back. A COMMIT that fails has rolled back.
type SQLError string

// The errors of SQL statements.
const (
	// SQLTimeout is 57014 in PostgreSQL. In MySQL it is 1205, and the transaction stays open.
	SQLTimeout = SQLError(point.Timeout)
	// SQLDeadlock is 40P01 in PostgreSQL. In MySQL it is 1213, and the transaction is rolled back.
	SQLDeadlock = SQLError(point.Deadlock)
)

// SQLError makes the statement at a point of [Host.BeforeRequest] fail without running. Its
// connection stays open. The seed fails if the connection uses TLS, or if the statement is a ROLLBACK
// or is not the first of its batch.
func (s *Scenario) SQLError(err SQLError) *Scenario {
	if err := point.SQLError(err).Check(); err != nil {
		panic("dst: SQLError: " + err.Error())
	}
	return s.choose("SQLError", point.Reject, func(step *point.Step) { step.SQL = point.SQLError(err) })
}

// Do calls f on a goroutine of the test's body, for any other fault. The host's call is suspended
// until f returns, while all other goroutines keep running. Use [time.AfterFunc] for what is to
// happen later. If the body returns before f does, the run waits for f.
func (s *Scenario) Do(f func()) *Scenario { return (*Scenario)(s.impl().Do(f)) }

// For ends a fault of hosts after d: they boot or resume, their links are restored, or [Fault.Heal] is
// called. Without it the fault lasts until the test ends it, as with [World.HealAll].
func (s *Scenario) For(d time.Duration) *Scenario { return (*Scenario)(s.impl().For(d)) }

// On applies a fault of hosts, such as a crash or a partition, to these hosts, instead of the point's.
func (s *Scenario) On(hosts ...string) *Scenario { return (*Scenario)(s.impl().On(hosts...)) }

// Later lets the host continue at the point, and begins the fault d after it.
func (s *Scenario) Later(d time.Duration) *Scenario { return (*Scenario)(s.impl().Later(d)) }

// Stall keeps the goroutine at the point for d, while the others of its process run. A crash or power
// loss follows the stall, a stop begins with it, and a pause precedes it. Without a fault, the goroutine
// just continues late.
func (s *Scenario) Stall(d time.Duration) *Scenario { return (*Scenario)(s.impl().Stall(d)) }

// Wait blocks until the fault has happened, and has ended if it has a duration; likewise for the
// scenarios before it. It then waits for restarted hosts as [Faults.Wait] does. If the point is not
// reached within ten minutes of virtual time, the seed ends as with [World.Fatalf].
func (s *Scenario) Wait() { s.impl().Wait() }
