// Package wallclock defines an Analyzer that reports where a program reads the
// wall clock or sets timers.
//
// # Analyzer wallclock
//
// wallclock: report where the wall clock and timers of package time are used
//
// What a function does with the time differs from run to run. The analyzer
// reports, once for each function, the functions of package time that it calls
// or uses as a value (now: time.Now):
//
//	reads the clock: Server.dial → time.Now
//
// A function is reported itself, not each of its callers. A clock inside another module is not
// reported, nor is a time that only serves as a deadline.
//
// The finding is serious if code that must be deterministic uses the time as data; see
// "dstvet help deterministic". That includes a time that another module returns.
//
// In a simulation time follows from the seed, so with -sim nothing is reported.
package wallclock
