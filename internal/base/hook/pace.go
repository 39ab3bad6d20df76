package hook

import "time"

// A Pace bounds the steps that a world makes in each window of virtual time. The zero Pace has no bound.
type Pace struct {
	Steps  uint64
	Window time.Duration
}

// A Rally is an exchange of packets in which two hosts hardly pause.
type Rally struct {
	From, To   string        // of its first packet
	Start, End time.Duration // since the world began
	Step       uint64        // at which it had become long enough to count
	Packets    uint64
	Bytes      uint64 // of their payloads
	Refusals   uint64 // the resets, ICMP errors and HTTP statuses 429 and 5xx among them
	Others     uint64 // the packets of all hosts in the rest of the run
}

// Refused reports whether about every request is refused. One with a connection of its own takes ten packets.
func (r Rally) Refused() bool { return 12*r.Refusals > r.Packets }

// A Speedup shortens the network's latencies for an experiment. The zero Speedup changes nothing.
type Speedup struct {
	From   time.Duration // since the world began; only a rally that begins then counts
	Factor int           // by which latencies are divided from then on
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
