package dst

import (
	"context"

	"github.com/dstkit/dst/internal/world"
)

// An Embedded is a library that runs in a host, as [Embed] has set it up.
type Embedded[T any] world.Embedded[T]

// Embed gives a host a main that holds a library, such as a store or a client:
//
//	db := dst.Embed(w.Host("app"), func() (*bolt.DB, error) { return bolt.Open("/data.db", 0o600, nil) }, (*bolt.DB).Close)
//
// Each boot calls open. After SIGTERM, the host waits for the calls of [Embedded.Do] and then calls
// stop, which may be nil. A crash calls nothing. An error of open fails the seed, unless a fault
// excuses it: see [RestartOnFailure]. An error of stop fails the check [Stops].
//
// Embed blocks until open has returned. It panics if the host has a main already, or if open is nil.
func Embed[T any](h *Host, open func() (T, error), stop func(T) error) *Embedded[T] {
	return (*Embedded[T])(world.Embed(h.impl(), open, stop))
}

// Do calls f with the library on a goroutine of its host, and returns the result of f. It waits for
// an open that is in progress. It returns an error if the host is down or stopping, or if its process
// ends during the call.
func (e *Embedded[T]) Do(f func(T) error) error { return (*world.Embedded[T])(e).Do(f) }

// Op returns an operation for [Host.Clients] that calls do through [Embedded.Do].
//
//go:noinline
func (e *Embedded[T]) Op(name string, do func(ctx context.Context, c Call, library T) error) Op {
	// If Op were inlined, these closures would be named after its caller, and count as the test's code.
	return Op{Name: name, Do: func(ctx context.Context, c Call) error {
		return e.Do(func(library T) error { return do(ctx, c, library) })
	}}
}
