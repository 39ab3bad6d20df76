package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// LeaseCalls describes, for [Of], one lease or lock. [oracle.Lease] lists its guarantees. Each attempt
// to acquire it has a new owner, whose later calls may go to any node. After the faults, the lease has to
// become available again, within twice its TTL and 30 seconds.
type LeaseCalls[C any] struct {
	// Acquire returns false if another owner has the lease, before ctx is done. The token is 0 if the
	// service has none.
	Acquire func(ctx context.Context, c C, owner string) (token int64, acquired bool, err error)

	// Release does nothing, and returns nil, unless the owner has the lease. It is also called after an
	// Acquire that has failed, after the lease has expired, and more than once.
	Release func(ctx context.Context, c C, owner string) error

	// Renew is optional. It restarts the time to live, or returns false if the owner has lost the lease.
	Renew func(ctx context.Context, c C, owner string) (held bool, err error)

	// TTL is the time to live that these calls request, or 0 for a lock that never expires. One or two
	// seconds find the most bugs. To allow for wrong clocks, the lease may end up to 300 ms early.
	TTL time.Duration
}

type leaseLoad[C any] struct {
	driver[C]
	calls LeaseCalls[C]
	model *oracle.Lease
	waits atomic.Int64 // numbers the owners of serve

	mu      sync.Mutex
	holders []holder // that may have the lease, or believe so
	unsure  []string // owners whose Acquire has failed, and may still take place
}

// A holder is an owner that has yet to release the lease.
type holder struct {
	owner   string
	until   time.Duration // when it wants to release the lease
	renewAt time.Duration // from when it renews the lease
}

var errTaken = errors.New("the lease is taken, or its owner has lost it")

func (calls LeaseCalls[C]) start(d driver[C]) Plan {
	require("LeaseCalls", "Acquire", calls.Acquire != nil)
	require("LeaseCalls", "Release", calls.Release != nil)
	if calls.TTL != 0 && calls.TTL < 100*time.Millisecond { // it could expire between two calls
		panic(fmt.Sprintf("cluster: LeaseCalls: expected a TTL of at least 100ms, or 0 for a lock that never expires, found %v", calls.TTL))
	}
	l := &leaseLoad[C]{driver: d, calls: calls, model: oracle.NewLease(calls.TTL - min(clockError, calls.TTL/2))}
	reader := &quorumReader[C]{driver: d}
	return Plan{
		Ops:  []dst.Op{{Name: "lease acquire", Weight: 55, Do: l.acquireOp}, {Name: "lease renew or release", Weight: 45, Do: l.holdOp}},
		Goal: "the lease becomes available", Check: l.model.Check,
		CatchUp: func(nodes []*Node) func() error { return l.timeExpiry(reader.each(nodes, l.serve)) },
	}
}

// acquireOp plans a short tenure for most owners. The others outlive their TTL, and some of them stall.
func (l *leaseLoad[C]) acquireOp(ctx context.Context, call dst.Call) error {
	random := l.w.Rand()
	h := holder{owner: "owner-" + valueOf(call)}
	if random.IntN(3) == 0 {
		tenure := time.Duration(random.Int64N(int64(3 * max(l.calls.TTL, time.Second))))
		h.until = l.w.Elapsed() + tenure
		h.renewAt = l.w.Elapsed() + time.Duration(random.Float64()*float64(tenure))
	}
	return unlessTaken(l.acquire(l.from(ctx, call.Client), h))
}

// unlessTaken drops the error of a call that has worked, but has met another owner.
func unlessTaken(err error) error {
	if errors.Is(err, errTaken) {
		return nil
	}
	return err
}

func (l *leaseLoad[C]) acquire(via route[C], h holder) error {
	type grant struct {
		token    int64
		acquired bool
	}
	err := l.model.Acquire(h.owner, func() (int64, error) {
		g, err := fetch(via, func(ctx context.Context, c C) (g grant, err error) {
			g.token, g.acquired, err = l.calls.Acquire(ctx, c, h.owner)
			return g, err
		})
		if err == nil && !g.acquired {
			err = errTaken
		}
		return g.token, err
	})

	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case err == nil:
		l.holders = append(l.holders, h)
	case !errors.Is(err, errTaken) && !oracle.IsNotDone(err):
		l.holders = append(l.holders, holder{owner: h.owner})
		l.unsure = append(l.unsure, h.owner)
	}
	return err
}

