package hook

import "time"

// A Pace bounds the steps that a world makes in each window of virtual time. The zero Pace has no bound.
type Pace struct {
	Steps  uint64
	Window time.Duration
}

// An Excess describes a run that has exceeded a resource limit or its pace.
type Excess struct {
	Pace    bool     // it has exceeded that, and no limit
	Steps   bool     // it has made too many steps, in either sense
	Host    string   // that has used the most, or ""
	Last    Pace     // of the last steps if so
	Samples []Sample // of those steps or of a spin; otherwise one for the place that has used the most
}

// A Sample is where a goroutine was at one time.
type Sample struct {
	Host  string
	Stack []uintptr
}

// An OvertimeError ends a run at its deadline in real time.
type OvertimeError struct {
	Stack []uintptr // of the goroutine that was running, if any
}

func (*OvertimeError) Error() string { return "the run is past its deadline" }
