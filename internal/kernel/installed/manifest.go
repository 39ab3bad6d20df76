package installed

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A Binary is one fact about the real machine that a run has depended on. By default it is the
// content of an executable, a library or a cached directory.
type Binary struct {
	Path   string `json:"path"`
	Digest Digest `json:"digest"`
	Aspect Aspect `json:"aspect,omitempty"`
}

// An Aspect is the part of a real file that a digest covers.
type Aspect string

// The aspects. Saved failures and JSON reports contain their values.
const (
	Code     Aspect = ""         // the content of an ELF file or a cached directory
	Data     Aspect = "data"     // the content of another file
	Entry    Aspect = "entry"    // whether the name exists, and its type, size, permissions or target
	Listing  Aspect = "listing"  // all entries of a directory
	Location Aspect = "location" // the directory of a program, which the program can see
)

// Layout lists the aspects other than Code.
var Layout = []Aspect{Data, Entry, Listing, Location}

// Name returns what identifies b on another machine. Code and programs have the same name wherever
// they are installed.
func (b Binary) Name() string {
	if b.Aspect == Code || b.Aspect == Location {
		return path.Base(b.Path)
	}
	return b.Path
}

// describe names b in a message.
func (b Binary) describe() string {
	switch {
	case b.Aspect == Listing:
		return "the directory " + b.Path
	case b.Aspect == Location:
		return "the path of " + b.Name()
	case b.Digest == Absent:
		return b.Path + " (absent then)"
	}
	return b.Name()
}

// Outdated reports whether the real machine has changed in the aspect that b describes.
func (b Binary) Outdated() bool {
	f := Stat(b.Path)
	switch {
	case b.Aspect == Entry:
		return f.entryDigest() != b.Digest
	case f == nil:
		return true
	case b.Aspect == Listing:
		return listingDigest(f.entries()) != b.Digest
	case b.Aspect == Location:
		return false
	}
	digest, _ := f.Digest() // see [File.Use]
	return cmp.Or(digest, Absent) != b.Digest
}

// A Manifest is everything of the real machine that a run has depended on.
type Manifest []Binary

// Add adds a binary, and keeps the manifest sorted by aspect and name.
func (m *Manifest) Add(b Binary) {
	compare := func(a, b Binary) int {
		if a.Aspect != b.Aspect {
			return cmp.Compare(a.Aspect, b.Aspect)
		}
		return cmp.Or(strings.Compare(a.Name(), b.Name()), cmp.Compare(a.Digest, b.Digest))
	}
	if i, found := slices.BinarySearchFunc(*m, b, compare); !found {
		*m = slices.Insert(*m, i, b)
	}
}

// Only returns the part of the manifest that has one of the aspects.
func (m Manifest) Only(aspects ...Aspect) Manifest {
	return slices.DeleteFunc(slices.Clone(m), func(b Binary) bool { return !slices.Contains(aspects, b.Aspect) })
}

// Digest returns a digest of all names and contents.
func (m Manifest) Digest() Digest {
	h := sha256.New()
	for _, b := range m {
		fmt.Fprintln(h, b.Name(), b.Digest)
	}
	return DigestOf(h.Sum(nil))
}

// Essential returns the manifest without the entries of code and of the links to it. They are most of
// it, and the code's own names and digests say as much.
func (m Manifest) Essential() Manifest {
	code := map[string]bool{}
	for _, b := range m.Only(Code) {
		code[b.Path] = true
	}
	return slices.DeleteFunc(slices.Clone(m), func(b Binary) bool {
		target, _ := filepath.EvalSymlinks(b.Path) // a dangling link leads to no code
		return b.Aspect == Entry && code[target]
	})
}

// Changed describes how this machine differs from the one of m, given the manifest of a run here.
//
// Code is compared by name, without the version in the name of a library. Two runs need not load the
// same files, so a name that only one has is no difference.
func (m Manifest) Changed(run Manifest) (names []string) {
	stem := func(b Binary) string {
		name, _, _ := strings.Cut(b.Name(), ".so.")
		return name
	}
	for _, b := range m.Only(Code, Location) {
		sameName := func(o Binary) bool { return o.Aspect == b.Aspect && stem(o) == stem(b) }
		sameContent := func(o Binary) bool { return o.Aspect == b.Aspect && o.Digest == b.Digest }
		if slices.ContainsFunc(run, sameName) && !slices.ContainsFunc(run, sameContent) {
			names = append(names, b.describe())
		}
	}
	for _, b := range m.Only(Data, Entry, Listing) {
		if b.Outdated() && !slices.Contains(names, b.describe()) {
			names = append(names, b.describe())
		}
	}
	return slices.Compact(names)
}
