package sched

// An AccessObserver is called in kernel context, on a goroutine that is about to use a lock, a channel
// or an atomic variable. Object identifies that within the run. For [AccessAtomic], word holds its
// first four bytes. Observing does not change the run.
type AccessObserver func(object uintptr, kind Access, word uint32)

// An Access is a kind of operation on a shared object. The runtime has the same numbers.
type Access uint8

// The kinds of access.
const (
	AccessAtomic  Access = 1 // or a method of package sync that never blocks
	AccessWait    Access = 2 // for a WaitGroup, Cond or Once
	AccessLock    Access = 3
	AccessSend    Access = 6 // or a close; a select has an access for each case
	AccessReceive Access = 7
)

// ObserveAccesses sets the world's observer of accesses. It is called before Run.
func (w *World) ObserveAccesses(o AccessObserver) { rtObserveAccesses(w.rt, o) }
