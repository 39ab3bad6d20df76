//go:build !unix

package cpu

import "time"

// Own returns zero, since the CPU time is unknown on this system.
func Own() time.Duration { return 0 }

// Total is like Own.
func Total() time.Duration { return 0 }
