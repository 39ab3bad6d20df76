package dst

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/world"
)

// A Workload configures the clients of [Host.Clients]. All durations are virtual time.
type Workload struct {
	// Clients is the number of concurrent clients. Zero means 3.
	Clients int

	// Until is how long clients start operations, from the call. Zero means 30 seconds, as in [Chaos].
	Until time.Duration

	// Interval is the length of a round, in which each idle client starts one operation. In half of
	// the rounds all clients start at once, so that even fast operations overlap. Zero means 250 ms.
	Interval time.Duration

	// Timeout sets the deadline of an operation's context. An operation that has not returned after
	// twice this time counts as failed, and keeps running while its client moves on. Zero means
	// 5 seconds.
	Timeout time.Duration

	// Checks turns on ready-made checks, such as [AllChecks]. [Clients.Wait] then also waits for the
	// end of [World.Chaos]. With [NoLeaks], call [Host.Clients] before Chaos: it first runs each
	// operation until that succeeds for each client, and notes what the hosts hold.
	Checks Checks

	// Patience is how long each of those checks waits after the faults. Zero means 3 minutes.
	Patience time.Duration

	// FixedMix keeps all operations in the workload to its end. Otherwise, with [Recovers], a third of
	// the seeds run only one or two of them in the second half.
	FixedMix bool
}

// Checks is a set of ready-made checks, for [Workload.Checks]:
//
//	dst.AllChecks                  // what every service owes its users
//	dst.AllChecks &^ dst.Deadlines // for a client that takes no context
//
// The checks that wait do so for [Workload.Patience]. Time does not count while TCP has yet to give
// up on a broken connection, which can take a quarter of an hour.
type Checks uint32

const (
	// Returns checks that every operation has returned after the faults.
	Returns = Checks(workload.Returns)

	// Deadlines checks that every operation returns within 5 seconds of its context's deadline. Time
	// does not count while a host on which it runs is paused, or while Chaos affects that host's disk.
	// An operation may also wait for the open function of [Embed], for [Workload.Patience].
	Deadlines = Checks(workload.Deadlines)

	// Recovers checks that the service is as good after the faults as without them. Each operation must
	// succeed again for each client, and under concurrent load no error may last that a fault-free run
	// does not have. Some seeds check that with only one or two operations: see [Workload.FixedMix].
	Recovers = Checks(workload.Recovers)

	// NoLeaks checks, when the body has returned, that no host leaks goroutines, connections or files.
	// If a host holds more than before the faults, the check repeats the workload and the faults: a pool
	// levels off, and a leak keeps growing. What nothing can wake or close any more is a leak at once.
	// [AllowLeak] exempts a function. Hosts of [Command] and ready-made servers are not checked. For
	// [Executable], only descriptors are.
	NoLeaks = Checks(workload.NoLeaks)

	// Stops checks that each stop of a host ends it within its [Host.StopTimeout], without an error or a
	// nonzero status, and without cutting a request that http.Server.Shutdown waits for. That applies to the
	// stops of Chaos and of the test, unless a fault excuses them: see [RestartOnFailure]. Last, it stops the
	// hosts itself, in the reverse order of their declaration. Hosts of [Command] and ready-made servers are left out.
	Stops = Checks(workload.Stops)

	// AllChecks holds all of the checks above.
	AllChecks = Returns | Deadlines | Recovers | NoLeaks | Stops
)

// An Op is an operation that the clients of [Host.Clients] choose from.
type Op struct {
	Name   string // identifies the operation in reports
	Weight int    // its relative frequency, at most a million; zero means 1

	// Do performs the operation on a goroutine of the host. Errors are expected under faults, so
	// they are only logged. To fail the seed on a wrong response, call [World.Failf] or use an oracle.
	Do func(ctx context.Context, c Call) error
}

// A Call identifies one execution of an [Op].
type Call struct {
	Client int // from 0 to Workload.Clients-1

	// ID is positive and unique in the world, which makes it a good value to write. It stays the
	// same when minimization drops other operations, as do the numbers from [World.Rand].
	ID int
}