// holdOp makes the calls of the holders that are due.
func (l *leaseLoad[C]) holdOp(ctx context.Context, call dst.Call) error {
	const maxCalls = 4
	via := l.from(ctx, call.Client)
	now := l.w.Elapsed()
	l.mu.Lock()
	holders := slices.Clone(l.holders[:min(len(l.holders), maxCalls)])
	l.mu.Unlock()
	for _, h := range holders {
		var err error
		switch {
		case now >= h.until:
			err = l.release(via, h.owner)
		case now >= h.renewAt && l.calls.Renew != nil:
			err = unlessTaken(l.renew(via, h.owner))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *leaseLoad[C]) renew(via route[C], owner string) error {
	return l.model.Renew(owner, func() error {
		held, err := fetch(via, func(ctx context.Context, c C) (bool, error) { return l.calls.Renew(ctx, c, owner) })
		if err == nil && !held {
			err = errTaken
		}
		return err
	})
}

func (l *leaseLoad[C]) release(via route[C], owner string) error {
	err := l.model.Release(owner, func() error {
		return via.send(func(ctx context.Context, c C) error { return l.calls.Release(ctx, c, owner) })
	})
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.holders = slices.DeleteFunc(l.holders, func(h holder) bool { return h.owner == owner })
	}
	return err
}

// cycle makes each call of the lease once.
func (l *leaseLoad[C]) cycle(via route[C], owner string) error {
	if err := l.acquire(via, holder{owner: owner}); err != nil {
		return err
	}
	if l.calls.Renew == nil {
		return l.release(via, owner)
	}
	renewErr := l.renew(via, owner)
	if err := l.release(via, owner); err != nil || renewErr == nil {
		return err
	}
	return fmt.Errorf("renewal: %w", renewErr)
}

// serve returns nil if a node hands out the lease, or responds that a client has it. After the faults, a
// lease has to expire by itself, and a lock has to be free once all its owners have released it.
func (l *leaseLoad[C]) serve(n *Node) error {
	cycle := func() error { return l.cycle(l.to(n), fmt.Sprint("owner-", n.Name(), l.waits.Add(1))) }
	err := cycle()
	if !l.Healed() {
		return unlessTaken(err)
	}
	if err == nil {
		if err = cycle(); err != nil {
			err = fmt.Errorf("just after a release: %w", err)
		}
	}
	expiresInTime := l.calls.TTL > 0 && l.calls.TTL < l.Spec().Load.Patience/4
	if err != nil && !oracle.IsNotDone(err) && !expiresInTime {
		l.releaseAll(l.to(n))
	}
	return err
}

// timeExpiry returns poll with a check that the lease does not outlast its TTL by far.
func (l *leaseLoad[C]) timeExpiry(poll func() error) func() error {
	const grace = 30 * time.Second
	var takenSince, takenFor time.Duration
	return func() error {
		err := poll()
		switch {
		case errors.Is(err, errTaken):
			takenSince = cmp.Or(takenSince, l.w.Elapsed())
			takenFor = l.w.Elapsed() - takenSince
		case err != nil:
			takenSince = 0
		case l.calls.TTL > 0 && takenFor > 2*l.calls.TTL+grace:
			l.w.Failf("expiry violated: after the faults, a lease with a TTL of %v stayed taken for %v", l.calls.TTL, takenFor.Round(time.Second))
		}
		return err
	}
}

func (l *leaseLoad[C]) releaseAll(via route[C]) {
	l.mu.Lock()
	owners := slices.Clone(l.unsure)
	for _, h := range l.holders {
		owners = append(owners, h.owner)
	}
	l.mu.Unlock()
	for _, owner := range owners {
		_ = l.release(via, owner) // the wait tries again
	}
}
