package dst

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/sched"
)

// A Point is a moment in a host's work, just before or after it sends or receives a message or uses
// a file. [World.At] scripts a fault there. The flag -dst.points lists the points of a test.
//
// A point selects messages and files by a pattern, in which "*" or "{name}" stands for any text
// without a slash, and "{name...}" for any text:
//
//	kv.AfterResponse("PUT /{key}")          // HTTP
//	kv.AfterRequest("/store.KV/Put")        // gRPC
//	api.BeforeRequest("INSERT INTO orders") // SQL: a verb and the first table
//	api.BeforeRequest("COMMIT").To("db")
//	kv.BeforeFile(dst.FileSync, "*.log")    // in any directory
//
// A pattern for a message may leave out the last words of its name, and "*" selects all messages.
// A response has the name of its request. Messages between two sockets of one host have no points.
type Point struct {
	host *Host
	step point.Step
}

// A FileOp is an operation on a file, for [Host.BeforeFile] and [Host.AfterFile].
type FileOp uint16

// The operations on files.
const (
	FileCreate   = FileOp(point.Create)   // a new file, directory or link
	FileTruncate = FileOp(point.Truncate) // also opening an existing file with O_TRUNC
	FileWrite    = FileOp(point.Write)
	FileSync     = FileOp(point.Sync)   // of a file or a directory
	FileRename   = FileOp(point.Rename) // the pattern applies to the new path
	FileRemove   = FileOp(point.Remove)
	FileRead     = FileOp(point.Read) // only for BeforeFile
)

// BeforeRequest returns the point at which the host is about to send a request or a datagram.
func (h *Host) BeforeRequest(pattern string) Point {
	return h.point(point.Place{Op: point.Send, Pattern: pattern})
}

// AfterRequest returns the point at which the host has just sent or received a request or a datagram.
func (h *Host) AfterRequest(pattern string) Point {
	return h.point(point.Place{After: true, Op: point.Messages, Pattern: pattern})
}

// BeforeResponse returns the point at which the host is about to send the response to a request.
func (h *Host) BeforeResponse(pattern string) Point {
	return h.point(point.Place{Op: point.Send, Response: true, Pattern: pattern})
}

// AfterResponse returns the point at which the host has just sent or received the response to a request.
func (h *Host) AfterResponse(pattern string) Point {
	return h.point(point.Place{After: true, Op: point.Messages, Response: true, Pattern: pattern})
}

// AfterConnect returns the point at which the host has just begun to open a TCP connection to a
// server, whose name may be a pattern.
func (h *Host) AfterConnect(server string) Point {
	return h.point(point.Place{After: true, Op: point.Connect, Pattern: server})
}

// BeforeFile returns the point at which the host is about to perform an operation on a file. A
// pattern that does not start with a slash selects the last elements of a path.
func (h *Host) BeforeFile(op FileOp, pattern string) Point {
	return h.point(point.Place{Op: op.check(point.Changes | point.Read), Pattern: pattern})
}

// AfterFile is like [Host.BeforeFile], for the point at which the operation has just succeeded.
func (h *Host) AfterFile(op FileOp, pattern string) Point {
	return h.point(point.Place{After: true, Op: op.check(point.Changes), Pattern: pattern})
}

// BeforeLine returns the point at which a goroutine of the host has got to a line of a Go program, and
// is about to use a lock, a channel, an atomic variable or a system call there or in a function that
// the line calls. The pattern is the name of a function, and the number of lines after its first:
//
//	kv.BeforeLine("raft.go:dispatchLogs+4") // the file is optional, and a method has no type
//	kv.BeforeLine("dispatchLogs+*")         // any line of it
//	kv.BeforeLine("serve.func+2")           // two lines into a function literal within serve
//
// The first such operation of a call counts for the line of that call, and not for one in the callee.
func (h *Host) BeforeLine(pattern string) Point {
	if err := point.CheckLine(pattern); err != nil {
		panic("dst: BeforeLine: " + err.Error())
	}
	return h.point(point.Place{Op: point.Run, Pattern: pattern})
}

func (op FileOp) check(allowed point.Op) point.Op {
	if op == 0 || op&(op-1) != 0 || point.Op(op)&^allowed != 0 {
		panic(fmt.Sprintf("dst: expected one operation such as dst.FileSync, found %#x; dst.FileRead is only for BeforeFile", uint16(op)))
	}
	return point.Op(op)
}

func (h *Host) point(p point.Place) Point {
	if p.Host = h.name; p.Pattern == "" {
		panic(fmt.Sprintf(`dst: expected a pattern for a point of host %q, found an empty one; "*" selects everything`, h.name))
	}
	return Point{h, point.Step{Place: p}}
}

// To narrows a point to the messages that its host sends to another host, whose name may be a pattern.
func (p Point) To(host string) Point { return p.towards("To", point.Send, host) }

// From narrows a point to the messages that its host has received from another host, whose name may
// be a pattern. It applies to [Host.AfterRequest] and [Host.AfterResponse].
func (p Point) From(host string) Point { return p.towards("From", point.Receive, host) }

func (p Point) towards(method string, op point.Op, peer string) Point {
	if p.step.Op&op == 0 {
		panic(fmt.Sprintf("dst: %s: expected a point at which a host %v a message, found the point %v", method, op, p))
	}
	p.step.Op, p.step.Peer = op, peer
	return p
}

// Nth selects the nth time that the host gets to the point, instead of the first. It panics if n is
// not positive.
func (p Point) Nth(n int) Point {
	if n < 1 {
		panic(fmt.Sprintf("dst: Nth(%d): expected at least 1", n))
	}
	p.step.Nth = n
	return p
}