// config validates l and fills in its zero fields.
func (l Workload) config() (workload.Config, error) {
	if l.Clients < 0 || l.Until < 0 || l.Interval < 0 || l.Timeout < 0 || l.Patience < 0 {
		return workload.Config{}, fmt.Errorf("expected positive values, or zero for the defaults, found Workload%+v", l)
	}
	if l.Checks&^AllChecks != 0 {
		return workload.Config{}, fmt.Errorf("expected Checks such as dst.AllChecks &^ dst.Stops, found %#x", l.Checks)
	}
	const forever = world.LongestWait / 4 // sums of these do not overflow
	return workload.Config{
		Clients:  cmp.Or(l.Clients, 3),
		Until:    min(cmp.Or(l.Until, 30*time.Second), forever),
		Interval: min(cmp.Or(l.Interval, 250*time.Millisecond), forever),
		Timeout:  min(cmp.Or(l.Timeout, 5*time.Second), forever),
		Checks:   workload.Checks(l.Checks),
		FixedMix: l.FixedMix,
		Patience: min(cmp.Or(l.Patience, 3*time.Minute), forever),
	}, nil
}

func checkOps(ops []Op) error {
	const maxWeight = 1_000_000
	if len(ops) == 0 {
		return errors.New("expected at least one Op, found none")
	}
	for i, op := range ops {
		switch {
		case op.Name == "":
			return fmt.Errorf("operation %d of %d needs a Name", i+1, len(ops))
		case op.Do == nil:
			return fmt.Errorf("operation %q needs a Do function", op.Name)
		case op.Weight < 0 || op.Weight > maxWeight:
			return fmt.Errorf("operation %q: expected a Weight from 0 to %d, found %d", op.Name, maxWeight, op.Weight)
		case slices.ContainsFunc(ops[:i], func(other Op) bool { return other.Name == op.Name }):
			return fmt.Errorf("two operations are named %q; rename one", op.Name)
		}
	}
	return nil
}

// Clients controls the workload that [Host.Clients] started.
type Clients world.Clients

func (c *Clients) impl() *world.Clients { return (*world.Clients)(c) }

// Clients starts concurrent clients on the host and returns at once; [Clients.Wait] blocks until
// they finish. Each client runs one operation at a time, chosen at random by weight. When a seed
// fails, minimization drops the operations that the failure does not need.
//
// The seed fails if no operation succeeds, because its checks would then hold trivially. Since
// [World.Chaos] can keep a correct service unavailable, clients without any success keep trying
// until about 30 seconds after it ends, for at most 10 extra minutes. The test gets a notice if, in
// most of its seeds, 90% of the operations or more fail.
//
// Operations fail while the host is down, and resume when it boots. Clients must be called from the
// test's body. It panics if the host is down, or if load or ops are invalid.
func (h *Host) Clients(load Workload, ops ...Op) *Clients {
	config, err := load.config()
	if err := cmp.Or(err, checkOps(ops)); err != nil {
		panic("dst: Clients: " + err.Error())
	}
	var operations []workload.Op
	for _, op := range ops {
		do := func(ctx context.Context, c workload.Call) error { return op.Do(ctx, Call(c)) }
		operations = append(operations, workload.Op{Name: op.Name, Weight: cmp.Or(op.Weight, 1), Do: do})
	}
	return (*Clients)(h.impl().Clients(config, operations))
}

// Wait blocks until all clients have finished. If no operation succeeded, the seed ends as with
// [World.Fatalf]; after [World.Chaos], Wait first retries them for [Workload.Patience]. With
// [Workload.Checks], Wait also blocks like [Faults.Wait], and makes the checks [Returns] and [Recovers].
func (c *Clients) Wait() { c.impl().Wait() }

// Stop ends the workload early, as if Until had passed, and then blocks like [Clients.Wait].
func (c *Clients) Stop() { c.impl().Stop() }

// Succeeded returns how often the named operation has returned nil so far, including the calls that
// [Workload.Checks] makes. It panics if the workload has no such operation.
func (c *Clients) Succeeded(name string) int { return c.impl().Succeeded(name) }
