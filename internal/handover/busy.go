package handover

import (
	"errors"
	"syscall"
	"time"
)

// AfterWriters calls exec, and again for as long as its executable is open for writing. Go commands
// that build the dst command at the same time all write one file in their cache, without a lock.
//
//dst:ignore wallclock no simulator runs in this binary
func AfterWriters(exec func() error) error {
	const (
		patience = time.Minute
		pause    = 10 * time.Millisecond
	)
	deadline := time.Now().Add(patience)
	for {
		err := exec()
		if !errors.Is(err, syscall.ETXTBSY) || time.Now().After(deadline) {
			return err
		}
		time.Sleep(pause)
	}
}
