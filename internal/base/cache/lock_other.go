//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly)

package cache

import "os"

// These systems have no flock, and run no simulations. Entries are not kept open there, because
// Windows cannot rename or remove an open file.
const canLock = false

func lock(*os.File, lockMode) error { return nil }
