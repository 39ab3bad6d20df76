package sched

import (
	"time"

	"github.com/dstkit/dst/internal/hook"
)

// These are the simulator's counterparts of [World.ObserveStalls] and [Machine.Stepped].
//
//nolint:unused // hook.Of reaches them through a promoted method
type (
	worldHooks = hook.Private[struct {
		ObserveStalls func(Stall) (ended func())
		Requested     func()   // set by the world, or nil: the caller sends data to a server
		WallOf        *Machine // if not nil, new machines start with its wall time

		LengthenStalls func(bound time.Duration) bool // set by SetMaxStall: see lengthenStalls
	}]
	machineHooks = hook.Private[struct{ Stepped func(d int64) }]
)