// String returns a text such as `before kv syncs "state.json"`.
func (p Point) String() string { return p.step.Place.String() }

// A Scenario scripts one fault at a [Point]. Its methods choose the fault, and return the scenario:
//
//	w.At(kv.AfterResponse("PUT /{key}")).PowerLoss().For(time.Second)
//
// Call them in one statement with [World.At], before the point can be reached. They panic if the
// fault does not fit the point, or if the scenario already has one.
type Scenario struct {
	w     *World
	state *script.Scenario
}

// At starts a scenario, which waits for the next time that a host gets to p. The host's call is
// suspended there until the fault has begun, so that the fault hits exactly that point.
//
// The seed fails if the body returns and p has not been reached. The failure lists the points that
// the host did reach. A scenario can run beside [World.Chaos], whose limits do not apply to it.
func (w *World) At(p Point) *Scenario { return w.newScenario(p, nil) }

// Then starts a further scenario, which waits for p from the moment that this one's fault begins.
func (s *Scenario) Then(p Point) *Scenario { return s.w.newScenario(p, s.state) }

func (w *World) newScenario(p Point, previous *script.Scenario) *Scenario {
	w.in()
	if p.host == nil || p.host.w != w {
		panic(`dst: At: expected a point of a host of this world, such as w.Host("kv").AfterResponse("PUT /{key}")`)
	}
	place := event.Innermost(event.Callers())
	sched.Enter()
	defer sched.Leave()
	points := w.faults.trackPoints(p.step.Op)
	if p.step.Op == point.Run {
		chaosHost{p.host.m, p.host}.WatchLines(true)
	}
	return &Scenario{w, w.faults.scenarios.Add(points, p.step, place, previous)}
}

// edit changes the scenario's step for a method.
func (s *Scenario) edit(method string, change func(*point.Step)) *Scenario {
	s.w.in()
	sched.Enter()
	defer sched.Leave()
	if err := s.state.Edit(method, change); err != nil {
		panic(fmt.Sprintf("dst: %s: %v", method, err))
	}
	return s
}

// choose sets the scenario's fault.
func (s *Scenario) choose(method string, kind point.Kind, change func(*point.Step)) *Scenario {
	return s.edit(method, func(step *point.Step) {
		if s.state.Fault != "" {
			panic(fmt.Sprintf("dst: %s: the scenario already has the fault %s; add another with Then, or combine several in Do", method, s.state.Fault))
		}
		if !kind.OnCall() && !kind.OnConnection() { // it cannot wait for a stall under a lock to end
			s.w.sw.StallUnderLocks(false)
		}
		if s.state.Fault, step.Kind = method, kind; change != nil {
			change(step)
		}
	})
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
	return s.choose("Partition", point.Partition, func(*point.Step) { s.state.Others = s.w.mustExist("Partition", from) })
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
func (s *Scenario) Delay(d time.Duration) *Scenario {
	return s.choose("Delay", point.Delay, func(step *point.Step) { step.For = d })
}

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
func (s *Scenario) Do(f func()) *Scenario {
	if f == nil {
		panic("dst: Do: expected a function, found nil")
	}
	return s.choose("Do", point.Custom, func(*point.Step) {
		s.state.Do = func() {
			defer s.w.checks.begin()()
			f()
		}
	})
}

// For ends a fault of hosts after d: they boot or resume, their links are restored, or [Fault.Heal] is
// called. Without it the fault lasts until the test ends it, as with [World.HealAll].
func (s *Scenario) For(d time.Duration) *Scenario {
	if d <= 0 {
		panic(fmt.Sprintf("dst: For(%v): expected a positive duration", d))
	}
	return s.edit("For", func(step *point.Step) { step.For = d })
}

// On applies a fault of hosts, such as a crash or a partition, to these hosts, instead of the point's.
func (s *Scenario) On(hosts ...string) *Scenario {
	return s.edit("On", func(step *point.Step) { step.Hosts = s.w.mustExist("On", hosts) })
}

// Later lets the host continue at the point, and begins the fault d after it.
func (s *Scenario) Later(d time.Duration) *Scenario {
	return s.edit("Later", func(step *point.Step) { step.Later = d })
}

// Stall keeps the goroutine at the point for d, while the others of its process run. A crash or power
// loss follows the stall, a stop begins with it, and a pause precedes it. Without a fault, the goroutine
// just continues late.
func (s *Scenario) Stall(d time.Duration) *Scenario {
	if d <= 0 {
		panic(fmt.Sprintf("dst: Stall(%v): expected a positive duration", d))
	}
	return s.edit("Stall", func(step *point.Step) { step.Stall = d })
}

// mustExist returns a copy of some names, and panics unless they are those of hosts.
func (w *World) mustExist(method string, names []string) []string {
	for _, name := range names {
		if w.hosts.lookup(name) == nil {
			panic(fmt.Sprintf("dst: %s: there is no host %q; declare it first", method, name))
		}
	}
	return slices.Clone(names)
}

// Wait blocks until the fault has happened, and has ended if it has a duration; likewise for the
// scenarios before it. It then waits for restarted hosts as [Faults.Wait] does. If the point is not
// reached within ten minutes of virtual time, the seed ends as with [World.Fatalf].
func (s *Scenario) Wait() {
	s.w.in()
	if f := s.state.Wait(); f != nil {
		s.w.status.fatal(*f)
	}
}

// checkScenarios runs when the body has returned, and reports the first scenario that has not happened.
func (fs *faults) checkScenarios() {
	sched.Enter()
	failed := fs.w.status.failed
	sched.Leave()
	if f := fs.scenarios.Missed(); f != nil && !failed {
		fs.w.status.report(true, *f)
	}
}
