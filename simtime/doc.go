// Package simtime holds the clocks of simulated hosts.
//
// A test uses the methods of a host's [Clock], and [Spread] with [Sync]. [Of] is the simulator's own.
//
// The world has one monotonic timeline; a host's [Clock] is a view of it, with
// an offset and a rate of its own. The functions of package time called by a
// goroutine of the host follow that view: time.Now reads the clock, and timers
// run at its rate. A step moves the wall clock only; timers, deadlines and contexts
// follow the monotonic one, as on Linux. A [Spread] sets the clocks of several hosts wrong,
// each by a random amount, with time daemons ([Sync]) or without.
//
// The clock belongs to the machine: its offset and drift stay when the host's process is
// restarted.
//
// # Drop-in for package time
//
// The package also has every exported name of time, with the same types: code that
// imports it instead mixes freely with code that does not. In a normal build, and in
// one with the tag dst alone, all of these are std's. In a simulation build they are, too: the
// difference is beneath std. The drop-in is in std.go; the rest of the package is for
// tests that disturb clocks.
package simtime

//go:generate go run ../internal/dropin/gen
