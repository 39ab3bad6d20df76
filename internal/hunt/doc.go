// Package hunt runs the tests that a module has, as they are, under many schedules, and finds
// those that fail under some of them.
//
// Each package's test binary is built as a simulation build into which package inhost is linked.
// Each top-level test then runs as the program of a simulated host, in a world of its own for
// each seed. The tests share the CPU time, so that each has had some seeds when time is up.
//
// A scheduler runs the seeds and leaves a record, from which judge makes a [Report].
package hunt
