// Package swap rewrites the imports of packages to the drop-in packages of this
// toolkit, for builds with a tag, and undoes that.
//
// A file that imports package net, for example, gets a twin: the same file, with simnet in
// place of net, for builds with the tag dst. The original gets the build constraint "!dst". Each
// line has the same number in both files, so that errors and stacks can be read. (A //line
// comment would name the original itself, but without its folder.) The twins are generated files:
// edit the original.
//
// The change is made in the text: everything else stays as it was, formatted or not, and undoing a
// swap restores each byte.
//
// A simulation build uses [Check] to refuse twins that are out of date. With the tag dstswap, it uses
// [Files] to swap imports in an overlay, and needs no twins.
package swap
