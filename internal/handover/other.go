//go:build !linux && !darwin

package handover

import "os"

func lock(*os.File) {}

// Start returns, since no simulation can be started from this system.
func Start() {}
