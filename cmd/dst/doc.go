// Dst is the command for testing services in simulation.
//
// Usage:
//
//	dst test|run|build|install|vet|list [arguments of the go command]
//	dst hunt [-seeds N] [-time T] [-run REGEXP] [-seed N] [-json] [packages]
//	dst init [-env KEY=VALUE] [-env-file FILE] [-copy FILE:PATH] [-tags list] [-json] [-n] [package] [-- arguments]
//	dst requests [flags] FILE
//	dst report [flags] FILE...
//	dst points [-html=FILE] [-json] FILE...
//	dst doctor [-json]
//	dst clean [-all]
//	dst env [-json]
//	dst version [-json]
//	dst help [COMMAND]
//
// Examples:
//
//	dst test ./...                  all tests, in simulation
//	dst test ./store -dst.seed=42   one seed
//	dst hunt ./...                  find flaky tests
//	dst init ./cmd/server           write a first simulation test
//	dst doctor                      check this machine
//
// The commands of the go command take its flags and arguments, and end with its exit code.
// They use a copy of the Go installation that consists of links, with a changed compiler,
// linker and standard library, and add the build tags dst, dstsim, netgo and osusergo to
// yours. The first build with a Go version compiles the standard library, which is slow: see
// docs/measurements.md. docs/flags.md lists the flags.
package main
