// Dstrewrite runs the go command for simulation builds: builds whose standard
// library has a simulated scheduler and operating system beneath it.
//
// Usage:
//
//	dstrewrite build|install|list|run|test|vet [arguments of the go command]
//	dstrewrite env [-json]
//	dstrewrite diff
//	dstrewrite swap [-d | -w | -u] [-n] [-tag dst] [packages]
//	dstrewrite version
//	dstrewrite help
//
// Examples:
//
//	dstrewrite test ./...                     test all packages in simulation
//	dstrewrite test -race -run TestSync .     with flags of go test
//	go tool dstrewrite test ./...             when your go.mod has it as a tool
//	dstrewrite vet -vettool=dstvet -sim .     what stays nondeterministic in simulation
//	eval "$(dstrewrite env)"                  for this shell: plain go test, gopls, dlv
//	dstrewrite diff | less                    what changes in the standard library
//
// # Forwarded commands
//
// The commands build, install, list, run, test and vet take the go command's
// own flags and arguments, and end with its exit code. Two things differ:
//
//   - GOROOT is a copy of the Go installation that the go command chooses in the
//     current module (GOTOOLCHAIN and the toolchain line of go.mod count), with a
//     changed compiler, linker and standard library. It consists of links, but for what
//     is changed, and lies in the user's cache folder.
//   - The tags dst, dstsim, netgo and osusergo are added to those that you give on the
//     command line and those in GOFLAGS. Here both count, where the go command
//     would let the first override the second.
//
// The first build with a Go version compiles compiler, linker and standard library, which
// is slow; afterwards they come from the cache.
//
// # Environment
//
// Env prints the variables with which plain go commands, and tools that run them, make
// simulation builds: GOROOT, GOTOOLCHAIN and PATH, so that they all use that copy, and
// GOFLAGS with the tags. DST_EXECUTABLE is a copy of this command, with which the linker builds the
// programs of dst.Main. A -tags flag given to plain go replaces those in GOFLAGS: name dst,
// dstsim, netgo and osusergo there too.
//
// # Swap
//
// With the tag dstswap, a forwarded command swaps imports in its own build, and writes no file.
//
// Swap gives each file that imports net, time, os, io/ioutil, path/filepath, math/rand,
// math/rand/v2 or crypto/rand a twin, FILE_dst.go, that imports the drop-in packages
// simnet, simtime, simfs and simrand instead and is built with the tag dst; the original is
// marked to be built without it. Without flags, or with -n, it lists the changes; -d prints
// them as a diff, -w makes them, -u undoes them. See docs/swap.md.
//
// # Diff and version
//
// Diff prints the patches as a unified diff against the Go installation, which
// patch -p1 applies to a copy of it. Version prints the versions of dstrewrite
// and Go, and the name of the copy, for bug reports.
package main
