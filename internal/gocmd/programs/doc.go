// Package programs finds and compiles the main packages that a test names in calls of dst.Main and
// dst.Executable.
//
// The compiler records those calls. When the linker finds any, it runs the dst command with [Verb],
// writes a [Request] to it and reads a [Response] back.
//
// Each program is compiled by go list -export in its own module, so it has its own dependencies.
// The standard library and the simulator are shared with the test and must compile to the same
// objects. The build therefore uses the executable, environment and flags of the go command that
// runs the linker.
//
// A program of dst.Executable shares nothing with the test. The unpatched toolchain compiles and
// links it, and the test binary contains the result as data.
//
// The linker also names the packages that may have twins of dstrewrite swap, which must be current.
//
// A hunt calls [Compile] itself for the programs that its tests build, and hands the linker a file.
package programs
