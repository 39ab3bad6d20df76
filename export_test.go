package dst

import (
	"time"

	"github.com/dstkit/dst/internal/event/trial"
)

// RunRequest runs one seed without a harness.
func RunRequest(body func(*World), seed uint64, how trial.Request) *trial.Outcome {
	return (&simulation{body: body}).Run(seed, how)
}

// Breakpoint is what -dst.stop calls.
var Breakpoint = &breakpoint

// These are called in kernel context.
var (
	TimeoutsOf   = func(h *Host) []time.Duration { return chaosHost{h.m, h}.Timeouts() }
	EndsSessions = (*Host).endsSessions
	EndSession   = (*Host).endSession
)
