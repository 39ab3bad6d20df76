package leaks

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
)

// A Proof shows that one resource will never be released, so that its leak needs no growth.
type Proof struct {
	Evidence string

	// Holds judges a resource of a census that directly follows a garbage collection. A wait that began
	// before overdue has outlasted the check's patience.
	Holds func(r *Resource, overdue time.Duration) bool
}

// Proofs lists all proofs.
var Proofs = []Proof{
	{"nothing refers to it any more, so nothing can close it but the garbage collector", unreferenced},
	{"nothing can wake it any more", unwakeable},
	{"its mutex is never unlocked", lockedOut},
}

// Prove returns the first leak among some classes for which one of [Proofs] holds.
func (c Census) Prove(suspects []Class, overdue time.Duration) (leak Leak, proven bool) {
	goroutines := slices.DeleteFunc(slices.Clone(suspects), func(class Class) bool { return class.Kind != Goroutine })
	for _, class := range suspects {
		for _, proof := range Proofs {
			i := slices.IndexFunc(c[class], func(r *Resource) bool { return proof.Holds(r, overdue) })
			if i < 0 {
				continue
			}
			r := c[class][i]
			leak = Leak{Resource: r, Evidence: proof.Evidence}
			if class.Kind == Goroutine { // the proof for a descriptor shows that nothing keeps it
				leak.Resource = c.Cause(r, goroutines)
			}
			if !proof.Holds(leak.Resource, overdue) {
				leak.Evidence = fmt.Sprintf("%s waits for it, and %s", r.Innermost().Func(), proof.Evidence)
			}
			leak.Count = len(c[leak.Class])
			return leak, true
		}
	}
	return Leak{}, false
}

// Senders returns the classes with a goroutine that is blocked in a send. They are suspects even if the quiet state
// had them too. Programs wait forever on purpose in a receive, but not in a send.
func (c Census) Senders() []Class {
	isSending := func(r *Resource) bool {
		return r.Goroutine != nil && (&event.Goroutine{Reason: r.Goroutine.State}).Sending()
	}
	return c.Levels().Select(func(class Class) bool { return slices.ContainsFunc(c[class], isSending) })
}

func unreferenced(r *Resource, _ time.Duration) bool {
	return r.Descriptor != nil && r.Descriptor.Collected
}

// unwakeable does not apply to an empty select, with which a program blocks forever on purpose.
func unwakeable(r *Resource, _ time.Duration) bool {
	return r.Goroutine != nil && r.Goroutine.Lost && r.Goroutine.State != "select (no cases)"
}

func lockedOut(r *Resource, overdue time.Duration) bool {
	return r.Locking() && r.Goroutine.Since < overdue
}

// Locking reports whether r is a goroutine that is blocked on a mutex.
func (r *Resource) Locking() bool {
	return r.Goroutine != nil && (&event.Goroutine{Reason: r.Goroutine.State}).Locking()
}
