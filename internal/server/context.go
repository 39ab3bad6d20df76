package server

import "github.com/dstkit/dst/sched"

// Atomically calls f in kernel context, where lazily filled state cannot affect the run.
func Atomically(f func()) {
	sched.Enter()
	defer sched.Leave()
	f()
}

// Blocking is called in kernel context, and calls f outside of it. It returns to that context even
// if f ends the goroutine.
func Blocking(f func()) {
	sched.Leave()
	defer sched.Enter()
	f()
}
