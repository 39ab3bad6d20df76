// Package server has what the ready-made servers, such as simpostgres and simredis, have in common.
package server

import (
	"fmt"
	"strconv"
	"time"

	"github.com/dstkit/dst"
)

// ParsePort parses the value of a setting that is a port.
func ParsePort(text string) (uint16, error) {
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil || port == 0 {
		return 0, fmt.Errorf("expected a port from 1 to 65535, found %q", text)
	}
	return uint16(port), nil
}

// Timeout is how long a server may take to reach a state, in virtual time.
const Timeout = 5 * time.Minute

// Await polls until reached returns true, and reports whether it did before [Timeout]. The interval
// doubles from a millisecond up to maxInterval.
func Await(w *dst.World, maxInterval time.Duration, reached func() bool) bool {
	deadline := w.Elapsed() + Timeout
	for interval := time.Millisecond; !reached(); interval = min(2*interval, maxInterval) {
		if w.Elapsed() > deadline {
			return false
		}
		time.Sleep(interval) //dst:ignore wallclock virtual: it runs in a world
	}
	return true
}
