// Package seam makes the toolchain of simulation builds: it edits a few functions of the
// user's own GOROOT, by anchor, in the standard library, the compiler and the linker.
//
// No source of Go is kept in this repository. A [Patch] is a list of [Edit]s;
// each names the text it expects to find, inside which declaration, and how
// often, and fails with the Go version, the file and the anchor when the file
// does not read so. Files that are new to the GOROOT (they hold our code only)
// live beneath files/ with a .txt suffix, so that no build picks them up here.
//
// # Use
//
// [Find] asks the go command which toolchain it uses, and selects another if that is not
// [Supported]. [Make] makes a [Tree] of it in the cache folder: a GOROOT that consists
// mostly of links to the user's, but for the files that differ. With GOROOT set to that, any go
// command, and all tools that run one, make simulation builds. [Diff] prints the patches
// for reading.
//
// # Cache
//
// A tree is named by the Go version and a hash of all that is in it, so a change of the
// GOROOT or of the patches makes another one. Every Make renders all files in memory and
// compares: a damaged tree is repaired, and one that fits is not touched. The go command
// knows the compiler by its version, of which a hash of its patches is a part; so packages
// that it has compiled stay in the build cache, wherever the tree lies.
package seam
