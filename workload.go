package dst

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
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
}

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

// withDefaults validates l and fills in its zero fields.
func (l Workload) withDefaults() (Workload, error) {
	if l.Clients < 0 || l.Until < 0 || l.Interval < 0 || l.Timeout < 0 {
		return l, fmt.Errorf("expected positive values, or zero for the defaults, found Workload%+v", l)
	}
	const forever = longestWait / 4 // sums of these do not overflow
	return Workload{
		Clients:  cmp.Or(l.Clients, 3),
		Until:    min(cmp.Or(l.Until, 30*time.Second), forever),
		Interval: min(cmp.Or(l.Interval, 250*time.Millisecond), forever),
		Timeout:  min(cmp.Or(l.Timeout, 5*time.Second), forever),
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
