package hook

import "time"

// A Pace bounds the steps that a world makes in each window of virtual time. The zero Pace has no bound.
type Pace struct {
	Steps  uint64
	Window time.Duration
}

// A Rush is a part of a run in which the world never rests: it does not idle, and hardly writes.
type Rush struct {
	Start time.Duration // since the world began
	Steps uint64
}

// A Rally is a series of round trips in which two hosts hardly pause.
type Rally struct {
	Client, Server string
	Start, End     time.Duration // since the world began
	RoundTrips     uint64

	// At this time and step the rally was well under way, and at least half of it was to come.
	At   time.Duration
	Step uint64
}

// An Excess describes a run that has exceeded a resource limit, or a bound of the watch for livelocks.
type Excess struct {
	Watched bool     // it has exceeded such a bound, and no limit
	Steps   bool     // it has made too many steps, in either sense
	Memory  bool     // it has exceeded that limit, or was stopped on its way there
	Host    string   // that has used the most, or ""
	Samples []Sample // of the last steps or of a spin; otherwise one for the place that has used the most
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
