package world

import (
	"time"
)

// Breakpoint is what -dst.stop calls.
var Breakpoint = &breakpoint

// These are called in kernel context.
var (
	TimeoutsOf   = func(h *Host) []time.Duration { return chaosHost{h.m, h}.Timeouts() }
	EndsSessions = (*Host).endsSessions
	EndSession   = (*Host).endSession
)
