package leaks

import (
	"time"

	"github.com/dstkit/dst/internal/event"
)

// A Proof shows that one resource will never be released, so that its leak needs no growth.
type Proof struct {
	Evidence string

	// Holds judges a resource of a census that directly follows a garbage collection. A wait that began
	// before overdue has outlasted the check's patience.
	Holds func(r Resource, overdue time.Duration) bool
}

// Proofs lists all proofs.
var Proofs = []Proof{
	{"nothing refers to it any more, so nothing can close it but the garbage collector", unreferenced},
	{"nothing can wake it any more", unwakeable},
	{"its mutex is never unlocked", lockedOut},
}

func unreferenced(r Resource, _ time.Duration) bool {
	return r.Descriptor != nil && r.Descriptor.Collected
}

// unwakeable does not apply to an empty select, with which a program blocks forever on purpose.
func unwakeable(r Resource, _ time.Duration) bool {
	return r.Goroutine != nil && r.Goroutine.Lost && r.Goroutine.State != "select (no cases)"
}

func lockedOut(r Resource, overdue time.Duration) bool {
	return r.Locking() && r.Goroutine.Since < overdue
}

// Locking reports whether r is a goroutine that is blocked on a mutex.
func (r Resource) Locking() bool {
	return r.Goroutine != nil && (&event.Goroutine{Reason: r.Goroutine.State}).Locking()
}
