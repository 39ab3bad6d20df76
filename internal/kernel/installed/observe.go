package installed

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"strings"
)

// Whatever a host learns about the real machine passes through this file into the run's manifest.

// Absent is the digest of the [Entry] of a name that does not exist.
const Absent Digest = "0000000000000000"

func digestText(text string) Digest {
	sum := sha256.Sum256([]byte(text))
	return DigestOf(sum[:])
}

// entry returns all that a host can learn about f without opening it.
func (f *File) entry() string {
	executable := f.mode&0o100 != 0
	switch {
	case f.mode&fs.ModeSymlink != 0:
		return "link " + f.target()
	case f.mode.IsDir():
		return fmt.Sprint("directory ", executable)
	}
	return fmt.Sprint("file ", f.size, executable)
}

// entryDigest returns the digest of the [Entry] of f, which may be nil.
func (f *File) entryDigest() Digest {
	if f == nil {
		return Absent
	}
	return digestText(f.entry())
}

// listingDigest returns the digest of the [Listing] of a directory with the given entries.
func listingDigest(entries []*File) Digest {
	var b strings.Builder
	for _, e := range entries {
		b.WriteString(e.name() + "\x00" + e.entry() + "\x00")
	}
	return digestText(b.String())
}

// record adds a fact to the manifest, if there is a view.
func (v *View) record(aspect Aspect, path string, digest Digest) {
	if v != nil {
		v.Manifest.Add(Binary{path, digest, aspect})
	}
}

// Use notes that the run depends on the content of a regular file.
func (f *File) Use() {
	digest := func() Digest {
		digest, _ := f.Digest() // the host cannot read it either
		return cmp.Or(digest, Absent)
	}
	switch {
	case f.used || f.Embedded():
	case f.view == nil: // a file of the checkout
		Use(f.path, digest)
	case f.hasPrefix("\x7fELF"):
		f.used = true
		f.view.record(Code, f.path, digest())
	default:
		f.used = true
		f.view.record(Data, f.path, digest())
	}
}

// hasPrefix reports whether the content of a file starts with a magic number.
func (v Version) hasPrefix(magic string) bool {
	head, _ := v.head() // an unreadable file has none
	return bytes.HasPrefix(head, []byte(magic))
}
