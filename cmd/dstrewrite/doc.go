// Dstrewrite shows and makes the changes to source code that a simulation needs.
//
// Usage:
//
//	dstrewrite swap [-d | -w | -u] [-n] [-tag dst] [packages]
//	dstrewrite list [arguments of go list]
//	dstrewrite diff
//	dstrewrite version
//	dstrewrite help
//
// # Swap
//
// Swap gives each file that imports net, time, os, io/ioutil, path/filepath, math/rand,
// math/rand/v2 or crypto/rand a twin, FILE_dst.go, that imports the drop-in packages
// simnet, simtime, simfs and simrand instead and is built with the tag dst; the original is
// marked to be built without it. Without flags, or with -n, it lists the changes; -d prints
// them as a diff, -w makes them, -u undoes them. See docs/swap.md.
//
// # List
//
// List runs go list for a simulation build. With the tag dstswap, it shows the imports of a build
// that swaps them without writing a file:
//
//	dstrewrite list -tags dstswap -f '{{.Imports}}' ./...
//
// # Diff and version
//
// Diff prints the patches as a unified diff against the Go installation, which
// patch -p1 applies to a copy of it. Version prints the versions of dstrewrite
// and Go, and the name of the copy, for bug reports.
package main
