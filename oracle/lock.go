package oracle

import (
	"errors"
	"iter"
	"slices"
)

// A Lock is held by one client at a time. Clients are identified by name: by default that of
// their host; see [Lock.As].
type Lock struct {
	r      *recorder
	client string
}

// NewLock returns the record of a lock that nobody holds.
func NewLock() *Lock {
	l := new(Lock)
	l.r = newRecorder(l.ask)
	return l
}

// As returns the lock as the client of that name uses it.
func (l *Lock) As(client string) *Lock { return &Lock{l.r, client} }

// Acquire records that a client acquires the lock, which do carries out. If do only
// tries, and the lock was taken, it should return an error made by [NotDone].
func (l *Lock) Acquire(do func() error) error {
	return l.r.do(op{client: l.client, kind: acquire}, func() (any, error) { return nil, do() })
}

// Release records that a client releases the lock. If it does not hold it, that does nothing.
func (l *Lock) Release(do func() error) error {
	return l.r.do(op{client: l.client, kind: release}, func() (any, error) { return nil, do() })
}

// Lost records that the lock may be taken from the client from now on, though it has not
// released it: its host has crashed, or its lease has run out.
func (l *Lock) Lost() {
	l.r.do(op{client: l.client, kind: release, value: "loses the lock"}, func() (any, error) { return nil, errLost })
}

var errLost = errors.New("the lock is lost")

// Count returns how many operations succeeded, and of how many the outcome is not known.
func (l *Lock) Count() (ok, unknown int) { return l.r.count() }

// Check returns nil if no two clients held the lock at the same time. Otherwise the error
// is a [*Violation], or [*Undecided].
func (l *Lock) Check() error { return l.r.check(l.ask) }

func (l *Lock) ask(ops []op) iter.Seq[question] {
	return func(yield func(question) bool) {
		clients := numbers{nil: 0}
		for i := range ops {
			ops[i].n = clients.of(ops[i].client)
		}
		yield(question{ops, judgeLock, withoutHolds, func(o *op) string {
			if o.kind == acquire {
				return "acquire"
			}
			if o.value != nil {
				return o.value.(string)
			}
			return "release"
		}, nil})
	}
}

// judgeLock judges a lock. A state is the number of the client that holds it, or 0.
func judgeLock(ops []op, effort *budget) (verdict, []op) {
	return search(ops, effort, model{1, func(s *state, o *op) bool {
		holder := s.get(0)
		switch {
		case o.kind == acquire:
			s.set(0, o.n)
			return holder == 0
		case holder == o.n:
			s.set(0, 0)
		}
		return true
	}}), nil
}

// withoutHolds leaves out operations. A release stays if it may be needed: between an
// acquisition by its client and another one.
func withoutHolds(ops []op, gone func(*op) bool) []op {
	type client struct {
		first, last int64 // call to acquire, return of one
		acquired    int
	}
	clients := map[int]client{}
	var latest [2]int64 // the last two returns of acquisitions
	for i := range ops {
		if o := &ops[i]; o.kind == acquire && !gone(o) {
			c := clients[o.n]
			if c.acquired == 0 {
				c.first = o.call
			}
			clients[o.n] = client{c.first, max(c.last, o.ret), c.acquired + 1}
			latest = [2]int64{max(latest[0], o.ret), max(latest[1], min(latest[0], o.ret))}
		}
	}
	return slices.DeleteFunc(slices.Clone(ops), func(o op) bool {
		if o.kind == acquire {
			return gone(&o)
		}
		own := clients[o.n]
		if own.acquired == 0 || own.first > o.ret {
			return true
		}
		other := latest[0]
		if own.last == other && own.acquired == 1 {
			other = latest[1]
		}
		return other <= max(own.first, o.call)
	})
}
