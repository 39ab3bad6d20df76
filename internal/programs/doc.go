// Package programs finds and compiles the main packages that a test names in calls of dst.Main.
//
// The compiler records those calls. When the linker finds any, it runs the dst command with [Verb],
// writes a [Request] to it and reads a list of [Program] back.
//
// Each program is compiled by go list -export in its own module, so it has its own dependencies.
// The standard library and the simulator are shared with the test and must compile to the same
// objects. The build therefore uses the executable, environment and flags of the go command that
// runs the linker.
package programs
