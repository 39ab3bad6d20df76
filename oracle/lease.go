package oracle

import (
	"fmt"
	"sort"
	"time"
)

// A Lease is the model of a lock that expires, and may hand out fencing tokens. An owner holds it until
// it begins to release it, or until its time to live has passed since it requested or renewed it.
// The guarantees are:
//
//   - mutual exclusion: no two owners hold the lease at once.
//   - fencing: a later owner gets a higher token.
//
// Each owner makes one attempt to acquire the lease.
type Lease struct {
	h   *history[claim]
	ttl time.Duration
}

// A claim is an operation on a [Lease].
type claim struct {
	kind  kind // acquire, release, or write for a renewal
	token int64
}

func (c claim) String() string {
	switch {
	case c.kind == release:
		return "release"
	case c.kind == write:
		return "renew"
	case c.token != 0:
		return fmt.Sprint("acquire: token ", c.token)
	}
	return "acquire"
}

// NewLease returns the record of a free lease. With a ttl of 0, it never expires.
func NewLease(ttl time.Duration) *Lease {
	l := &Lease{ttl: ttl}
	l.h = newHistory(l.judge)
	return l
}

// Acquire records that an owner acquires the lease. Do returns its token, or 0 if the service has none.
// It returns an error if another owner has the lease.
func (l *Lease) Acquire(owner string, do func() (token int64, err error)) error {
	return l.h.record(owner, claim{kind: acquire}, func() (claim, error) {
		token, err := do()
		return claim{acquire, token}, err
	})
}

// Renew records that an owner restarts its time to live. Do returns an error if it has lost the lease.
func (l *Lease) Renew(owner string, do func() error) error {
	return l.h.note(owner, claim{kind: write}, do)
}

// Release records that an owner gives up the lease. That does nothing if it has lost it.
func (l *Lease) Release(owner string, do func() error) error {
	return l.h.note(owner, claim{kind: release}, do)
}

// Check returns nil if the guarantees hold so far. Otherwise the error is a [*Violation].
func (l *Lease) Check() error { return l.h.check() }

// A tenure is the time in which an owner holds the lease.
type tenure struct {
	grant   *event[claim]
	renewal *event[claim] // the last one, or the grant
	release *event[claim] // the first one, or nil

	// outlasts counts the tenures that were granted before this one can have ended. They precede it.
	outlasts int
}

// tenures returns those of all owners, in the order of their grants' returns.
func (l *Lease) tenures(all []event[claim]) (sorted []*tenure) {
	byOwner := map[string]*tenure{}
	for _, grant := range byReturn(all, func(c claim) bool { return c.kind == acquire }) {
		if byOwner[grant.client] != nil {
			panic(fmt.Sprintf("oracle: Lease: expected a new owner for each Acquire, found %q twice", grant.client))
		}
		byOwner[grant.client] = &tenure{grant: grant, renewal: grant}
		sorted = append(sorted, byOwner[grant.client])
	}
	for i, e := range all {
		switch t := byOwner[e.client]; {
		case t == nil || t.release != nil:
		case e.data.kind == release && e.outcome != failed:
			t.release = &all[i]
		case e.data.kind == write && e.outcome == done:
			t.renewal = &all[i]
		}
	}
	for _, t := range sorted {
		t.outlasts = sort.Search(len(sorted), func(i int) bool {
			other := sorted[i].grant
			released := t.release != nil && t.release.call < other.ret
			expired := l.ttl > 0 && t.renewal.at+l.ttl <= other.end
			return released || expired
		})
	}
	return sorted
}

func (l *Lease) judge(all []event[claim]) error {
	// These lists have, for each n, the one of the first n tenures that ends last or has the highest token.
	none := &tenure{grant: new(event[claim])}
	longest := []*tenure{none}
	highest := []*tenure{none}
	byToken := map[int64]*tenure{}
	for i, t := range l.tenures(all) {
		earlier := min(i, t.outlasts)
		if holder := longest[earlier]; holder.outlasts > i {
			return contradiction("mutual exclusion", "two owners hold the lease at once", holder.grant, holder.renewal, holder.release, t.grant, t.renewal)
		}
		token := t.grant.data.token
		if twin := byToken[token]; token != 0 && twin != nil {
			return contradiction("fencing", "two owners get the same token", twin.grant, t.grant)
		}
		if former := highest[earlier]; former != none && token < former.grant.data.token {
			return contradiction("fencing", "a later owner gets a lower token", former.grant, t.grant)
		}

		byToken[token] = t
		longest = append(longest, longest[i])
		if t.outlasts > longest[i].outlasts {
			longest[i+1] = t
		}
		highest = append(highest, highest[i])
		if token > highest[i].grant.data.token {
			highest[i+1] = t
		}
	}
	return nil
}
