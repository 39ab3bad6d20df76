// Package hostdeps imports the packages that the simulator uses on a host's goroutines, outside of
// kernel context. Every process initializes them, in addition to those of its own program.
//
// The other imports of packages dst and world have no variables in a process, unless its program imports them
// too, or uses a function of package dst whose signature refers to them. The simulator may
// otherwise use them only in the test itself and in kernel context.
package hostdeps

import (
	_ "math/rand/v2"  // for World.Rand
	_ "os/signal"     // for Embed
	_ "path/filepath" // for the positions of callers

	_ "github.com/dstkit/dst/internal/event"       // for failures
	_ "github.com/dstkit/dst/internal/fault/chaos" // for the methods of Faults
	_ "github.com/dstkit/dst/internal/kernel"      // for system calls and time zones
)
