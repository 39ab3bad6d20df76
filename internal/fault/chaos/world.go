package chaos

import (
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/simtime"
)

// A World is the simulation that an [Engine] acts on and reports to.
type World interface {
	Hosts() []Host         // in order of declaration
	Host(name string) Host // or nil
	ClocksDrift() bool     // the test has configured clock drift
	ChaosEnded()           // calls [Engine.Heal], then heals the network and all hosts
	Logf(format string, args ...any)
	Note(text string)       // adds a line to the report, should the run fail
	Warn(notice.Notice)     // has the sweep print a notice
	Probe(trial.Site, bool) // notes a fact about the run, which a sweep adds up

	// Starved returns for how long in all a workload has had failures and no successes.
	Starved() time.Duration

	FaultBegan(Fault) // directly after the fault's ChooseFault decision, before any effect
	FaultEnded(number int)
	TookStep(point.Step) // of Config.Scenario

	// Postponement is called once when a kill is due. A positive result delays the kill and the
	// rest of its fault. Hosts that are killed together share the longest delay.
	Postponement(Host) time.Duration
	// Kill crashes h, cuts its power or takes its disk, as part of the fault with the given number.
	Kill(h Host, how point.Kind, number int)
}

// A Host is a simulated machine. Values for the same machine must be equal.
type Host interface {
	String() string // the host's name
	HasMain() bool
	Zone() string      // or ""
	Managed() bool     // it stands for a service that never goes down
	MayLoseDisk() bool // package cluster can afford that now
	Running() bool
	Paused() bool
	Done() bool // the program has finished, and must not be restarted
	Boot()
	Terminate()         // sends the stop signal, and SIGKILL after a grace period
	StopSignal() string // its name
	SetStalls(on bool)
	WatchLines(everyVisit bool) // makes the lines of its programs fault points
	OwnsLocks() bool            // its process shares no variables with the test
	Pause()
	Resume()
	Excuse(rots bool)          // notes the end of a disk fault, for which the process may still stop
	Move()                     // gives a host that is down a new address
	Timeouts() []time.Duration // the time left until each of its timeouts expires
	EndsSessions() bool        // it is a ready-made server that EndSession applies to
	EndSession(*simnet.Connection)
	Clock() *simtime.Clock
	Disk() *simfs.Disk
}

// A Fault describes an injected fault as it begins. If it ends early, it lasts less than Text
// states, and a planned kill may not happen: [World.Kill] reports those that do.
type Fault struct {
	Number int      // unique in the world, from 1
	Kind   string   // such as "power losses"
	Hosts  []string // empty if the fault affects the whole network
	Zone   string   // whose hosts it kills, or ""
	Class  sched.Class
	Slows  bool   // it narrows the link of its host, which no packet shows
	Text   string // a past-tense clause, such as "a was paused for 30ms"
}
