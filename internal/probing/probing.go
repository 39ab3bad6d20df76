// Package probing is how package probe, which is part of production code, reaches the
// simulator in builds that have one. It imports nothing.
package probing

// Package is the path of package probe.
const Package = "github.com/dstkit/dst/probe"

// A Kind is a function of package probe.
type Kind uint8

const (
	Always Kind = iota + 1
	Unreachable
	Sometimes
	Reached
	Buggify
	Knob

	// The remaining kinds are facts about a run, which a sweep adds up as it does probes.

	Antithesis // the option of that name is on
	Chaos      // World.Chaos was called; true if it injected a fault
	Operation  // an operation of Host.Clients ran; true if it succeeded
	Program    // the site is an argument of dst.Main that a host ran
	Workload   // the site is a host of Host.Clients; true unless nearly all operations failed

	Oracle      // the site is where an oracle was created; true if the test checked it
	OracleCheck // likewise, for one that it checked; true if that had something to judge

	Experiment // the site is a part of a ready-made check that the run came to; true if it made it
	Progress   // the site is a host of Host.Clients; true unless its operations failed most of the time
	FailsOften // the site is an operation of Host.Clients that has failed many times in the run

	Fault   // the site is a kind of Chaos that could apply; true if it took effect
	Turn    // the site is an operation of Host.Clients; true if it succeeded outside the checks
	Profile // the site is the run's profile; true if one of its main kinds took effect

	Method // the site is a method of a generated workload; true if a call of it succeeded
)

func (k Kind) String() string {
	return [...]string{"", "Always", "Unreachable", "Sometimes", "Reached", "Buggify", "Knob", "Antithesis", "Chaos", "Operation", "Program", "Workload",
		"Oracle", "OracleCheck", "Experiment", "Progress", "FailsOften", "Fault", "Turn", "Profile", "Method"}[k]
}

// Linked reports whether the program has probes.
var Linked bool

// Hit is called at each probe, if it is set: by package dst, before anything runs. The
// answer is 0 if nothing is to happen there, as always outside of worlds.
var Hit func(k Kind, site string, ok bool) uint64

// Turned is told which value the Knob of a site has, where Hit did not answer 0.
var Turned func(site string, value float64)
