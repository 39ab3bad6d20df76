package a

import (
	"context"
	"net"
	"time"

	"other/wallclock/lib"
)

func limit(c net.Conn) error { return c.SetReadDeadline(time.Now().Add(time.Second)) } // ok: a deadline

func limitBoth(ctx context.Context, c net.Conn) (context.Context, func()) {
	end := time.Now().Add(time.Second) // ok: used for nothing else
	c.SetDeadline(end)
	return context.WithDeadline(ctx, end)
}

func limitAndTell(c net.Conn) time.Time {
	end := time.Now().Add(time.Second) // want `limitAndTell → time.Now`
	c.SetDeadline(end)
	return end
}

// Directives stay in use where there is no finding any more.
func oldDirectives(c net.Conn) {
	c.SetDeadline(time.Now()) //dst:ignore wallclock a deadline
	lib.Wait(1)               //dst:ignore wallclock a dependency
}

func withCause(ctx context.Context, cause error) (context.Context, func()) {
	return context.WithDeadlineCause(ctx, time.Now().Add(time.Second), cause) // ok: a deadline
}

type idler struct{}

func (idler) SetDeadline() {}

func withoutArguments(i idler) { i.SetDeadline() } // ok: no clock
