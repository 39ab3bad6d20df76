package workload

import (
	"time"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/internal/kernel/descriptor"
	"github.com/dstkit/dst/sched"
)

// A World is the world of a [Checker]. The methods of the interfaces in this file are called in kernel
// context, unless they block.
type World interface {
	script.World
	CheckedHosts() []Host // the same as Hosts, with the methods that the checks need

	Chaos() *chaos.Engine // the latest, or nil
	SetChaos(*chaos.Engine)
	HealAll()
	AwaitReturns() // blocks until the hosts that have failed or restarted are back

	Recorder() *record.Recorder // nil unless events were requested
	StopRecording()

	// Blame adds to a failure the stack of a blocked goroutine, or of the task that it waits for.
	Blame(f event.Failure, goroutine uint32) event.Failure
	Fail(event.Failure)
	Failed() bool
	Broken() bool // a process has failed
	Stop()        // ends the world after a failure
	Probe(site trial.Site, ok bool)
}

// A Host is a host of the [World].
type Host interface {
	chaos.Host
	Boots() int
	Life() *life.Process    // of the running process, or else the last one
	UnderTest() Process     // nil unless the host is up, and runs the user's code
	OnBadDisk() bool        // it keeps stopping, as a lasting fault of its disk allows
	Installed() bool        // that code is a real executable
	Tasks() map[uint32]bool // the goroutines that run main and the test's own functions
	MainGoroutine() uint32  // or 0

	Start(Origin, func()) Task // the host must be up
	Stop()                     // blocks, as dst.Host.Stop does
	StopTimeout() time.Duration

	Log(line string)                 // adds a line to the host's log
	Logf(format string, args ...any) // logs an event, with the host as its subject
	LastOutput() life.Output         // quotes its output, for a failure's message and detail
}

// A Process is the running process of a [Host].
type Process interface {
	descriptor.Table
	Scheduled() *sched.Process
	LiftDescriptorLimit()
}

// An Origin is the program counter of a call of dst.Host.Clients.
type Origin = [1]uintptr

// A Task is a function that runs on a [Host].
type Task interface {
	Goroutine() uint32 // 0 until it starts
	Alive() bool       // its process has not ended
	HeldUp() bool      // a fault keeps it from running, or a task that it waits for
	AwaitsOpen() bool  // it waits for the open function of dst.Embed
	Wait(why string)   // blocks until it ends, or is abandoned
	Abandon()
}
